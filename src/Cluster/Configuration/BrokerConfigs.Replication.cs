namespace Platform.Cluster.Configuration;

/// <content>Replication between brokers.</content>
public static partial class BrokerConfigs
{
    /// <summary>Lag that leads out of the ISR.</summary>
    public static readonly ConfigKey<long> ReplicaLagTimeMaxMs = Group.Long("replica.lag.time.max.ms", 30 * Time.Second,
        min: 1,
        importance: Importance.High,
        doc: "A follower is removed from the ISR if it has not reached the leader's log end offset for this long.");

    /// <summary>Bytes per partition of a fetch.</summary>
    public static readonly ConfigKey<int> ReplicaFetchMaxBytes = Group.Int("replica.fetch.max.bytes", Size.MiB, min: 0,
        doc: "Bytes that a follower requests per partition. A larger first batch is still returned.");

    /// <summary>Bytes of a fetch.</summary>
    public static readonly ConfigKey<int> ReplicaFetchResponseMaxBytes = Group.Int("replica.fetch.response.max.bytes",
        10 * Size.MiB, min: 0, doc: "Bytes that a follower requests in one fetch.");

    /// <summary>Wait of a fetch.</summary>
    public static readonly ConfigKey<int> ReplicaFetchWaitMaxMs = Group.Int("replica.fetch.wait.max.ms", 500, min: 0,
        importance: Importance.High, doc: "How long a leader may wait for data before it responds to a follower.");

    /// <summary>The longest wait of a small response to a follower.</summary>
    public static readonly ConfigKey<int> ReplicaFetchLingerMs = Group.Int(
        "platform.replica.fetch.linger.ms", 2, min: 0, max: 100,
        doc: "While the CPUs are at least half busy, a leader sends a stream of small appends to each follower only "
            + "once in this time. That saves CPU time and adds latency. 0 disables it. Linux only.");

    /// <summary>Bytes that a fetch waits for.</summary>
    public static readonly ConfigKey<int> ReplicaFetchMinBytes = Group.Int("replica.fetch.min.bytes", 1, min: 0,
        importance: Importance.High, doc: "Bytes that a leader waits for before it responds to a follower.");

    /// <summary>Pause after an error.</summary>
    public static readonly ConfigKey<int> ReplicaFetchBackoffMs = Group.Int("replica.fetch.backoff.ms", 1000, min: 0,
        doc: "How long a follower backs off after an error in a partition.");

    /// <summary>Timeout of sockets.</summary>
    public static readonly ConfigKey<int> ReplicaSocketTimeoutMs = Group.Int("replica.socket.timeout.ms",
        (int)(30 * Time.Second), min: 1, importance: Importance.High,
        doc: "Timeout for a follower's fetch requests. It must be greater than replica.fetch.wait.max.ms.");

    /// <summary>Receive buffer of followers.</summary>
    public static readonly ConfigKey<int> ReplicaSocketReceiveBufferBytes = Group.Int(
        "replica.socket.receive.buffer.bytes",
        64 * Size.KiB, min: -1, importance: Importance.High,
        doc: "Receive buffer of a follower's socket; -1 leaves it to the system.", noEffect: NotBuilt);

    /// <summary>Interval of the high watermark checkpoint.</summary>
    public static readonly ConfigKey<long> ReplicaHighWatermarkCheckpointIntervalMs = Group.Long(
        "replica.high.watermark.checkpoint.interval.ms", 5 * Time.Second, min: 1, importance: Importance.High,
        doc: "Time between two checkpoints of high watermarks.");

    internal const string RackAwareReplicaSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /// <summary>Choice of the replica to read.</summary>
    public static readonly ConfigKey<string?> ReplicaSelectorClass = Group.OptionalString("replica.selector.class",
        RackAwareReplicaSelector + " lets consumers read from a replica in their rack "
        + "(client.rack, KIP-392); when not set they read from the leader.", oneOf: [RackAwareReplicaSelector]);

    /// <summary>Throttle of leaders.</summary>
    public static readonly ConfigKey<long> LeaderReplicationThrottledRate = Group.Long(
        "leader.replication.throttled.rate", long.MaxValue, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Bytes per second that a broker sends to the out-of-sync replicas in leader.replication.throttled.replicas (KIP-73).");

    /// <summary>Throttle of followers.</summary>
    public static readonly ConfigKey<long> FollowerReplicationThrottledRate = Group.Long(
        "follower.replication.throttled.rate", long.MaxValue, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Bytes per second that a broker fetches for the out-of-sync replicas in follower.replication.throttled.replicas (KIP-73).");

    /// <summary>Throttle of moves between log directories.</summary>
    public static readonly ConfigKey<long> ReplicaAlterLogDirsIoMaxBytesPerSecond = Group.Long(
        "replica.alter.log.dirs.io.max.bytes.per.second", long.MaxValue, min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Limit for moving replicas between a broker's log directories, in bytes per second.");

    /// <summary>Windows of that throttle.</summary>
    public static readonly ConfigKey<int> AlterLogDirsReplicationQuotaWindowNum = Group.Int(
        "alter.log.dirs.replication.quota.window.num", 11, min: 1, importance: Importance.Low,
        doc: "Number of windows over which replica.alter.log.dirs.io.max.bytes.per.second is averaged. More windows allow larger bursts.");

    /// <summary>Length of a window of that throttle.</summary>
    public static readonly ConfigKey<int> AlterLogDirsReplicationQuotaWindowSizeSeconds = Group.Int(
        "alter.log.dirs.replication.quota.window.size.seconds", 1, min: 1, importance: Importance.Low,
        doc: "Length of each window of alter.log.dirs.replication.quota.window.num.");

    /// <summary>Moves between log directories at the same time.</summary>
    public static readonly ConfigKey<int?> NumReplicaAlterLogDirsThreads = Group.OptionalInt(
        "num.replica.alter.log.dirs.threads", min: 1,
        doc: "Number of replicas that a broker moves between its log directories concurrently. Defaults to the number of log directories.");

    /// <summary>Directories that are full enough.</summary>
    public static readonly ConfigKey<IReadOnlyList<string>> CordonedLogDirs = Group.List("cordoned.log.dirs", "",
        update: ConfigUpdateMode.PerBroker,
        doc: "Entries of log.dirs that receive no new replicas, or * for all (KIP-1066). The controller places no partitions on a broker "
        + "whose directories are all cordoned. platform brokers drain sets this config.");

    /// <summary>Fetchers per leader.</summary>
    public static readonly ConfigKey<int> NumReplicaFetchers = Group.Int("num.replica.fetchers", 1, min: 1,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        doc: "Number of fetcher connections from a follower to each leader. If it is not set, a broker uses one for "
            + "every four CPU cores, up to four.");
}
