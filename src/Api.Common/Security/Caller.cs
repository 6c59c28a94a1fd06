namespace Platform.Api.Security;

/// <summary>
/// As whom something is done at the cluster: somebody who logged in by HTTP or, where nobody did, this process itself. Each caller has a scope of
/// services with clients of the cluster of its own.
/// </summary>
internal sealed class Caller(ApiOptions options)
{
    /// <summary>What clients of this caller are made with.</summary>
    public ApiOptions Options { get; private set; } = options;

    /// <summary>The caller's login; null for this process itself.</summary>
    public CallerLogin? Login { get; private set; }

    /// <summary>Says who it is, before any client is made.</summary>
    public void LogIn(CallerLogin login) =>
        (Login, Options) = (login, Options with { Security = Options.Security!.WithLogin(login) });

    /// <summary>Who it is; null for this process itself.</summary>
    public string? Name => Login?.Name;
}
