using Platform.Broker.Disks;
using Platform.Broker.Metadata;
using Platform.Broker.Network.Sockets;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;
using Platform.Client.Network;
using Platform.Cluster.Replication;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Hosting;

/// <summary>Everything that copies partitions between this broker and others: the partitions, the fetchers of those that
/// are led elsewhere, and the changes of in-sync replicas of those that are led here.</summary>
internal sealed class BrokerReplication : BrokerPart, IMetadataPublisher
{
    private readonly NodeParts _node;
    private readonly ControllerChannel _channel;
    private readonly AlterPartitionManager _isrChanges;
    private ClusterImage _cluster = ClusterImage.Empty;
    private ITimer? _isrCheck;
    private IDisposable? _lingerTimer;
    private volatile int _ioThreads;

    /// <summary>Hosts nothing yet.</summary>
    public BrokerReplication(NodeParts node, TimingWheel timers, Func<long> brokerEpoch, Func<bool> isInTouch)
    {
        _node = node;
        _ioThreads = node.Config[BrokerConfigs.NumIoThreads];
        Disks = new DirectoryIoSet(() => _ioThreads, node.Options.Time);
        var logging = node.Options.LoggerFactory;
        // A change of the in-sync replicas lets acks=all go on: it must not wait behind a creation of topics.
        _channel = QuorumSetup.Channel(node);
        _isrChanges = new AlterPartitionManager(
            node.NodeId, brokerEpoch, _channel, node.Options.Time, logging.CreateLogger<AlterPartitionManager>());
        var rules = new ReplicationRules(node.Config[BrokerConfigs.ReplicaLagTimeMaxMs], StandingOf)
        {
            PrefersSameRack = node.Config.Get(BrokerConfigs.ReplicaSelectorClass) == RackAwareReplicaSelector.ClassName,
        };
        var context = new PartitionContext(node.NodeId, rules, _isrChanges, new ReplicaCounters(), node.Options.Time)
        {
            OnEvent = node.Tell,
            IsInTouch = isInTouch,
            Disks = Disks,
        };
        Replicas = new ReplicaManager(node.Logs, timers, context) { Linger = CreateLinger() };
        Fetchers = new ReplicaFetcherManager(ReplicaFetcherOptions.From(node.Config, node.Options.Time,
            context.Counters, brokerEpoch, EndpointOf, logging.CreateLogger<ReplicaFetcher>(), node.Options.Connect, node.BrokerSecurity));
    }

    /// <summary>The partitions.</summary>
    public ReplicaManager Replicas { get; }

    /// <summary>The threads and the health of the log directories.</summary>
    public DirectoryIoSet Disks { get; }

    /// <summary>The fetchers.</summary>
    public ReplicaFetcherManager Fetchers { get; }

    /// <summary>Learns which brokers are there. To be told before the partitions: a leader that hears that the in-sync replicas
    /// are others looks once whom it still waits for, and must not find a dead follower alive.</summary>
    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        Volatile.Write(ref _cluster, image.Cluster);
        if (delta.Configurations.HasChanges)
            _ioThreads = image.Configurations.Effective(_node.Config, _node.NodeId)[BrokerConfigs.NumIoThreads];
    }

    /// <summary>Begins to look for followers that lag. A follower leaves after once to one and a half times
    /// replica.lag.time.max.ms, as in Kafka.</summary>
    public override void Start()
    {
        var interval = TimeSpan.FromMilliseconds(
            Math.Max(1, _node.Config[BrokerConfigs.ReplicaLagTimeMaxMs] / 2));
        _isrCheck = _node.Options.Time.CreateTimer(
            _ => ShrinkIsrs(), null, interval, interval);
    }

    public override void Retire() => Replicas.Retire();

    public override async ValueTask StopAsync()
    {
        if (_isrCheck is not null)
            await _isrCheck.DisposeAsync();
        await Fetchers.DisposeAsync();
        await _isrChanges.DisposeAsync();
        _channel.Dispose();
        _lingerTimer?.Dispose();
    }

    private void ShrinkIsrs()
    {
        using var scope = NodeWideScope.Enter("ISR check");
        Replicas.ShrinkIsrs();
    }

    private FollowerLinger? CreateLinger()
    {
        var (lingerMs, time) = (_node.Config[BrokerConfigs.ReplicaFetchLingerMs], _node.Options.Time);
        if (!PortableIo.UsesLinuxCalls || lingerMs == 0 || time is IEventLoop)
            return null;
        var timer = new PolledTimer(SocketPoller.Shared);
        _lingerTimer = timer;
        var load = new CpuLoad(time, CpuTotals.Read);
        return new FollowerLinger(TimeSpan.FromMilliseconds(lingerMs), time, load.IsBusy, timer.DelayAsync);
    }

    private BrokerStanding StandingOf(int brokerId) => Volatile.Read(ref _cluster).Broker(brokerId) is { } broker
        ? new BrokerStanding(broker.IsActive, broker.Epoch, broker.Rack)
        : new BrokerStanding(IsActive: false, Epoch: -1);

    private BrokerEndpoint? EndpointOf(int brokerId) =>
        _node.Metadata.Image.Cluster.Broker(brokerId)?.EndPointOf(_node.Config.Node.Listeners.InterBrokerName)
            is { } endPoint ? new BrokerEndpoint(endPoint.Host, endPoint.Port) : null;
}
