using Platform.Broker.Coordination;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;

namespace Platform.Broker.Hosting;

/// <summary>What a broker needs for transactions: their coordinator, the writers of markers, and the way to other
/// brokers for both.</summary>
internal sealed class TransactionParts : BrokerPart
{
    private readonly NodeParts _node;
    private readonly PeerBrokers _peers;
    private readonly MarkerSender _sender;
    private ITimer? _ticks;

    public TransactionParts(
        NodeParts node, ReplicaManager replicas, GroupCoordinator groups, ProducerIdManager producerIds, IControllerChannel controller)
    {
        _node = node;
        var (config, time, logging) = (node.Config, node.Options.Time, node.Options.LoggerFactory);
        _peers = Peers.Of(node, "transactions");
        Markers = new MarkerWriter(replicas, groups, node.Metadata, time, config[BrokerConfigs.RequestTimeoutMs]);
        _sender = new MarkerSender(
            node.NodeId, Markers, _peers, new DeletedTopicMarkers(controller, time), Image, time, logging.CreateLogger<MarkerSender>());
        Coordinator = new TransactionCoordinator(
            config,
            new ReplicaCoordinatorLog(replicas, time),
            Image,
            producerIds,
            () => node.Metadata.TransactionLevel,
            (partition, epoch, markers) => _sender.Send(Coordinator!, partition, epoch, markers),
            time,
            work => Client.Background.Queue(time, work),
            logging.CreateLogger<TransactionCoordinator>());
        Verifier = new TransactionVerifier(node.NodeId, Coordinator, _peers, Image);
    }

    /// <summary>The coordinator of the partitions that are led here.</summary>
    public TransactionCoordinator Coordinator { get; }

    /// <summary>Writes markers to partitions that are led here.</summary>
    public MarkerWriter Markers { get; }

    /// <summary>Asks coordinators, here or elsewhere.</summary>
    public TransactionVerifier Verifier { get; }

    /// <summary>transaction.partition.verification.enable, as it is now.</summary>
    public bool IsVerificationOn() => _node.EffectiveConfig()[BrokerConfigs.TransactionPartitionVerificationEnable];

    public override void Start() => _ticks = _node.Options.Time.CreateTimer(
        _ => Coordinator.OnTick(), null, TransactionCoordinator.TickInterval, TransactionCoordinator.TickInterval);

    public override void Retire() => Coordinator.Retire();

    public override async ValueTask StopAsync()
    {
        if (_ticks is not null)
            await _ticks.DisposeAsync();
        _sender.Dispose();
        _peers.Dispose();
    }

    private MetadataImage Image() => _node.Metadata.Image;
}
