using Platform.Broker.Apis.Topics;
using Platform.Broker.Coordination;
using Platform.Broker.Metadata;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;
using Platform.Broker.Sharing;
using Platform.Client.Producing;

namespace Platform.Broker.Hosting;

/// <summary>Share groups: the partitions that are led here and read by them, and the states that are kept here for others.</summary>
internal sealed class SharePart : BrokerPart
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    private readonly NodeParts _node;
    private readonly PeerBrokers _peers;
    private readonly DeadLetterQueue _deadLetters;
    private ITimer? _ticks;

    public SharePart(
        NodeParts node, ReplicaManager replicas, GroupCoordinator groups, IInternalTopics topics, AutoTopicCreation creation,
        MetadataBarrier barrier, Func<IReadOnlyList<EndPoint>> ownEndPoints)
    {
        (_node, _peers) = (node, Peers.Of(node, "share-groups"));
        var time = node.Options.Time;
        Coordinator = new ShareCoordinator(
            node.Config,
            new ReplicaCoordinatorLog(replicas, time),
            () => Image().Topics.Find(ShareCoordinator.Topic)?.Partitions.Count ?? node.Config[BrokerConfigs.ShareCoordinatorStateTopicNumPartitions],
            time,
            work => Client.Background.Queue(time, work),
            node.Options.LoggerFactory.CreateLogger<ShareCoordinator>());
        var persister = new SharePersister(node.NodeId, Coordinator, _peers, topics, Image, time);
        Logs = new ShareLogReader(replicas);
        Initializer = new ShareInitializer(groups, persister);
        _deadLetters = new DeadLetterQueue(node.Metadata, node.Config, Logs, creation.CreateInternalAsync,
            () => ProducerOptions.From(Peers.ClientOf(node, "dead-letters", ownEndPoints())), time,
            node.Options.LoggerFactory.CreateLogger<DeadLetterQueue>());
        var settings = new ShareGroupSettings(node.Metadata, node.Config, barrier, time);
        Partitions = new SharePartitions(
            replicas, node.Metadata, persister, Logs, settings, _deadLetters,
            node.Config[BrokerConfigs.GroupShareMaxShareSessions], time);
        Offsets = new ShareGroupOffsets(groups, persister, new LogEnds(replicas, _peers, Image));
    }

    /// <summary>The coordinator of the states that are led here.</summary>
    public ShareCoordinator Coordinator { get; }

    /// <summary>Partitions that are read by share groups.</summary>
    public SharePartitions Partitions { get; }

    /// <summary>Reads local and remote logs for share groups.</summary>
    public ShareLogReader Logs { get; }

    /// <summary>Stores the start offsets of added partitions.</summary>
    public ShareInitializer Initializer { get; }

    /// <summary>Offsets of share groups.</summary>
    public ShareGroupOffsets Offsets { get; }

    public override void Start() => _ticks = _node.Options.Time.CreateTimer(_ => OnTick(), null, TickInterval, TickInterval);

    public override void Retire() => Coordinator.Retire();

    public override async ValueTask StopAsync()
    {
        if (_ticks is not null)
            await _ticks.DisposeAsync();
        await _deadLetters.DisposeAsync();
        _peers.Dispose();
    }

    private void OnTick()
    {
        Coordinator.OnTick();
        Partitions.OnTick();
    }

    private MetadataImage Image() => _node.Metadata.Image;
}
