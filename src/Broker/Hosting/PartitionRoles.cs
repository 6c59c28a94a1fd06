using Platform.Broker.Coordination;
using Platform.Broker.Lifecycle;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;
using Platform.Storage;
using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;

namespace Platform.Broker.Hosting;

/// <summary>Gives partitions the roles and log directories that the metadata wants.</summary>
internal sealed class PartitionRoles : BrokerPart
{
    // A stalled log directory must not keep the listeners closed.
    private static readonly TimeSpan MaxStartupWait = TimeSpan.FromSeconds(10);

    private readonly NodeParts _node;
    private readonly AssignmentsManager _assignments;
    private readonly ReplicaPublisher _publisher;
    private readonly LogDirectoryMetrics _metrics;
    private ITimer? _retries;

    public PartitionRoles(NodeParts node, BrokerReplication replication, Coordinators coordinators,
        BrokerTopicMetrics topicMetrics, IControllerChannel controller, Func<long> brokerEpoch, ILogger logger)
    {
        _node = node;
        var (time, logging) = (node.Options.Time, node.Options.LoggerFactory);
        _assignments = new AssignmentsManager(node.NodeId, brokerEpoch, controller, time, logging.CreateLogger<AssignmentsManager>());
        Moves = new ReplicaAlterLogDirsManager(
            node.Logs, _assignments, node.Config, node.Tell, time, logging.CreateLogger<ReplicaAlterLogDirsManager>());
        var known = new KnownDirectories(node.Options.Files, StorageFormatter.MetadataDirectory(node.Options.Files, node.Config.Node));
        var directories = new ReplicaDirectories(node.NodeId, node.Logs, known, _assignments, Moves);
        var tasks = new ReplicaTasks(replication.Disks, time, logger);
        Deleted = new DeletedReplicas(node.NodeId, node.Logs, directories, tasks, time);
        var roles = new ReplicaRoles(node.NodeId, replication.Replicas, replication.Fetchers, coordinators, directories,
            new DeferredRoles(node.NodeId, node.Tell, time, logger), Deleted, tasks, time, logger);
        _publisher = new ReplicaPublisher(
            node.NodeId, node.Config, replication.Replicas, replication.Fetchers, coordinators, topicMetrics,
            directories, roles, Deleted, tasks, logger);
        _metrics = new LogDirectoryMetrics(node.MetricsOwner, node.Logs);
        node.Logs.LogDirectoryFailed += OnLogDirectoryFailed;
    }

    /// <summary>Is told of new metadata.</summary>
    public ReplicaPublisher Publisher => _publisher;

    /// <summary>The logs of deleted topics.</summary>
    public DeletedReplicas Deleted { get; }

    /// <summary>Moves partitions between log directories.</summary>
    public ReplicaAlterLogDirsManager Moves { get; }

    public override void Start()
    {
        Moves.Start(_node.Config[BrokerConfigs.NumReplicaAlterLogDirsThreads] ?? _node.Config.Node.LogDirs.Count);
        _retries = _node.Options.Time.CreateTimer(
            _ => _publisher.RetryDeferred(), null, ReplicaPublisher.RetryInterval, ReplicaPublisher.RetryInterval);
    }

    /// <summary>Puts away logs that the metadata does not know. It must be as new as they are.</summary>
    public async Task SetStrayLogsAsideAsync()
    {
        _publisher.ForgetUnusedDirectories();
        var work = _publisher.SetStrayLogsAsideAsync(_node.Logs);
        await Background.WhenEnded(work.WaitAsync(MaxStartupWait, _node.Options.Time));
        if (work.IsFaulted)
            await work;
    }

    public override async ValueTask StopAsync()
    {
        _node.Logs.LogDirectoryFailed -= OnLogDirectoryFailed;
        if (_retries is not null)
            await _retries.DisposeAsync();
        await _publisher.StopAsync();
        await Moves.DisposeAsync();
        await _assignments.DisposeAsync();
    }

    public override void DisposeMetrics() => _metrics.Dispose();

    // Called on the thread that met the failure, perhaps under the lock of a log.
    private void OnLogDirectoryFailed(LogDirectory directory, KafkaStorageException failure) =>
        Client.Background.Queue(_node.Options.Time, () => _publisher.OnLogDirectoryFailed(directory));
}
