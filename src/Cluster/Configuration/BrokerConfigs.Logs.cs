namespace Platform.Cluster.Configuration;

/// <content>Logs: segments, retention, flushing. Most are defaults of a topic setting.</content>
public static partial class BrokerConfigs
{
    internal static readonly string[] CleanupPolicies = ["compact", "delete"];
    internal static readonly string[] TimestampTypes = ["CreateTime", "LogAppendTime"];

    /// <summary>The value of platform.log.dir.when.full that takes a full directory offline.</summary>
    public const string OfflineWhenFull = "offline";

    private static readonly string[] WhenFull = ["refuse", OfflineWhenFull];

    /// <summary>Size of a segment.</summary>
    public static readonly ConfigKey<int> LogSegmentBytes = Group.Int("log.segment.bytes", Size.GiB, min: Size.MiB,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config segment.bytes.");

    /// <summary>Hours until a segment is rolled.</summary>
    public static readonly ConfigKey<int> LogRollHours = Group.Int("log.roll.hours", 168, min: 1,
        importance: Importance.High,
        doc: "As log.roll.ms, in hours.");

    /// <summary>Time until a segment is rolled.</summary>
    public static readonly ConfigKey<long?> LogRollMs = Group.OptionalLong("log.roll.ms", min: 1,
        importance: Importance.High,
        update: ConfigUpdateMode.ClusterWide, synonyms: [new ConfigSynonym(LogRollHours, Time.Hour)],
        doc: "Default of the topic config segment.ms; log.roll.hours when not set.");

    /// <summary>Spread of rolling in hours.</summary>
    public static readonly ConfigKey<int> LogRollJitterHours = Group.Int("log.roll.jitter.hours", 0, min: 0,
        importance: Importance.High, doc: "As log.roll.jitter.ms, in hours.");

    /// <summary>Spread of rolling.</summary>
    public static readonly ConfigKey<long?> LogRollJitterMs = Group.OptionalLong("log.roll.jitter.ms", min: 0,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        synonyms: [new ConfigSynonym(LogRollJitterHours, Time.Hour)],
        doc: "Default of the topic config segment.jitter.ms; log.roll.jitter.hours when not set.");

    /// <summary>Hours until a segment is deleted.</summary>
    public static readonly ConfigKey<int> LogRetentionHours = Group.Custom("log.retention.hours",
        ConfigValueTypes.TimeOrNever<int>(ConfigType.Int, "log.retention.hours"), 168,
        importance: Importance.High, doc: "As log.retention.ms, in hours.");

    /// <summary>Minutes until a segment is deleted.</summary>
    public static readonly ConfigKey<int?> LogRetentionMinutes = Group.Custom("log.retention.minutes",
        ConfigValueTypes.OptionalTimeOrNever<int>(ConfigType.Int, "log.retention.minutes"), null,
        importance: Importance.High, synonyms: [new ConfigSynonym(LogRetentionHours, 60)],
        doc: "As log.retention.ms, in minutes; log.retention.hours when not set.");

    /// <summary>Time until a segment is deleted.</summary>
    public static readonly ConfigKey<long?> LogRetentionMs = Group.Custom("log.retention.ms",
        ConfigValueTypes.OptionalTimeOrNever<long>(ConfigType.Long, "log.retention.ms"), null,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        synonyms: [new ConfigSynonym(LogRetentionMinutes, Time.Minute),
        new ConfigSynonym(LogRetentionHours, Time.Hour)],
        doc: "Default of the topic config retention.ms; log.retention.minutes when not set.");

    /// <summary>Size from which on segments are deleted.</summary>
    public static readonly ConfigKey<long> LogRetentionBytes = Group.Long("log.retention.bytes", -1,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config retention.bytes; it counts per partition.");

    /// <summary>Largest array of a Java machine, and so Kafka's limit where there is none.</summary>
    internal const int LargestArray = int.MaxValue - 8;

    /// <summary>Largest record once decompressed.</summary>
    public static readonly ConfigKey<int> DefaultMaxDecompressedMessageBytes = Group.Int("max.decompressed.message.bytes",
        LargestArray, min: 1, max: LargestArray, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config max.decompressed.message.bytes.");

    /// <summary>Interval of retention.</summary>
    public static readonly ConfigKey<long> LogRetentionCheckIntervalMs = Group.Long("log.retention.check.interval.ms",
        5 * Time.Minute, min: 1, doc: "Interval for checking whether retention can delete segments.");

    /// <summary>Room for what must go on.</summary>
    public static readonly ConfigKey<long> LogDirReserveBytes = Group.Long("platform.log.dir.reserve.bytes",
        16 * Size.MiB, min: 0,
        doc: "Disk space per log directory that producers cannot use, so that metadata, commits, transactions, replication, "
        + "checkpoints and compaction continue on a full disk. It is capped at 5 % of the disk, and 0 disables it. Kafka has no such config.");

    /// <summary>What a full disk means.</summary>
    public static readonly ConfigKey<string> LogDirWhenFull = Group.String("platform.log.dir.when.full", WhenFull[0],
        oneOf: WhenFull,
        doc: "Behavior of a log directory on a full disk. With refuse, appends fail with KAFKA_STORAGE_ERROR until space is available, and "
        + "in-sync replicas with free space become the leaders. "
        + "With offline, the directory is offline until a restart, as in Kafka. Kafka has no such config.");

    /// <summary>When a log directory counts as stalled.</summary>
    public static readonly ConfigKey<int> LogDirStallTimeoutMs = Group.Int("platform.log.dir.stall.timeout.ms", 10_000, min: 0,
        doc: "If a disk call takes this long, healthy in-sync replicas take over the partitions of its log directory until the disk "
        + "has recovered. 0 disables this. Kafka has no such config.");

    /// <summary>Steady writing.</summary>
    public static readonly ConfigKey<int> LogWritebackBytes = Group.Int("platform.log.writeback.bytes", Size.MiB, min: 0,
        doc: "Start an asynchronous writeback after this many bytes are appended to a segment. This avoids large bursts that stall appends. 0"
        + " leaves writeback to the kernel. Kafka has no such config.");

    /// <summary>Rate of scrubbing.</summary>
    public static readonly ConfigKey<long> ScrubMaxBytesPerSecond = Group.Long("platform.scrub.max.bytes.per.second",
        Size.MiB, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Rate at which closed segments are read to verify their checksums, which finds disk corruption early. 0 disables scrubbing. "
        + "If it is not set, a large broker reads fast enough to finish in 7 days, or in a longer scrub interval. "
        + "Kafka has no such config.");

    /// <summary>Rounds of scrubbing.</summary>
    public static readonly ConfigKey<long> ScrubIntervalMs = Group.Long("platform.scrub.interval.ms", 7 * Time.Day,
        min: Time.Minute, update: ConfigUpdateMode.ClusterWide,
        doc: "Interval between the starts of two scrubs of all closed segments. Kafka has no such config.");

    /// <summary>Delete or compact.</summary>
    public static readonly ConfigKey<IReadOnlyList<string>> LogCleanupPolicy = Group.List("log.cleanup.policy",
        "delete",
        oneOf: CleanupPolicies, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config cleanup.policy.");

    /// <summary>Delay before files are removed.</summary>
    public static readonly ConfigKey<long> LogSegmentDeleteDelayMs = Group.Long("log.segment.delete.delay.ms",
        Time.Minute,
        min: 0, importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config file.delete.delay.ms.");

    /// <summary>Density of the offset index.</summary>
    public static readonly ConfigKey<int> LogIndexIntervalBytes = Group.Int("log.index.interval.bytes", 4 * Size.KiB,
        min: 0,
        update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config index.interval.bytes.");

    /// <summary>Largest index.</summary>
    public static readonly ConfigKey<int> LogIndexSizeMaxBytes = Group.Int("log.index.size.max.bytes", 10 * Size.MiB,
        min: 4,
        update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config segment.index.bytes.");

    /// <summary>Records until a flush.</summary>
    public static readonly ConfigKey<long> LogFlushIntervalMessages = Group.Long("log.flush.interval.messages",
        long.MaxValue,
        min: 1, importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config flush.messages.");

    /// <summary>Interval of the flusher.</summary>
    public static readonly ConfigKey<long> LogFlushSchedulerIntervalMs = Group.Long("log.flush.scheduler.interval.ms",
        long.MaxValue, min: 1, importance: Importance.High,
        doc: "Interval for checking whether flush.ms requires a flush.");

    /// <summary>Time until a flush.</summary>
    public static readonly ConfigKey<long?> LogFlushIntervalMs = Group.OptionalLong("log.flush.interval.ms", min: 0,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        synonyms: [new ConfigSynonym(LogFlushSchedulerIntervalMs)],
        doc: "Default of the topic config flush.ms; log.flush.scheduler.interval.ms when not set.");

    /// <summary>Interval of the recovery point checkpoint.</summary>
    public static readonly ConfigKey<int> LogFlushOffsetCheckpointIntervalMs = Group.Int(
        "log.flush.offset.checkpoint.interval.ms", (int)Time.Minute, min: 0, importance: Importance.High,
        doc: "Interval for checkpointing recovery points.");

    /// <summary>Interval of the log start checkpoint.</summary>
    public static readonly ConfigKey<int> LogFlushStartOffsetCheckpointIntervalMs = Group.Int(
        "log.flush.start.offset.checkpoint.interval.ms", (int)Time.Minute, min: 0, importance: Importance.High,
        doc: "Interval for checkpointing log start offsets.");

    /// <summary>Preallocation.</summary>
    public static readonly ConfigKey<bool> LogPreallocate = Group.Boolean("log.preallocate", false,
        "Default of the topic config preallocate.", update: ConfigUpdateMode.ClusterWide);

    /// <summary>Whose clock counts.</summary>
    public static readonly ConfigKey<string> LogMessageTimestampType = Group.String("log.message.timestamp.type",
        "CreateTime",
        oneOf: TimestampTypes, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config message.timestamp.type.");

    /// <summary>Oldest timestamp.</summary>
    public static readonly ConfigKey<long> LogMessageTimestampBeforeMaxMs = Group.Long(
        "log.message.timestamp.before.max.ms",
        long.MaxValue, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config message.timestamp.before.max.ms.");

    /// <summary>Newest timestamp.</summary>
    public static readonly ConfigKey<long> LogMessageTimestampAfterMaxMs = Group.Long(
        "log.message.timestamp.after.max.ms",
        Time.Hour, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Default of the topic config message.timestamp.after.max.ms.");

    /// <summary>Local retention in bytes.</summary>
    public static readonly ConfigKey<long> LogLocalRetentionBytes = Group.Long("log.local.retention.bytes", -2, min: -2,
        update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config local.retention.bytes.");

    /// <summary>Local retention in time.</summary>
    public static readonly ConfigKey<long> LogLocalRetentionMs = Group.Long("log.local.retention.ms", -2, min: -2,
        update: ConfigUpdateMode.ClusterWide, doc: "Default of the topic config local.retention.ms.");
}
