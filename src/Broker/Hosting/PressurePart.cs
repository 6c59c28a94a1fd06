using Platform.Broker.Apis.Data;
using Platform.Broker.Disks;
using Platform.Broker.Lifecycle;
using Platform.Broker.Network;
using Platform.Broker.Network.Sockets;
using Platform.Broker.Observability;
using Platform.Cluster.Diagnosis;
using Platform.Cluster.Replication;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Hosting;

/// <summary>Watches the disks, threads and request memory of a broker, on a thread that waits for none of them (ADR 35).</summary>
internal sealed class PressurePart : BrokerPart
{
    private const int CheckIntervalMs = 100;
    private const int ReportWaitAfterMs = 5_000;

    // A single slow call already makes a directory slow for several seconds.
    private const int ReportSlowDiskAfterMs = 30_000;

    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BrokerReplication _replication;
    private readonly IRequestServer _server;
    private readonly List<WatchedDirectory> _directories;
    private readonly List<DirectoryIo> _dataDirectories;
    private readonly ThreadPoolGuard _threadPool = new();
    private readonly List<ResourceWait> _waits;
    private readonly List<ResourceWait> _exhaustedMemory;
    private readonly NodeMetrics[] _metrics;
    private readonly WorkLoop _loop;
    private volatile bool _isStopping;

    public PressurePart(
        NodeParts node, BrokerReplication replication, BrokerMembership membership, IRequestServer server, ILogger logger)
    {
        _time = node.Options.Time;
        _logger = logger;
        _replication = replication;
        _server = server;
        var timeoutMs = node.Config[BrokerConfigs.LogDirStallTimeoutMs];
        var disks = node.Logs.Directories.Where(static directory => directory.Activity is not null).Select(replication.Disks.Of).ToList();
        _dataDirectories = disks.FindAll(io => io.Directory.IsAmong(node.Config.Node.LogDirs));
        _directories = disks.ConvertAll(io => new WatchedDirectory(io, timeoutMs, node.Options.Files, _time));
        var metadataPath = StorageFormatter.MetadataDirectory(node.Options.Files, node.Config.Node);
        Watch = new DiskWatch(_directories, replication.Replicas, node.Metadata, logger)
        {
            MetadataDirectory = disks.Find(io => io.Directory.Path == metadataPath),
            OnMetadataResponsive = isResponsive => node.Quorum.IsLeaderInDoubt = !isResponsive,
            OnHealthChanged = membership.SendHeartbeat,
            OnHandover = server.CloseStuckConnections,
            OnEvent = node.Tell,
        };
        server.Memory.DiskBacklog = new DiskBacklog(replication.Replicas);
        _waits = [.. disks.SelectMany(WaitsOf), .. server.Memory.Pools.Select(WaitOf), .. ThreadWaits()];
        _exhaustedMemory = [.. server.Memory.Pools.Select(ExhaustionOf)];
        _metrics = [new DiskMetrics(node.MetricsOwner, disks), new WaitMetrics(node.MetricsOwner, () => LastingWaits)];
        _loop = Background.Loop(_time, "disk watch", Check);
    }

    public DiskWatch Watch { get; }

    /// <summary>The waits that an operator should know of.</summary>
    public IReadOnlyList<ResourceWait> LastingWaits => _waits.FindAll(static wait => wait.IsLasting);

    /// <summary>The reason if the broker cannot serve producers at all, or null.</summary>
    public string? WhyNotReady
    {
        get
        {
            if (_dataDirectories.TrueForAll(static io => io.OwnHealth == DiskHealth.Stalled || io.Directory.Failure is not null))
                return "all log directories are stalled or offline";
            return _exhaustedMemory.Find(static wait => wait.IsLasting)?.ToString();
        }
    }

    public override void Start() => _loop.Start();

    /// <summary>Logs the directories that will delay a shutdown.</summary>
    public void WarnOfUnresponsiveDirectories()
    {
        foreach (var io in _dataDirectories.Where(static io => io.Directory.Activity!.IsUnresponsive))
            _logger.ShutdownWaitsForLogDirectory(io.Directory.Path);
    }

    public override async ValueTask StopAsync()
    {
        _isStopping = true;
        _loop.Dispose();
        _threadPool.Dispose();
        await Task.WhenAll(_directories.Select(static directory => directory.ProbeCompletion));
    }

    public override void DisposeMetrics() => Array.ForEach(_metrics, static metrics => metrics.Dispose());

    private static ResourceWait[] WaitsOf(DirectoryIo io) =>
    [
        new(Waits.StalledDisk, io.Directory.Path, reportAfterMs: 0, () => io.HasStalledItself),
        new(Waits.FullDisk, io.Directory.Path, reportAfterMs: 0, () => io.Directory is { IsFull: true, Failure: null }),
        new(Waits.SlowDisk, io.Directory.Path, ReportSlowDiskAfterMs, () => io is { IsSlow: true, HasStalledItself: false }),
    ];

    private static ResourceWait WaitOf(RequestMemoryPool pool) => new(Waits.RequestMemory, pool.Name, ReportWaitAfterMs, () => pool.Waiting > 0);

    // Unlike a busy pool, an exhausted one grants nothing.
    private static ResourceWait ExhaustionOf(RequestMemoryPool pool)
    {
        var grants = 0L;
        return new(Waits.RequestMemory, pool.Name, 2 * ReportWaitAfterMs, () =>
        {
            var before = grants;
            grants = pool.GrantsAfterWait;
            return pool.Waiting > 0 && grants == before;
        });
    }

    private IEnumerable<ResourceWait> ThreadWaits()
    {
        yield return new(Waits.Threads, "dotnet", ReportWaitAfterMs, () => _threadPool.IsStarved);
        if (PortableIo.UsesLinuxCalls && _time is not IEventLoop)
            yield return new(Waits.Threads, "requests", ReportWaitAfterMs, static () => PortableIo.UsesLinuxCalls && SocketPoller.Shared.IsBlocked);
    }

    private int? Check()
    {
        if (_isStopping)
            return null;
        using var scope = NodeWideScope.Enter("disk watch");
        Watch.Check();
        var isAnyDiskSlow = _replication.Disks.IsAnySlow;
        if (isAnyDiskSlow)
        {
            _replication.Fetchers.ReplaceBlocked();
            _server.ReleaseBlockedRequests();
        }
        if (_time is not IEventLoop)
            _threadPool.Check(isAnyDiskSlow);
        var nowMs = _time.SteadyMs();
        foreach (var wait in _waits.Concat(_exhaustedMemory))
            wait.Update(nowMs);
        return CheckIntervalMs;
    }
}
