using System.Collections.Concurrent;
using Platform.Broker.Metadata;

namespace Platform.Broker.Balancing;

/// <summary>
/// The times that the balancer needs and the metadata lacks. Every broker keeps them, so a change of controller does
/// not restart them. For a broker that has just started they begin at its start, which can only delay an action.
/// </summary>
internal sealed class BalancerHistory(TimeProvider time) : IMetadataPublisher
{
    private readonly long _startedMs = time.SteadyMs();
    private readonly ConcurrentDictionary<int, BrokerState> _brokers = [];
    private ClusterImage _cluster = ClusterImage.Empty;
    private bool _hadPlan;
    private long _planEndedMs = time.SteadyMs();

    /// <summary>The time since the balancer's last plan ended.</summary>
    public long MsSinceLastPlan => time.SteadyMs() - Volatile.Read(ref _planEndedMs);

    /// <summary>The time since a broker came up, went down, or changed its online log directories.</summary>
    public long UnchangedMs(int brokerId) =>
        time.SteadyMs() - (_brokers.TryGetValue(brokerId, out var state) ? state.SinceMs : _startedMs);

    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        var hasPlan = OwnedReassignment.IsAnyIn(image);
        if (_hadPlan && !hasPlan)
            Volatile.Write(ref _planEndedMs, time.SteadyMs());
        _hadPlan = hasPlan;
        if (ReferenceEquals(image.Cluster, _cluster))
            return;
        foreach (var id in image.Cluster.Brokers.Keys.Union(_cluster.Brokers.Keys))
            Observe(id, image.Cluster.Broker(id));
        _cluster = image.Cluster;
    }

    private void Observe(int id, BrokerRegistration? broker)
    {
        var isUp = broker is { IsActive: true };
        var directories = isUp ? broker!.LogDirs : [];
        if (_brokers.TryGetValue(id, out var last) && last.IsUp == isUp && last.Directories.SequenceEqual(directories))
            return;
        _brokers[id] = new BrokerState(isUp, directories, time.SteadyMs());
    }

    private sealed record BrokerState(bool IsUp, IReadOnlyList<Uuid> Directories, long SinceMs);
}
