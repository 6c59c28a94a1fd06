using Platform.Storage.FileSystem;

namespace Platform.Broker.Disks;

/// <summary>
/// Writes and flushes a byte in a log directory that is idle or has stalled. Without calls, a stalled disk would look healthy
/// and receive the leaderships of another one. Confined to the thread of the disk watch.
/// </summary>
internal sealed class DiskProbe(DirectoryIo io, DiskActivity activity, IFileSystem files, TimeProvider time)
{
    /// <summary>Apache Kafka and earlier releases ignore other files in a log directory.</summary>
    internal const string FileName = ".probe";

    private Task _running = Task.CompletedTask;
    private long _checkedAtMs = time.SteadyMs();
    private long _calls;

    /// <summary>Completes when no probe is in flight.</summary>
    public Task Completion => _running;

    /// <summary>Starts a probe if one is due.</summary>
    public void Run(long intervalMs, long nowMs)
    {
        if (!_running.IsCompleted || nowMs - _checkedAtMs < intervalMs)
            return;
        var calls = activity.TotalOf(DiskCallKind.Write).Calls + activity.TotalOf(DiskCallKind.Flush).Calls;
        var isIdle = calls == _calls;
        _checkedAtMs = nowMs;
        _calls = calls;
        if (!isIdle && !io.HasStalledItself)
            return;
        // The probe's own flush must not make the directory look busy.
        _calls++;
        _running = ProbeAsync();
    }

    private async Task ProbeAsync()
    {
        await new ThreadSwitch(io.Flushes.Queue);
        using var call = activity.Begin(DiskCallKind.Flush);
        try
        {
            using var file = files.OpenFile(Path.Combine(io.Directory.Path, FileName), FileOpening.ExistingOrNew);
            file.Write([0], position: 0);
            file.Flush();
        }
        catch (IOException)
        {
            // An error is not a stall. The next write to a log meets it too, and decides whether the directory goes offline.
        }
    }
}
