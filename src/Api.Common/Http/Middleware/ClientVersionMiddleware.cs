using System.Collections.Concurrent;
using System.Net;

namespace Platform.Api.Http.Middleware;

/// <summary>Logs which versions of Confluent's clients come from where, once each: operators who change something must know who
/// uses what.</summary>
internal sealed class ClientVersionMiddleware(RequestDelegate next, ILogger<ClientVersionMiddleware> logger)
{
    private const string Header = "Confluent-Client-Version";
    private const int MaxVersionChars = 100;
    private const int MaxKnown = 10_000;

    private readonly ConcurrentDictionary<(string Version, IPAddress? Address), byte> _known = new();

    public Task InvokeAsync(HttpContext context)
    {
        string? version = context.Request.Headers[Header];
        if (version is { Length: > 0 and <= MaxVersionChars })
            Note((version, context.Connection.RemoteIpAddress));
        return next(context);
    }

    // Nearly always the client is known, which needs neither a lock nor an object.
    private void Note((string Version, IPAddress? Address) client)
    {
        if (!_known.ContainsKey(client) && _known.Count < MaxKnown && _known.TryAdd(client, 0))
            logger.ClientSeen(client.Version, client.Address);
    }
}

internal static partial class ClientVersionMessages
{
    [LoggerMessage(LogLevel.Information, "Client version {Version} at {Address}")]
    public static partial void ClientSeen(this ILogger logger, string version, IPAddress? address);
}
