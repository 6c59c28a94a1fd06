using System.Collections.Concurrent;
using System.Security.Cryptography;
using Platform.Api.Http;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;

namespace Platform.Api.Security;

/// <summary>
/// Logs in those who are known by a certificate alone: it proves to this process who they are, and to no broker. So brokers make a delegation token
/// for them, which takes the right to make tokens for others.
/// </summary>
internal sealed class DelegatedLogins : IAsyncDisposable
{
    /// <summary>How long a token lasts, unless the cluster's last less. The next one is asked for when half of that is over.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private const int MaxRemembered = 10_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<string, (CallerCredentials Credentials, DateTimeOffset Until)> _known = new(StringComparer.Ordinal);
    private readonly TimeProvider _time;
    private readonly KafkaCluster _cluster;
    private readonly AdminClient _admin;

    public DelegatedLogins(ApiOptions options)
    {
        _time = options.Time;
        _cluster = new KafkaCluster(options.Client with { ClientId = "platform-api-delegation" });
        _admin = new AdminClient(_cluster);
    }

    /// <summary>Finds a token for somebody with a certificate, or finds out whether the one that was shown is that user's.</summary>
    /// <exception cref="ProblemException">40101 when it is not.</exception>
    /// <exception cref="KafkaException">The brokers make no tokens, or not for others.</exception>
    public async Task<CallerCredentials> ProveAsync(CallerCredentials shown) =>
        shown.Token is var (id, secret) ? await CheckAsync(shown.Named!, id, secret) : await TokenOfAsync(shown.Named!);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private async Task<CallerCredentials> TokenOfAsync(string user)
    {
        if (_known.TryGetValue(user, out var known) && _time.GetUtcNow() < known.Until)
            return known.Credentials;
        var token = await _admin.CreateDelegationTokenAsync(user, maxLifetime: Lifetime);
        await WhenKnownAsync(user, token.Id);
        if (_known.Count >= MaxRemembered)
            _known.Clear();
        var credentials = CallerCredentials.Of(user, token);
        _known[user] = (credentials, token.IssuedAt + ((token.ExpiresAt - token.IssuedAt) / 2));
        return credentials;
    }

    // Brokers learn of it one after the other, and would refuse it before.
    private async Task WhenKnownAsync(string user, string id)
    {
        var deadlineMs = _time.SteadyMs() + (long)Patience.TotalMilliseconds;
        foreach (var broker in (await _admin.DescribeClusterAsync()).Brokers)
            while (!(await _admin.DescribeDelegationTokensAsync(user, Destination.Node(broker.Id), default)).Any(token => token.Id == id)
                && _time.SteadyMs() < deadlineMs)
                await Task.Delay(Pause, _time);
    }

    private async Task<CallerCredentials> CheckAsync(string user, string id, string secret)
    {
        var hmac = new byte[secret.Length];
        var isText = Convert.TryFromBase64String(secret, hmac, out var length);
        var token = (await _admin.DescribeDelegationTokensAsync(user, Destination.Any, default)).FirstOrDefault(token => token.Id == id);
        return isText && token is not null && token.Owner == $"User:{user}" && token.ExpiresAt > _time.GetUtcNow()
            && CryptographicOperations.FixedTimeEquals(hmac.AsSpan(0, length), token.Hmac.Span)
                ? CallerCredentials.Of(user, token) : throw BrokerLogins.Refused();
    }
}
