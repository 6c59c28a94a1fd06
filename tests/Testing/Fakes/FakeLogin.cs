using System.Collections.Concurrent;
using Platform.Cluster.Security.Sasl;

namespace Platform.Testing.Fakes;

/// <summary>Has a cluster ask who its clients are. Whoever sends anything else before a login is done loses the connection.</summary>
public sealed class FakeLogin(string mechanism, Func<ISaslServer> server)
{
    private readonly ConcurrentDictionary<int, ISaslServer?> _underWay = new();

    /// <summary>After how long clients must log in again; 0 for never.</summary>
    public long SessionLifetimeMs { get; set; }

    /// <summary>Who logged in, in order.</summary>
    public ConcurrentQueue<string> Principals { get; } = new();

    public Reaction? React(FakeExchange exchange) => exchange.Request switch
    {
        ApiVersionsRequest when !_underWay.ContainsKey(exchange.Connection) => null,
        SaslHandshakeRequest request => new Reaction.Respond(Begin(exchange.Connection, request.Mechanism)),
        SaslAuthenticateRequest request when _underWay[exchange.Connection] is { } login =>
            new Reaction.Respond(Answer(exchange.Connection, login.Step(request.AuthBytes))),
        _ => _underWay.TryGetValue(exchange.Connection, out var login) && login is null ? null : new Reaction.Disconnect(),
    };

    private SaslHandshakeResponse Begin(int connection, string wanted)
    {
        if (wanted != mechanism)
            return new() { ErrorCode = ErrorCode.UnsupportedSaslMechanism, Mechanisms = [mechanism] };
        _underWay[connection] = server();
        return new() { Mechanisms = [mechanism] };
    }

    private SaslAuthenticateResponse Answer(int connection, SaslStep step)
    {
        if (step.State == SaslState.Failed)
            return new() { ErrorCode = ErrorCode.SaslAuthenticationFailed, ErrorMessage = step.Error };
        if (step.State == SaslState.Done)
        {
            _underWay[connection] = null;
            Principals.Enqueue(step.Principal!);
        }
        return new() { AuthBytes = step.Reply, SessionLifetimeMs = SessionLifetimeMs };
    }
}
