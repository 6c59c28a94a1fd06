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
    private HashSet<TopicPartition> _inProgress = [];
    private long _lastRemovalMs = time.SteadyMs();

    /// <summary>The time since a plan or a reassignment of the balancer ended, which removes replicas.</summary>
    public long MsSinceLastRemoval => time.SteadyMs() - Volatile.Read(ref _lastRemovalMs);

    /// <summary>The time since a broker came up, went down, or changed its online log directories.</summary>
    public long UnchangedMs(int brokerId) =>
        time.SteadyMs() - (_brokers.TryGetValue(brokerId, out var state) ? state.SinceMs : _startedMs);

    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        ObservePlan(image);
        if (ReferenceEquals(image.Cluster, _cluster))
            return;
        foreach (var id in image.Cluster.Brokers.Keys.Union(_cluster.Brokers.Keys))
            Observe(id, image.Cluster.Broker(id));
        _cluster = image.Cluster;
    }

    private void ObservePlan(MetadataImage image)
    {
        var hasPlan = OwnedReassignment.IsAnyIn(image);
        if (!hasPlan && !_hadPlan)
            return;
        var inProgress = OwnedReassignment.InProgressIn(image).Select(owned => owned.Partition).ToHashSet();
        if (!hasPlan || !_inProgress.IsSubsetOf(inProgress))
            Volatile.Write(ref _lastRemovalMs, time.SteadyMs());
        _hadPlan = hasPlan;
        _inProgress = inProgress;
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
