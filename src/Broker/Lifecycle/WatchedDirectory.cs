using Platform.Broker.Disks;
using Platform.Cluster.Replication;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Lifecycle;

/// <summary>Keeps the health of one log directory up to date. Confined to the thread of the disk watch.</summary>
internal sealed class WatchedDirectory
{
    private readonly DiskActivity _activity;
    private readonly DiskProbe _probe;

    // Null if stall detection is disabled.
    private readonly StallDetector? _detector;

    public WatchedDirectory(DirectoryIo io, long stallTimeoutMs, IFileSystem files, TimeProvider time)
    {
        Io = io;
        _activity = io.Directory.Activity!;
        _probe = new DiskProbe(io, _activity, files, time);
        _detector = stallTimeoutMs > 0 ? new StallDetector(stallTimeoutMs) : null;
    }

    public DirectoryIo Io { get; }

    /// <summary>The time for which the directory must be responsive after its last stall.</summary>
    public long RecoveryMs => _detector?.RecoveryMs ?? 0;

    /// <inheritdoc cref="DiskProbe.Completion"/>
    public Task ProbeCompletion => _probe.Completion;

    /// <summary>Samples the calls in flight, and updates <see cref="DirectoryIo.OwnHealth"/>.</summary>
    /// <param name="hasPeers">False for the only broker, which nothing could take over from.</param>
    /// <param name="nowMs">The time of the steady clock.</param>
    public void Check(bool hasPeers, long nowMs)
    {
        var oldestCallMs = _activity.Sample();
        if (_detector is null)
            return;
        Io.OwnHealth = _detector.Update(oldestCallMs, nowMs);
        if (hasPeers && Io.Directory.Failure is null)
            _probe.Run(_detector.UnresponsiveMs, nowMs);
    }
}
