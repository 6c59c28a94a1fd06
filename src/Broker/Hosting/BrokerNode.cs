using Platform.Broker.Lifecycle;
using Platform.Broker.Metadata;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;
using Platform.Broker.Security;
using Platform.Cluster.Diagnosis;
using Platform.Cluster.Raft;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Hosting;

/// <summary>Everything that a node consists of, built top to bottom with plain constructors and started in the same
/// order: logs, quorum and metadata, then the roles of process.roles. A node without the controller's role follows the
/// metadata as an observer.</summary>
internal sealed class BrokerNode : IAsyncDisposable
{
    private const int MaxAppendCacheRings = 8;
    private static readonly TimeSpan LoadingReportInterval = TimeSpan.FromSeconds(5);

    private readonly BrokerConfig _config;
    private readonly BrokerHostOptions _options;
    private readonly HashSet<string> _recordDirectories;
    private readonly string _metadataDirectory;
    private readonly ILogger _logger;
    private readonly TaskCompletionSource _failed;
    private readonly LogManager _logs;
    private readonly ClientRaftTransport _transport;
    private readonly MetadataCache _metadata;
    private readonly SecurityMetrics _securityMetrics;
    private readonly ControllerLoop _quorum;
    private readonly ControllerServer? _controller;
    private readonly BrokerServer? _broker;
    private LogMaintenance? _maintenance;
    private LeaderAndEpoch _quorumLeader;
    private bool _stopped;

    private BrokerNode(BrokerConfig config, BrokerHostOptions options, LoadProgress loading)
    {
        (_config, _options) = (config, options);
        _failed = Client.Background.NewCompletion(options.Time);
        _recordDirectories = config.Node.LogDirs.Select(Path.GetFullPath).ToHashSet(StringComparer.Ordinal);
        _metadataDirectory = StorageFormatter.MetadataDirectory(options.Files, config.Node);
        _logger = options.LoggerFactory.CreateLogger<BrokerNode>();
        _logger.Limits(DescriptorLimit.Total, DescriptorLimit.ForConnections, DescriptorLimit.ForLogs,
            GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20, Environment.ProcessorCount);
        _logs = OpenLogs(config, options, loading);
        ClusterId = _logs.Directories.Zip(_logs.MetaProperties).First(each => each.First.Failure is null).Second.ClusterId;
        var addresses = QuorumSetup.Addresses(config, options);
        _transport = QuorumSetup.Transport(config, options, ClusterId, addresses);
        var quorum = QuorumSetup.Options(config, options, ClusterId, _logs, _transport, addresses, OnFatal);
        _quorum = new ControllerLoop(quorum);
        _metadata = NewMetadataCache();
        var parts = new NodeParts(
            config, options, ClusterId, _logs, _quorum, addresses, _metadata,
            new Authorizer(config, options.LoggerFactory.CreateLogger<Authorizer>()))
        {
            OnFatal = Fail,
        };
        Access = parts.Access;
        RestartChecks = new RestartChecks(parts);
        if (Access.IsOn && config.Node.IsController)
            Access.Begin(MetadataOnDisk.Read(quorum.Raft.Log).Acls);
        _securityMetrics = new SecurityMetrics(parts.MetricsOwner, parts.Access, () => _metadata.Image.Acls.ById.Count, parts.Logins);
        // Before the roles: no request is served by rules that a record has taken back.
        _quorum.AddControllerPublisher(parts.Access);
        _broker = config.Node.IsBroker ? new BrokerServer(parts) : null;
        _controller = config.Node.IsController ? NewController(parts) : null;
        _quorum.AddPublisher(new EventPublisher(options.Events, options.Time));
        // What the node remembers of its last run is no news, and may be over for long.
        _quorumLeader = _quorum.LastLeader;
        _quorum.LeaderChanged += OnQuorumLeader;
        // Last: what handlers see is what the partitions have taken already.
        _quorum.AddPublisher(new CachePublisher(_metadata));
        _logs.LogDirectoryFailed += OnLogDirectoryFailed;
        foreach (var directory in _logs.Directories.Where(directory => directory.Failure is not null))
            OnLogDirectoryFailed(directory, directory.Failure!);
        _logs.LogDirectoryFull += (directory, full) => _logger.LogDirectoryFull(directory.Path, full.Message);
        _logs.OutOfDescriptors += error => _logger.OutOfDescriptors(error.Message);
    }

    /// <summary>Logs of the node.</summary>
    public LogManager Logs => _logs;

    /// <summary>True while this node is the active controller.</summary>
    public bool IsActiveController => _quorum.IsActive;

    /// <summary>Null on a node without the broker role.</summary>
    public BrokerServer? Broker => _broker;

    /// <summary>The other brokers whose crash this node could detect.</summary>
    public int ReachableBrokers => _quorum.ReachableBrokers;

    /// <summary>Partitions of the node; null when it is no broker.</summary>
    public ReplicaManager? Replicas => _broker?.Replicas;

    /// <summary>The waits of the broker; null when the node is not a broker.</summary>
    public PressurePart? Pressure => _broker?.Pressure;

    /// <summary>Who may do what.</summary>
    public Authorizer Access { get; }

    /// <summary>The checks of a rolling restart.</summary>
    public RestartChecks RestartChecks { get; }

    /// <summary>The metadata that handlers see.</summary>
    public MetadataImage Image => _metadata.Image;

    /// <summary>Id of the cluster.</summary>
    public string ClusterId { get; }

    /// <summary>Where clients find this node, or nodes its controller when it is no broker.</summary>
    public IReadOnlyList<EndPoint> EndPoints => _broker?.AdvertisedEndPoints ?? _controller!.EndPoints;

    /// <summary>Fails when the node cannot go on.</summary>
    public Task Failed => _failed.Task;

    /// <summary>True while the controller lets this broker serve; a controller serves while it knows a leader.</summary>
    public bool IsServing => _broker?.IsServing ?? _quorum.Leader.LeaderId is not null;

    /// <summary>False once no active controller has been reachable for broker.session.timeout.ms, which outlasts an election.</summary>
    public bool HasQuorum => _quorum.HasQuorum(_config[BrokerConfigs.BrokerSessionTimeoutMs]);

    /// <summary>Builds a node; nothing runs yet, but the log directories are locked.</summary>
    public static BrokerNode Create(BrokerConfig config, BrokerHostOptions options, LoadProgress loading) =>
        new(config, options, loading);

    /// <summary>Starts everything; returns when the node serves clients.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        var hasMetadata = _logs.Get(MetadataLog.Partition.TopicPartition)!.LogEndOffset > 0;
        ConfigChangeCheck.Run(_options.Files, _metadataDirectory, _config, hasMetadata);
        if (!hasMetadata && _config.Node is { IsController: true, InitialNodes.Count: > 0 })
            _logger.AwaitingInitialNodes(_config[BrokerConfigs.QuorumInitialNodes]);
        if (_controller is not null)
            await _controller.RefuseDuplicateAsync(cancellation);
        _controller?.Bind();
        _broker?.Bind();
        _quorum.Start();
        _maintenance = new LogMaintenance(_logs, _config, _options.Time, _logger, _broker?.CleanupGate);
        _controller?.Start();
        if (_broker is not null)
            await StartAsync(_broker, cancellation);
    }

    // It waits for the controller, perhaps for ever: a node whose disk or quorum fails meanwhile must say so and end.
    private async Task StartAsync(BrokerServer broker, CancellationToken cancellation)
    {
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var starting = broker.StartAsync(giveUp.Token);
        await Task.WhenAny(starting, Failed);
        // Not by which of them woke this: the metadata that lets the broker serve may be the very reason to refuse the start.
        if (!Failed.IsCompleted)
        {
            await starting;
            return;
        }
        giveUp.Cancel();
        await Client.Background.WhenEnded(starting);
        await Failed;
    }

    /// <summary>Stops in the reverse order; the log directories are marked as clean.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopped)
            return;
        _stopped = true;
        if (_broker is not null)
            await _broker.DisposeAsync();
        _maintenance?.Dispose();
        _securityMetrics.Dispose();
        RestartChecks.Dispose();
        _quorum.Dispose();
        await _transport.DisposeAsync();
        if (_controller is not null)
            await _controller.DisposeAsync();
        // A broker that never registered, for example without a quorum, still has the logs of its previous clean shutdown.
        _logs.Shutdown(_broker is { BrokerEpoch: >= 0 } ? _broker.BrokerEpoch : _logs.PreviousBrokerEpoch);
    }

    /// <summary>Ends as if the process were killed: nobody is told, nothing is flushed or marked as clean.</summary>
    public async ValueTask KillAsync()
    {
        if (_stopped)
            return;
        _stopped = true;
        _maintenance?.Dispose();
        _securityMetrics.Dispose();
        RestartChecks.Dispose();
        await _transport.DisposeAsync();
        if (_broker is not null)
            await _broker.KillAsync();
        if (_controller is not null)
            await _controller.DisposeAsync();
        _quorum.Dispose();
        _logs.Dispose();
    }

    /// <summary>Takes back what this process shows of the node, which is gone already: the simulator ends nodes without a
    /// word.</summary>
    public void Forget()
    {
        _stopped = true;
        _securityMetrics.Dispose();
        _broker?.DisposeMetrics();
        _controller?.DisposeMetrics();
    }

    private MetadataCache NewMetadataCache() => new(ClusterId, _config.Node.Id) { KRaftLevel = () => _quorum.KRaftVersion };

    // The broker's cache waits for its replicas to take their roles.
    private ControllerServer NewController(NodeParts parts)
    {
        var metadata = NewMetadataCache();
        _quorum.AddControllerPublisher(new CachePublisher(metadata));
        return new ControllerServer(parts with { Metadata = metadata });
    }

    private LogManager OpenLogs(BrokerConfig config, BrokerHostOptions options, LoadProgress loading)
    {
        var logs = new LogManager(options.Files, new LogManagerOptions
        {
            LogDirectories = StorageFormatter.Directories(config.Node),
            ClusterId = config.Node.ClusterId,
            NodeId = config.Node.Id,
            RecoveryThreads = RecoveryThreads(config),
            LoadsDirectoriesInParallel = options.Time is not IEventLoop,
            // Asked once the metadata is there, long after the logs were opened.
            ProducerIdExpirationMs = () => _metadata.Image.Configurations.Effective(config, config.Node.Id)[
                BrokerConfigs.ProducerIdExpirationMs],
            Progress = loading,
            ReserveBytes = config[BrokerConfigs.LogDirReserveBytes],
            FailsWhenFull = config[BrokerConfigs.LogDirWhenFull] == BrokerConfigs.OfflineWhenFull,
            Time = config.Node.IsBroker ? options.Time : null,
            // A seed must give the same run on every machine.
            AppendCacheRings = options.Time is IEventLoop ? 1 : Math.Min(Environment.ProcessorCount, MaxAppendCacheRings),
            WritebackBytes = config[BrokerConfigs.LogWritebackBytes],
            AreAllThere = present => !new KnownDirectories(options.Files, _metadataDirectory)
                .IsAnyMissing([.. present.Select(directory => directory.Id)]),
            // Also without remote.log.storage.system.enable: one start that lacks it must not forget where logs begin.
            MayBeTiered = static partition => partition != MetadataLog.Partition.TopicPartition,
            MayHold = (partition, directory) => partition == MetadataLog.Partition.TopicPartition
                ? HoldsMetadata(directory)
                : _recordDirectories.Contains(directory),
        });
        using var telling = options.Time.CreateTimer(
            _ => _logger.LoadingLogs(loading.Opened, loading.Found), null, LoadingReportInterval, LoadingReportInterval);
        var report = logs.LoadLogs(options.Time.GetUtcNow().ToUnixTimeMilliseconds());
        if (logs.Directories.FirstOrDefault(directory => HoldsMetadata(directory.Path)) is { Failure: { } failure })
        {
            logs.Dispose();
            throw new BrokerStartException($"the metadata log directory failed: {failure.Message}", failure);
        }
        new KnownDirectories(options.Files, _metadataDirectory).Remember(logs.Directories);
        _logger.LogsLoaded(report.Logs, report.UncleanDirectories, report.Recovery.BatchesChecked,
            report.Recovery.BytesTruncated, report.Recovery.IndexesRebuilt);
        return logs;
    }

    private static int RecoveryThreads(BrokerConfig config)
    {
        var key = BrokerConfigs.NumRecoveryThreadsPerDataDir;
        if (config.Properties.ContainsKey(key.Name))
            return config[key];
        return Math.Max(config[key], Environment.ProcessorCount / Math.Max(1, config.Node.LogDirs.Count));
    }

    // Called on the quorum's thread, one change after the other.
    private void OnQuorumLeader(LeaderAndEpoch leader)
    {
        var told = QuorumExplainer.Explain(
            _config.Node.Id, _quorumLeader, leader, _options.Time.GetUtcNow().ToUnixTimeMilliseconds());
        _quorumLeader = leader;
        if (told is not null)
            _options.Events.Add([told]);
    }

    private void OnFatal(Exception error) =>
        Fail(new BrokerStartException($"the metadata quorum of this node stopped: {error.Message}", error));

    private void OnLogDirectoryFailed(LogDirectory directory, KafkaStorageException failure)
    {
        _logger.LogDirectoryOffline(failure, directory.Path);
        // A node without metadata, or without any directory for records, can do nothing but stop.
        if (HoldsMetadata(directory.Path))
            Stop("the metadata log directory failed", failure);
        else if (_logs.Directories.All(d => d.Failure is not null || !_recordDirectories.Contains(d.Path)))
            Stop("every log directory failed", failure);
    }

    private void Stop(string why, KafkaStorageException failure) =>
        Fail(new BrokerStartException($"{why}: {failure.Message}", failure));

    // The owner stops the node, which takes a while.
    private void Fail(Exception why)
    {
        if (_failed.TrySetException(why) && _broker is { } broker)
            Client.Background.Queue(_options.Time, broker.Retire);
    }

    private bool HoldsMetadata(string directory) => directory == _metadataDirectory;

    private sealed class CachePublisher(MetadataCache cache) : IMetadataPublisher
    {
        public void Publish(MetadataDelta delta, MetadataImage image) => cache.Image = image;
    }
}
