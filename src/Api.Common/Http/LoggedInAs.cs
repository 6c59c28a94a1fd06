namespace Platform.Api.Http;

/// <summary>Put on a request whose caller has logged in.</summary>
/// <param name="Name">Who it is: the same for every request of the same user, and no secret.</param>
/// <param name="Header">What another process of ours lets the caller in by.</param>
internal sealed record LoggedInAs(string Name, string Header)
{
    /// <summary>The caller's name where brokers do not report the user of a token, and in earlier releases.</summary>
    public string? NameByClaims { get; init; }

    /// <summary>The caller as ACLs name it, for error messages.</summary>
    public string? Principal { get; init; }

    /// <summary>Whether the caller of a request is the one that was stored as <paramref name="owner"/>.</summary>
    public static bool IsOwner(HttpContext context, string? owner) =>
        owner == NameOf(context) || (owner is not null && owner == context.Features.Get<LoggedInAs>()?.NameByClaims);

    /// <summary>The caller of a request; null where nobody has to log in.</summary>
    public static string? NameOf(HttpContext context) => context.Features.Get<LoggedInAs>()?.Name;

    /// <summary>The <see cref="Principal"/> of a request; null if the server has no authentication.</summary>
    public static string? PrincipalOf(HttpContext context) => context.Features.Get<LoggedInAs>()?.Principal;
}
