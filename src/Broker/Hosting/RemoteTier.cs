using Platform.Broker.Metadata;
using Platform.Broker.Quorum;
using Platform.Broker.Tiering;
using Platform.Client.Network;
using Platform.Storage.Tiering;

namespace Platform.Broker.Hosting;

/// <summary>Everything that a broker needs for tiered storage (KIP-405), put together and taken apart in order.</summary>
internal sealed class RemoteTier : BrokerPart
{
    private readonly IRemoteStorageManager _storage;
    private readonly RemoteLogMetadataManager _metadata;
    private readonly RemoteLogContext _context;
    private readonly RemoteFetches _fetches;
    private readonly MetadataBarrier _barrier;
    private readonly MetadataCache _image;
    private readonly TimeProvider _time;

    /// <summary>Does nothing before metadata comes.</summary>
    public RemoteTier(NodeParts node, BrokerReplication replication, MetadataBarrier barrier, CleanupGate gate,
        IInternalTopics internalTopics, Func<IReadOnlyList<EndPoint>> ownEndPoints)
    {
        var (config, logging) = (node.Config, node.Options.LoggerFactory);
        (_barrier, _image, _time) = (barrier, node.Metadata, node.Options.Time);
        _storage = node.Options.RemoteStorage?.Invoke(node.NodeId)
            ?? RemoteStorageFactory.Create(config, node.Options.Files, _time, logging, node.EffectiveConfig, node.Options.Metrics);
        _metadata = new RemoteLogMetadataManager(new RemoteLogMetadataOptions
        {
            BrokerId = node.NodeId,
            // Not as the metadata says: that may be of the run before.
            Bootstrap = () => ownEndPoints().FirstOrDefault(endPoint => endPoint.ListenerName == node.InterBrokerListener) is { } own
                ? new BrokerEndpoint(own.Host, own.Port) : null,
            EnsureTopicAsync = () => internalTopics.EnsureCreatedAsync(RemoteLogMetadataManager.Topic),
            PartitionCount = () => _image.Image.Topics.Find(RemoteLogMetadataManager.Topic)?.Partitions.Count ?? 0,
            Time = _time,
            Security = node.BrokerSecurity,
            Logger = logging.CreateLogger<RemoteLogMetadataManager>(),
        });
        _context = new RemoteLogContext(node.MetricsOwner, new RemoteLogSettings(config), _storage, _metadata, _time,
            logging.CreateLogger<RemoteLogManager>())
        {
            MayExpireAsync = gate.MayDeleteAsync,
        };
        _fetches = new RemoteFetches(_context, new RemoteLogReader(_context), () => node.EffectiveConfig()[
            BrokerConfigs.RemoteFetchMaxWaitMs]);
        Lookup = new RemoteTimestampLookup(_context);
        replication.Replicas.ReadFromRemote = (fetched, request) => _fetches.CompleteAsync(replication.Replicas, fetched, request);
        replication.Fetchers.UseRemoteState(new RemoteStateBuilder(_context).BuildAsync);
        Manager = new RemoteLogManager(config, replication.Replicas, _context,
            new RemotePartitionRemover(replication.Replicas, _context, IsDeletedAsync));
    }

    /// <summary>Gives partitions their roles.</summary>
    public RemoteLogManager Manager { get; }

    /// <summary>Finds offsets by time.</summary>
    public RemoteTimestampLookup Lookup { get; }

    public override async ValueTask StopAsync()
    {
        _fetches.Dispose();
        await Manager.DisposeAsync();
        await _metadata.DisposeAsync();
        await _storage.DisposeAsync();
        _context.Dispose();
    }

    // A topic that is not in this broker's metadata may be newer than it: the controller says how new it has to be.
    private async ValueTask<bool> IsDeletedAsync(Uuid topicId, CancellationToken cancellation)
    {
        if (new TopicLineage(_image.Image).Find(topicId) is not null)
            return false;
        await _barrier.CatchUpAsync(cancellation);
        return new TopicLineage(_image.Image).Find(topicId) is null;
    }
}
