namespace Platform.Cluster.Configuration;

/// <content>Compaction.</content>
public static partial class BrokerConfigs
{
    /// <summary>Whether logs are compacted.</summary>
    public static readonly ConfigKey<bool> LogCleanerEnable = Group.Boolean("log.cleaner.enable", true,
        "Run the log cleaner. Without it, compacted topics, including __consumer_offsets, grow without limit.");

    /// <summary>Threads of the cleaner.</summary>
    public static readonly ConfigKey<int> LogCleanerThreads = Group.Int("log.cleaner.threads", 1, min: 0,
        update: ConfigUpdateMode.ClusterWide, doc: "Number of logs that are compacted concurrently.");

    /// <summary>Limit of the cleaner's input and output.</summary>
    public static readonly ConfigKey<double> LogCleanerIoMaxBytesPerSecond = Group.Double(
        "log.cleaner.io.max.bytes.per.second",
        double.MaxValue, update: ConfigUpdateMode.ClusterWide,
        doc: "Limit for the log cleaner's reads and writes combined, in bytes per second.");

    /// <summary>Memory for keys.</summary>
    public static readonly ConfigKey<long> LogCleanerDedupeBufferSize = Group.Long("log.cleaner.dedupe.buffer.size",
        128L * Size.MiB, min: Size.MiB, update: ConfigUpdateMode.ClusterWide,
        doc: "Total memory for the log cleaner's offset maps.");

    /// <summary>Memory for input and output.</summary>
    public static readonly ConfigKey<int> LogCleanerIoBufferSize = Group.Int("log.cleaner.io.buffer.size",
        512 * Size.KiB,
        min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Total memory for the log cleaner's read and write buffers.");

    /// <summary>Fill of the memory for keys.</summary>
    public static readonly ConfigKey<double> LogCleanerIoBufferLoadFactor = Group.Double(
        "log.cleaner.io.buffer.load.factor",
        0.9, min: 0.1, max: 1, update: ConfigUpdateMode.ClusterWide,
        doc: "Maximum load factor of the offset map. A higher value cleans more per pass, but more slowly.");

    /// <summary>Pause when idle.</summary>
    public static readonly ConfigKey<long> LogCleanerBackoffMs = Group.Long("log.cleaner.backoff.ms", 15 * Time.Second,
        min: 0,
        update: ConfigUpdateMode.ClusterWide, doc: "How long the log cleaner sleeps when no log needs compaction.");

    /// <summary>Dirtiness that triggers compaction.</summary>
    public static readonly ConfigKey<double> LogCleanerMinCleanableRatio = Group.Double(
        "log.cleaner.min.cleanable.ratio", 0.5,
        min: 0, max: 1, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config min.cleanable.dirty.ratio.");

    /// <summary>How long compaction waits for an absent replica.</summary>
    public static readonly ConfigKey<long> LogCleanerReplicaWaitMs = Group.Long("platform.log.cleaner.replica.wait.ms",
        7 * Time.Day, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "How long after delete.retention.ms compaction keeps a tombstone or transaction marker that a replica "
        + "lacks. A replica that returns later copies the partition again. Kafka has no such config.");

    /// <summary>How long tombstones stay.</summary>
    public static readonly ConfigKey<long> LogCleanerDeleteRetentionMs = Group.Long("log.cleaner.delete.retention.ms",
        Time.Day,
        min: 0, update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config delete.retention.ms.");

    /// <summary>Least age for compaction.</summary>
    public static readonly ConfigKey<long> LogCleanerMinCompactionLagMs = Group.Long(
        "log.cleaner.min.compaction.lag.ms", 0,
        min: 0, update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config min.compaction.lag.ms.");

    /// <summary>Greatest age without compaction.</summary>
    public static readonly ConfigKey<long> LogCleanerMaxCompactionLagMs = Group.Long(
        "log.cleaner.max.compaction.lag.ms",
        long.MaxValue, min: 1, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config max.compaction.lag.ms.");
}
