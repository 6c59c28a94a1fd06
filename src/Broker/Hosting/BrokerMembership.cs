using Platform.Broker.Lifecycle;
using Platform.Broker.Quorum;
using Platform.Storage;
using Platform.Storage.Directories;

namespace Platform.Broker.Hosting;

/// <summary>This broker's place in the cluster: its registration and its heartbeats.</summary>
internal sealed class BrokerMembership(NodeParts node, Func<IReadOnlyList<EndPoint>> endPoints, ILogger logger)
{
    // A creation of topics may take its time; the sign of life must not wait behind it.
    private readonly ControllerChannel _channel = QuorumSetup.Channel(node);
    private readonly TimeSpan _session = TimeSpan.FromMilliseconds(node.Config[BrokerConfigs.BrokerSessionTimeoutMs]);
    private BrokerLifecycleManager? _lifecycle;

    /// <summary>Tells this run of the broker from others.</summary>
    public Uuid IncarnationId { get; } = node.Options.NewId();

    /// <summary>True while the controller lets this broker serve.</summary>
    public bool IsServing => _lifecycle is { IsUnfenced: true };

    /// <summary>Epoch of the registration; -1 before it.</summary>
    public long Epoch => _lifecycle?.BrokerEpoch ?? -1;

    /// <summary>False when the controller may have given this broker's partitions to others unheard.</summary>
    public bool IsInTouch() => _lifecycle?.IsInTouch(_session) == true && !node.Quorum.MaySeemCrashed;

    /// <summary>Registers; returns when the controller lets this broker serve.</summary>
    public async Task JoinAsync(DiskWatch disks, CancellationToken cancellation)
    {
        _lifecycle = new BrokerLifecycleManager(Identity() with { Disks = disks }, _channel, node.Metadata,
            TimeSpan.FromMilliseconds(node.Config[BrokerConfigs.BrokerHeartbeatIntervalMs]), node.Options.Time, logger);
        node.Logs.LogDirectoryFailed += OnLogDirectoryFailed;
        await _lifecycle.StartAsync(cancellation);
        // A single node then leads its partitions when the first client connects.
        await node.Quorum.WhenAppliedAsync(node.Quorum.Image.Offset).WaitAsync(cancellation);
    }

    /// <inheritdoc cref="BrokerLifecycleManager.SendHeartbeat"/>
    public void SendHeartbeat() => _lifecycle?.SendHeartbeat();

    /// <summary>Returns when the controller knows which directories are cordoned.</summary>
    public Task ReportCordonedDirectoriesAsync() => _lifecycle?.ReportCordonedDirectoriesAsync() ?? Task.CompletedTask;

    /// <summary>Leaves once others have taken over what is led here, or without a word.</summary>
    public async ValueTask LeaveAsync(bool inOrder)
    {
        if (_lifecycle is null)
            return;
        if (inOrder && node.Config[BrokerConfigs.ControlledShutdownEnable])
            await _lifecycle.StopAsync();
        else
            await _lifecycle.StopBeatingAsync();
    }

    /// <summary>Closes the connection.</summary>
    public void Dispose()
    {
        node.Logs.LogDirectoryFailed -= OnLogDirectoryFailed;
        _channel.Dispose();
    }

    private void OnLogDirectoryFailed(LogDirectory directory, KafkaStorageException failure) => _lifecycle?.OnLogDirectoryFailed();

    private BrokerIdentity Identity() => new(
        node.NodeId, node.ClusterId, IncarnationId, node.Config.Node.Rack, endPoints(), LogDirs(isOnline: true))
    {
        OfflineLogDirs = () => LogDirs(isOnline: false),
        LogDirFailure = (TimeSpan.FromMilliseconds(node.Config[BrokerConfigs.LogDirFailureTimeoutMs]), node.OnFatal),
        PreviousBrokerEpoch = node.Logs.PreviousBrokerEpoch,
        CordonedLogDirs = CordonedLogDirs,
    };

    // Those that may hold records: that of the metadata may be another.
    private IReadOnlyList<Uuid> LogDirs(bool isOnline)
    {
        var paths = node.Config.Node.LogDirs.Select(Path.GetFullPath).ToHashSet(StringComparer.Ordinal);
        return [.. node.Logs.Directories.Where(directory => directory.Failure is null == isOnline
            && directory.Id != LogDirectory.UnknownId && paths.Contains(directory.Path)).Select(directory => directory.Id)];
    }

    private IReadOnlyList<Uuid> CordonedLogDirs()
    {
        var cordoned = node.EffectiveConfig()[BrokerConfigs.CordonedLogDirs];
        return [.. node.Logs.Directories.Zip(node.Logs.MetaProperties)
            .Where(directory => directory.First.IsAmong(cordoned))
            .Select(directory => directory.Second.DirectoryId)];
    }
}
