using System.Collections.Concurrent;
using Platform.Api.Kafka;
using Platform.Client;

namespace Platform.Api.Security;

/// <summary>What a caller may do, as brokers say when they are asked as that caller (KIP-430). It is remembered for a short while.</summary>
internal sealed class CallerRights(ClusterGateway gateway, TimeProvider time)
{
    /// <summary>After this a changed access rule counts.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(5);

    private const int MaxRemembered = 1_000;
    private readonly ConcurrentDictionary<string, (IReadOnlyList<AclOperation> Rights, long EndsAtMs)> _topics = new(StringComparer.Ordinal);
    private (IReadOnlyList<AclOperation> Rights, long EndsAtMs) _cluster = ([], 0);

    /// <summary>What the caller may do with a topic; nothing with one that is not there, or that it may not see.</summary>
    public async ValueTask<IReadOnlyList<AclOperation>> OfTopicAsync(string topic, CancellationToken cancellation)
    {
        if (_topics.TryGetValue(topic, out var known) && time.SteadyMs() < known.EndsAtMs)
            return known.Rights;
        var found = (await gateway.Admin.AuthorizedOperationsAsync([topic], cancellation)).GetValueOrDefault(topic, []);
        if (_topics.Count >= MaxRemembered)
            _topics.Clear();
        _topics[topic] = (found, End());
        return found;
    }

    /// <summary>Makes the next lookup of a topic ask the brokers.</summary>
    public void Forget(string topic) => _topics.TryRemove(topic, out _);

    /// <summary>What the caller may do with the cluster itself.</summary>
    public async ValueTask<IReadOnlyList<AclOperation>> OfClusterAsync(CancellationToken cancellation)
    {
        if (time.SteadyMs() < _cluster.EndsAtMs)
            return _cluster.Rights;
        var found = await gateway.Admin.AuthorizedClusterOperationsAsync(cancellation);
        _cluster = (found, End());
        return found;
    }

    private long End() => time.SteadyMs() + (long)Memory.TotalMilliseconds;
}
