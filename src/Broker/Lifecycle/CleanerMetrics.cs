using Platform.Broker.Observability;
using Platform.Storage.Compaction;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>How compaction and scrubbing go, under the names that the JMX exporter gives Kafka's own metrics, save for
/// two that Prometheus' rules forbid: a gauge that ends in <c>_count</c>, and milliseconds.</summary>
internal sealed class CleanerMetrics : NodeMetrics
{
    public CleanerMetrics(MetricsOwner owner, LogManager logs, Func<CleanerWorkers?> workers, TimeProvider time)
        : base(owner)
    {
        var cleaner = logs.Cleaner;
        Gauge("kafka_log_logcleanermanager_uncleanable_partitions",
            "Corrupt partitions that the log cleaner skips until the next start.", () => cleaner.Uncleanable.Count);
        Gauge("kafka_log_logcleanermanager_uncleanable_bytes",
            "Bytes in partitions that the log cleaner skips.", () => cleaner.UncleanableBytes);
        Gauge("kafka_log_logcleanermanager_max_dirty_percent",
            "Highest dirty ratio of a compacted log.", () => 100 * cleaner.MaxDirtyRatio(Now()));
        Gauge("kafka_log_logcleanermanager_time_since_last_run_seconds",
            "Time since the log cleaner last checked the logs.",
            () => workers() is { LastLookMs: > 0 and var last } ? (Now() - last) / 1000.0 : 0);
        Gauge("platform_log_corrupt_batches",
            "Batches of closed segments that no longer match their checksums.", () => logs.Scrubber.Corrupt.Count);
        Counter("platform_log_scrubbed_bytes_total",
            "Bytes of closed segments that were compared with their checksums.", () => logs.Scrubber.BytesRead);
        Gauge("kafka_log_logcleaner_cleaner_recopy_percent",
            "Fraction of bytes that the last compaction pass retained.", () => Recopied(workers()?.LastPass));

        long Now() => time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    private static double Recopied(CleanedLog? pass) =>
        pass is { Stats.BytesRead: > 0 } ? 100.0 * pass.Stats.BytesWritten / pass.Stats.BytesRead : 0;
}
