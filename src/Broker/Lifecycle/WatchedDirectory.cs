using Platform.Broker.Disks;
using Platform.Cluster.Replication;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Lifecycle;

/// <summary>Keeps the health of one log directory up to date. Confined to the thread of the disk watch.</summary>
internal sealed class WatchedDirectory
{
    private const int SpaceCheckIntervalMs = 1_000;

    private readonly TimeProvider _time;
    private readonly DiskActivity _activity;
    private readonly DiskProbe _probe;

    // Null if stall detection is disabled.
    private readonly StallDetector? _detector;

    private Task _spaceCheck = Task.CompletedTask;
    private long _spaceCheckDueMs = long.MinValue;
    private volatile bool _isDrained;

    public WatchedDirectory(DirectoryIo io, long stallTimeoutMs, IFileSystem files, TimeProvider time)
    {
        Io = io;
        _time = time;
        _activity = io.Directory.Activity!;
        _probe = new DiskProbe(io, _activity, files, time);
        _detector = stallTimeoutMs > 0 ? new StallDetector(stallTimeoutMs) : null;
    }

    public DirectoryIo Io { get; }

    /// <summary>The time for which the directory must be responsive after its last stall.</summary>
    public long RecoveryMs => _detector?.RecoveryMs ?? 0;

    /// <inheritdoc cref="DiskProbe.Completion"/>
    public Task ProbeCompletion => Task.WhenAll(_probe.Completion, _spaceCheck);

    /// <summary>When the disk watch found the directory full; null while it has space.</summary>
    public long? FullSinceMs { get; set; }

    /// <summary>True while the directory is full, and its leaderships may move. Any thread may read it.</summary>
    public bool IsDrained
    {
        get => _isDrained;
        set => _isDrained = value;
    }

    /// <summary>Samples the calls in flight, and updates <see cref="DirectoryIo.OwnHealth"/>.</summary>
    /// <param name="hasPeers">False for the only broker, which nothing could take over from.</param>
    /// <param name="nowMs">The time of the steady clock.</param>
    public void Check(bool hasPeers, long nowMs)
    {
        var oldestCallMs = _activity.Sample();
        if (nowMs >= _spaceCheckDueMs && _spaceCheck.IsCompleted && Io.Directory.Failure is null)
        {
            _spaceCheckDueMs = nowMs + SpaceCheckIntervalMs;
            _spaceCheck = CheckSpaceAsync();
        }
        if (_detector is null)
            return;
        Io.OwnHealth = _detector.Update(oldestCallMs, nowMs);
        if (hasPeers && Io.Directory.Failure is null)
            _probe.Run(_detector.UnresponsiveMs, nowMs);
    }

    private async Task CheckSpaceAsync()
    {
        await new ThreadSwitch(Io.Flushes.Queue);
        try
        {
            Io.Directory.CheckSpace(_time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        catch (IOException)
        {
            // The next write to a log decides whether the directory goes offline.
        }
    }
}
