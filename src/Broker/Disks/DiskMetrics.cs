using Platform.Broker.Observability;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Disks;

/// <summary>The latency, health and threads of the log directories.</summary>
internal sealed class DiskMetrics : NodeMetrics
{
    private const string Directory = "logdirectory";

    public DiskMetrics(MetricsOwner owner, IReadOnlyList<DirectoryIo> directories)
        : base(owner)
    {
        Gauges("platform_disk_slow", "1 while reads and writes of the log directory run on its own threads.",
            [Directory], () => directories, static io => [io.Directory.Path], static io => io.IsSlow ? 1 : 0);
        Gauges("platform_disk_stalled", "1 from a stall of the log directory until it has recovered.",
            [Directory], () => directories, static io => [io.Directory.Path], static io => io.HasStalledItself ? 1 : 0);

        List<Calls> calls =
        [
            .. from io in directories
               from kind in Enum.GetValues<DiskCallKind>()
               select new Calls([io.Directory.Path, kind.ToString().ToLowerInvariant()], io.Directory.Activity!, kind),
        ];
        Counters("platform_disk_calls_total", "Completed disk calls: read, write, flush or other.",
            [Directory, "call"], () => calls, static one => one.Labels, static one => one.Total.Calls);
        FractionalCounters("platform_disk_call_seconds_total", "Time in completed disk calls. Divide by their number for the mean latency.",
            [Directory, "call"], () => calls, static one => one.Labels, static one => one.Total.Seconds);

        var pools = directories.SelectMany(static io => new Pool[]
        {
            new([io.Directory.Path, "read"], io.Reads),
            new([io.Directory.Path, "write"], io.Writes),
            new([io.Directory.Path, "flush"], io.Flushes),
        }).ToList();
        Gauges("platform_disk_busy_threads", "Busy threads of the log directory.",
            [Directory, "call"], () => pools, static pool => pool.Labels, static pool => pool.Threads.BusyThreads);
        Gauges("platform_disk_queue_length", "Partitions that wait for a thread of the log directory.",
            [Directory, "call"], () => pools, static pool => pool.Labels, static pool => pool.Threads.Waiting);
    }

    private sealed record Calls(object[] Labels, DiskActivity Activity, DiskCallKind Kind)
    {
        public (long Calls, double Seconds) Total => Activity.TotalOf(Kind);
    }

    private sealed record Pool(object[] Labels, WorkerPool Threads);
}
