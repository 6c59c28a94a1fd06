using static Platform.Cluster.Configuration.BrokerConfigs;

namespace Platform.Cluster.Configuration;

/// <summary>Every setting of a topic, declared once: read typed, validated, documented and
/// described from here.</summary>
public static class TopicConfigs
{
    private static readonly ConfigGroup Group = new(ConfigScope.Topic);

    /// <summary>Delete or compact.</summary>
    public static readonly ConfigKey<IReadOnlyList<string>> CleanupPolicy = Group.List("cleanup.policy", "delete",
        oneOf: CleanupPolicies, inherits: LogCleanupPolicy,
        doc: "delete removes old segments by age and size. compact keeps the latest record for each key. Both can be combined.");

    /// <summary>Codec of stored batches.</summary>
    public static readonly ConfigKey<string> CompressionType = Group.String("compression.type", "producer",
        oneOf: CompressionTypes, inherits: BrokerConfigs.CompressionType,
        doc: "Codec for stored batches. producer keeps the producer's codec.");

    /// <summary>Level of gzip.</summary>
    public static readonly ConfigKey<int> CompressionGzipLevel = Group.IntOr("compression.gzip.level", -1, 1, 9, -1,
        "Level when compression.type is gzip; -1 is gzip's own default.", inherits: BrokerConfigs.CompressionGzipLevel);

    /// <summary>Level of lz4.</summary>
    public static readonly ConfigKey<int> CompressionLz4Level = Group.Int("compression.lz4.level", 9, min: 1, max: 17,
        inherits: BrokerConfigs.CompressionLz4Level, doc: "Level when compression.type is lz4.");

    /// <summary>Level of zstd.</summary>
    public static readonly ConfigKey<int> CompressionZstdLevel = Group.Int("compression.zstd.level", 3, min: -131072,
        max: 22,
        inherits: BrokerConfigs.CompressionZstdLevel, doc: "Level when compression.type is zstd.");

    /// <summary>How long tombstones stay.</summary>
    public static readonly ConfigKey<long> DeleteRetentionMs = Group.Long("delete.retention.ms", Time.Day, min: 0,
        inherits: LogCleanerDeleteRetentionMs,
        doc: "How long a compacted topic keeps tombstones. A consumer must read the whole topic within this time to see every deletion.");

    /// <summary>Delay before files are removed.</summary>
    public static readonly ConfigKey<long> FileDeleteDelayMs = Group.Long("file.delete.delay.ms", Time.Minute, min: 0,
        inherits: LogSegmentDeleteDelayMs, doc: "How long files of a deleted segment stay on disk.");

    /// <summary>Records until a flush.</summary>
    public static readonly ConfigKey<long> FlushMessages = Group.Long("flush.messages", long.MaxValue, min: 1,
        inherits: LogFlushIntervalMessages,
        doc: "Number of records after which the log is flushed to disk. Replicated topics rarely need it.");

    /// <summary>Time until a flush.</summary>
    public static readonly ConfigKey<long> FlushMs = Group.Long("flush.ms", long.MaxValue, min: 0,
        inherits: LogFlushIntervalMs, doc: "Time after which a log is flushed to disk.");

    /// <summary>Disks before answers.</summary>
    public static readonly ConfigKey<bool> FlushOnAck = Group.Boolean("platform.flush.on.ack", false,
        doc: "Flush records to disk on every in-sync replica before they are acknowledged with acks=all or visible to consumers. They then "
        + "survive a power failure of all replicas. Concurrent appends share one flush. Kafka has no such config.");

    /// <summary>Followers that a throttle slows down.</summary>
    public static readonly ConfigKey<IReadOnlyList<string>> FollowerReplicationThrottledReplicas = Group.Custom(
        "follower.replication.throttled.replicas",
        ConfigValueTypes.Replicas("follower.replication.throttled.replicas"), [],
        doc: "Replicas to throttle on the follower side, as a comma-separated list of partition:broker, or * for all.");

    /// <summary>Density of the offset index.</summary>
    public static readonly ConfigKey<int> IndexIntervalBytes = Group.Int("index.interval.bytes", 4 * Size.KiB, min: 0,
        inherits: LogIndexIntervalBytes, doc: "Bytes of log per entry of the offset index.");

    /// <summary>Leaders that a throttle slows down.</summary>
    public static readonly ConfigKey<IReadOnlyList<string>> LeaderReplicationThrottledReplicas = Group.Custom(
        "leader.replication.throttled.replicas",
        ConfigValueTypes.Replicas("leader.replication.throttled.replicas"), [],
        doc: "Replicas to throttle on the leader side, as a comma-separated list of partition:broker, or * for all.");

    /// <summary>Local retention in bytes.</summary>
    public static readonly ConfigKey<long> LocalRetentionBytes = Group.Long("local.retention.bytes", -2, min: -2,
        inherits: LogLocalRetentionBytes,
        doc: "Size limit for the local log of a tiered partition. -2 uses retention.bytes.");

    /// <summary>Local retention in time.</summary>
    public static readonly ConfigKey<long> LocalRetentionMs = Group.Long("local.retention.ms", -2, min: -2,
        inherits: LogLocalRetentionMs,
        doc: "Time limit for the local log of a tiered partition. -2 uses retention.ms.");

    /// <summary>Greatest age without compaction.</summary>
    public static readonly ConfigKey<long> MaxCompactionLagMs = Group.Long("max.compaction.lag.ms", long.MaxValue,
        min: 1,
        inherits: LogCleanerMaxCompactionLagMs, doc: "A record older than this is compacted regardless of the dirty ratio.");

    /// <summary>Largest record once decompressed.</summary>
    public static readonly ConfigKey<int> MaxDecompressedMessageBytes = Group.Int("max.decompressed.message.bytes",
        LargestArray, min: 1, max: LargestArray,
        inherits: DefaultMaxDecompressedMessageBytes,
        doc: "Largest record that a compressed batch from a producer may contain, measured after decompression.");

    /// <summary>Largest batch.</summary>
    public static readonly ConfigKey<int> MaxMessageBytes = Group.Int("max.message.bytes", 1048588, min: 0,
        inherits: MessageMaxBytes, doc: "Maximum size of a record batch, after the producer's compression.");

    /// <summary>Whose clock counts.</summary>
    public static readonly ConfigKey<string> MessageTimestampType = Group.String("message.timestamp.type", "CreateTime",
        oneOf: TimestampTypes, inherits: LogMessageTimestampType,
        doc: "CreateTime keeps the producer's timestamps, LogAppendTime replaces them with the broker's.");

    /// <summary>Oldest timestamp.</summary>
    public static readonly ConfigKey<long> MessageTimestampBeforeMaxMs = Group.Long("message.timestamp.before.max.ms",
        long.MaxValue, min: 0, inherits: LogMessageTimestampBeforeMaxMs,
        doc: "How far a record's timestamp may be behind the broker's clock.");

    /// <summary>Newest timestamp.</summary>
    public static readonly ConfigKey<long> MessageTimestampAfterMaxMs = Group.Long("message.timestamp.after.max.ms",
        Time.Hour,
        min: 0, inherits: LogMessageTimestampAfterMaxMs,
        doc: "How far a record's timestamp may be ahead of the broker's clock.");

    /// <summary>Dirtiness that triggers compaction.</summary>
    public static readonly ConfigKey<double> MinCleanableDirtyRatio = Group.Double("min.cleanable.dirty.ratio", 0.5,
        min: 0,
        max: 1, inherits: LogCleanerMinCleanableRatio,
        doc: "Fraction of a log that must be uncompacted before the log cleaner compacts it.");

    /// <summary>Least age for compaction.</summary>
    public static readonly ConfigKey<long> MinCompactionLagMs = Group.Long("min.compaction.lag.ms", 0, min: 0,
        inherits: LogCleanerMinCompactionLagMs, doc: "Minimum age of a record before it can be compacted.");

    /// <summary>Replicas that must hold a record.</summary>
    public static readonly ConfigKey<int> MinInSyncReplicas = Group.Int("min.insync.replicas", 1, min: 1,
        inherits: BrokerConfigs.MinInSyncReplicas,
        doc: "Minimum ISR size, including the leader, for a write with acks=all to succeed.");

    /// <summary>Preallocation.</summary>
    public static readonly ConfigKey<bool> Preallocate = Group.Boolean("preallocate", false, inherits: LogPreallocate,
        doc: "Reserve the disk space for a whole segment in advance.");

    /// <summary>Size from which on segments are deleted.</summary>
    public static readonly ConfigKey<long> RetentionBytes = Group.Long("retention.bytes", -1,
        inherits: LogRetentionBytes,
        doc: "Size of a partition above which its oldest segments are deleted. -1 means no limit.");

    /// <summary>Time until a segment is deleted.</summary>
    public static readonly ConfigKey<long> RetentionMs = Group.Long("retention.ms", 7 * Time.Day, min: -1,
        inherits: LogRetentionMs,
        doc: "Age at which the delete policy removes a segment. -1 means no limit.");

    /// <summary>Tiered storage.</summary>
    public static readonly ConfigKey<bool> RemoteStorageEnable = Group.Boolean("remote.storage.enable", false,
        "Upload closed segments to remote storage (KIP-405).");

    /// <summary>Stop copying.</summary>
    public static readonly ConfigKey<bool> RemoteLogCopyDisable = Group.Boolean("remote.log.copy.disable", false,
        "Stop uploading segments. Existing remote segments stay readable (KIP-950).");

    /// <summary>Delete remote data.</summary>
    public static readonly ConfigKey<bool> RemoteLogDeleteOnDisable = Group.Boolean("remote.log.delete.on.disable",
        false,
        "Delete remote segments when remote storage is turned off for the topic (KIP-950).");

    /// <summary>Delay of copying in time.</summary>
    public static readonly ConfigKey<long> RemoteCopyLagMs = Group.Long("remote.copy.lag.ms", 0, min: -1,
        inherits: LogRemoteCopyLagMs,
        doc: "Age at which a closed segment is uploaded, unless remote.copy.lag.bytes is reached first. 0 uploads immediately, and -1 uses "
        + "local.retention.ms.");

    /// <summary>Delay of copying in bytes.</summary>
    public static readonly ConfigKey<long> RemoteCopyLagBytes = Group.Long("remote.copy.lag.bytes", -1,
        min: -1, inherits: LogRemoteCopyLagBytes,
        doc: "Bytes that must follow a closed segment before it is uploaded, unless remote.copy.lag.ms is reached first. 0 uploads "
        + "immediately, and -1 uses local.retention.bytes.");

    /// <summary>Size of a segment.</summary>
    public static readonly ConfigKey<int> SegmentBytes = Group.Int("segment.bytes", Size.GiB, min: 14,
        inherits: LogSegmentBytes, doc: "Size of a segment; retention and compaction work on whole closed segments.");

    /// <summary>Largest index.</summary>
    public static readonly ConfigKey<int> SegmentIndexBytes = Group.Int("segment.index.bytes", 10 * Size.MiB, min: 4,
        inherits: LogIndexSizeMaxBytes, doc: "Maximum size of a segment's offset index. The segment is rolled when the index is full.");

    /// <summary>Spread of rolling.</summary>
    public static readonly ConfigKey<long> SegmentJitterMs = Group.Long("segment.jitter.ms", 0, min: 0,
        inherits: LogRollJitterMs,
        doc: "Maximum random time to subtract from segment.ms, so that partitions do not all roll at once.");

    /// <summary>Time until a segment is rolled.</summary>
    public static readonly ConfigKey<long> SegmentMs = Group.Long("segment.ms", 7 * Time.Day, min: 1,
        inherits: LogRollMs,
        doc: "Age at which a segment is rolled even if it is not full.");

    /// <summary>Unclean elections.</summary>
    public static readonly ConfigKey<bool> UncleanLeaderElectionEnable = Group.Boolean("unclean.leader.election.enable",
        false,
        inherits: BrokerConfigs.UncleanLeaderElectionEnable,
        doc: "Allow an out-of-sync replica to become leader when no in-sync replica is available. This can lose records.");

    /// <summary>Dead letter queues of share groups.</summary>
    public static readonly ConfigKey<bool> ErrorsDeadLetterQueueGroupEnable = Group.Boolean(
        "errors.deadletterqueue.group.enable", false,
        "Allow share groups to use this topic as a dead-letter queue (KIP-1191).");

    /// <summary>Confluent's name for subjects after the topic.</summary>
    public const string TopicNameStrategy = "io.confluent.kafka.serializers.subject.TopicNameStrategy";

    /// <summary>Confluent's name for subjects after the type of the record.</summary>
    public const string RecordNameStrategy = "io.confluent.kafka.serializers.subject.RecordNameStrategy";

    /// <summary>Confluent's name for subjects after both.</summary>
    public const string TopicRecordNameStrategy = "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy";

    private static readonly string[] SubjectNameStrategies =
        [TopicNameStrategy, RecordNameStrategy, TopicRecordNameStrategy];

    /// <summary>Schema ids of keys.</summary>
    public static readonly ConfigKey<bool> KeySchemaValidation = Group.Boolean(
        "confluent.key.schema.validation", false,
        "Reject records whose key lacks the id of a schema that is registered under its subject.");

    /// <summary>Schema ids of values.</summary>
    public static readonly ConfigKey<bool> ValueSchemaValidation = Group.Boolean(
        "confluent.value.schema.validation", false,
        "Reject records whose value lacks the id of a schema that is registered under its subject.");

    /// <summary>Subjects of keys.</summary>
    public static readonly ConfigKey<string> KeySubjectNameStrategy = Group.String(
        "confluent.key.subject.name.strategy", TopicNameStrategy, oneOf: SubjectNameStrategies, doc: SubjectDoc);

    /// <summary>Subjects of values.</summary>
    public static readonly ConfigKey<string> ValueSubjectNameStrategy = Group.String(
        "confluent.value.subject.name.strategy", TopicNameStrategy, oneOf: SubjectNameStrategies, doc: SubjectDoc);

    private const string SubjectDoc =
        "Determines the subject for schema validation. The broker does not parse schemas, so RecordNameStrategy accepts any subject, and"
        + " TopicRecordNameStrategy any subject that starts with the topic name and a dash.";

    /// <summary>Largest documentation, in characters.</summary>
    public const int MaxDocumentationLength = 10_000;

    /// <summary>What a topic is for, in words.</summary>
    public static readonly ConfigKey<string> Documentation = Group.Custom("platform.topic.documentation",
        ConfigValueTypes.Text<string>($"at most {MaxDocumentationLength} characters", text => text.Length <= MaxDocumentationLength,
            text => $"has {text.Length} characters"), "",
        "Free text about the topic, such as its purpose and owner. The dashboard shows it on the topic's page.");

    /// <summary>Marks a topic whose restore has not finished (ADR 33).</summary>
    public static readonly ConfigKey<string> RestoreId = Group.String("platform.restore.id", "",
        doc: "Set by `platform backup restore` until it has finished. Meanwhile, the topic rejects producers, and retention and compaction pause.");

    /// <summary>Marks a mirror topic. This and the following configs are the state of its link (ADR 43).</summary>
    public static readonly ConfigKey<string> MirrorLink = Group.String("platform.mirror.link", "",
        doc: "The cluster link that writes this mirror topic. Until it has stopped, the topic rejects producers. "
        + "`platform links` and the link maintain all `platform.mirror.*` configs.");

    /// <summary>Makes a mirror topic writable.</summary>
    public static readonly ConfigKey<string> MirrorStopped = Group.String("platform.mirror.stopped", "",
        doc: "`promoted` or `failover` once the mirror topic accepts producers, and rejects its link.");

    /// <summary>Identifies the source of a mirror topic.</summary>
    public static readonly ConfigKey<string> MirrorSource = Group.String("platform.mirror.source", "",
        doc: "The id of the source topic, or that of its cluster if it has no topic ids.");

    /// <summary>What the operator has asked of a mirror topic's link.</summary>
    public static readonly ConfigKey<string> MirrorRequest = Group.String("platform.mirror.request", "",
        doc: "`pause`, `promote` or `promote-inexact` while the link is asked to do so.");

    /// <summary>Why a mirror topic has failed.</summary>
    public static readonly ConfigKey<string> MirrorError = Group.String("platform.mirror.error", "",
        doc: "The reason why the link no longer copies the topic.");

    /// <summary>When a topic became a mirror topic.</summary>
    public static readonly ConfigKey<string> MirrorCreatedMs = Group.String("platform.mirror.created.ms", "",
        doc: "The time at which the topic became a mirror topic.");

    /// <summary>The source's records that are older than a mirror topic.</summary>
    public static readonly ConfigKey<string> MirrorInitialOffsets = Group.String("platform.mirror.initial.offsets", "",
        doc: "The source's log end offsets at that time. Earlier records may expire before they are copied.");

    /// <summary>Where the writer of a mirror topic last changed.</summary>
    public static readonly ConfigKey<string> MirrorSwitchOffsets = Group.String("platform.mirror.switch.offsets", "",
        doc: "The topic's log end offsets when its link stopped, or when a reversed link took it over.");

    /// <summary>When a mirror topic and its source last had the same writer.</summary>
    public static readonly ConfigKey<string> MirrorSwitchMs = Group.String("platform.mirror.switch.ms", "",
        doc: "The time at which the topic's link stopped, or the link that it reverses.");

    /// <summary>All keys, in the order of declaration.</summary>
    public static IReadOnlyList<ConfigKey> All => Group.Keys;

    /// <summary>The key of that name, or null.</summary>
    public static ConfigKey? Find(string name) => Group.Find(name);
}
