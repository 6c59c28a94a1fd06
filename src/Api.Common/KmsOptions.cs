namespace Platform.Api;

/// <summary>How the schema registry calls key management services.</summary>
public sealed record KmsOptions
{
    /// <summary>How long a call may take, waiting for its turn included.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Calls that may be under way at once; further ones wait.</summary>
    public int MaxConcurrentCalls { get; init; } = 32;

    /// <summary>Variables of the environment, where the clouds' own tools look for credentials as well.</summary>
    internal Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;

    /// <summary>Carries the requests; tests lead them to a server of their own.</summary>
    internal Func<HttpMessageHandler> Transport { get; init; } = static () => new SocketsHttpHandler
    {
        // Credentials are sent to the address that was checked, and not to where its answer points.
        AllowAutoRedirect = false,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };
}
