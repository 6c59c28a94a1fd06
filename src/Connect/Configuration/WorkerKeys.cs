namespace Platform.Connect.Configuration;

/// <summary>The configs of every worker, apart from those of its REST API.</summary>
internal static class WorkerKeys
{
    public const string AllOverrides = "All";
    public const string NoOverrides = "None";
    public const string PrincipalOverrides = "Principal";
    public const string AllowlistOverrides = "Allowlist";

    private const string PolicyPackage = "org.apache.kafka.connect.connector.policy.";
    private const string PolicySuffix = "ConnectorClientConfigOverridePolicy";

    private static readonly string[] Policies = [AllOverrides, NoOverrides, PrincipalOverrides, AllowlistOverrides];

    public static readonly ConfigKey<string> BootstrapServers = ConfigKey.String("bootstrap.servers", "The brokers of the Kafka cluster, as host:port.");

    public static readonly ConfigKey<string> KeyConverter =
        ConfigKey.String("key.converter", "The default converter for keys. Its configs follow this prefix.");

    public static readonly ConfigKey<string> ValueConverter = ConfigKey.String("value.converter",
        "The default converter for values. Its configs follow this prefix.");

    public static readonly ConfigKey<string> HeaderConverter = ConfigKey.String("header.converter", "The default converter for headers.",
        "org.apache.kafka.connect.storage.SimpleHeaderConverter");

    public static readonly ConfigKey<string?> Registry = ConfigKey.OptionalString("schema.registry.url",
        "The schema registry of this cluster, for cluster links. They also use the worker's schema.registry.ssl.*, "
        + "basic.auth.* and bearer.auth.* for it.");

    public static readonly ConfigKey<IReadOnlyList<string>> PluginPath =
        ConfigKey.List("plugin.path", "Directories with .NET plugins, one in each subdirectory.");

    public static readonly ConfigKey<IReadOnlyList<string>> AllowedPaths = ConfigKey.List(FileAccessPolicy.ConfigName,
        "Directories whose files connectors may read and write. Relative paths in connector configs start at the first one.");

    public static readonly ConfigKey<int> FlushIntervalMs = ConfigKey.Int32("offset.flush.interval.ms", "How often tasks commit offsets.", 60_000, min: 0);

    public static readonly ConfigKey<int> FlushTimeoutMs = ConfigKey.Int32("offset.flush.timeout.ms",
        "How long a source task waits for its offsets to be stored. After that it continues, and stores them with the next commit.", 5_000, min: 1);

    public static readonly ConfigKey<int> ShutdownTimeoutMs = ConfigKey.Int32("task.shutdown.graceful.timeout.ms",
        "How long stopping tasks may take to flush and commit. Unless it is set, an HTTP sink also gets 30 seconds "
        + "for a request in flight.", 5_000, min: 0);

    public static readonly ConfigKey<string> OverridePolicy = ConfigKey.String("connector.client.config.override.policy",
        "Which client properties connectors may override: All, None, Principal or Allowlist.", AllOverrides).Select(ParsePolicy);

    public static readonly ConfigKey<IReadOnlyList<string>> OverrideAllowlist = ConfigKey.List("connector.client.config.override.allowlist",
        "The client properties that the Allowlist policy permits.");

    public static readonly ConfigKey<bool> TrackTopics = ConfigKey.Boolean("topic.tracking.enable", "Whether the topics of each connector are recorded.", true);

    public static readonly ConfigKey<bool> AllowTopicReset = ConfigKey.Boolean("topic.tracking.allow.reset", "Whether that list can be reset.", true);

    public static readonly ConfigKey<bool> CreateTopics = ConfigKey.Boolean("topic.creation.enable",
        "Whether source connectors create topics according to their topic.creation.* configs.", true);

    public static readonly ConfigKey<string?> OffsetFile = ConfigKey.OptionalString("offset.storage.file.filename",
        "The file with the source offsets of a standalone worker. A worker without group.id is standalone.");

    private static string ParsePolicy(string text)
    {
        var name = text.Replace(PolicyPackage, "", StringComparison.Ordinal).Replace(PolicySuffix, "", StringComparison.Ordinal);
        return Array.Find(Policies, policy => policy.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new FormatException($"String must be one of: {string.Join(", ", Policies)}");
    }
}

/// <summary>The configs of a distributed worker.</summary>
internal static class DistributedKeys
{
    public static readonly ConfigKey<string> GroupId = ConfigKey.String("group.id", "The name of the Connect cluster. All its workers share it.");

    public static readonly ConfigKey<string> ConfigTopic = ConfigKey.String("config.storage.topic", "The topic for connector and task configs.");
    public static readonly ConfigKey<int> ConfigReplicationFactor = ReplicationFactor("config");
    public static readonly ConfigKey<string> OffsetTopic = ConfigKey.String("offset.storage.topic", "The topic for the offsets of source connectors.");
    public static readonly ConfigKey<int> OffsetReplicationFactor = ReplicationFactor("offset");
    public static readonly ConfigKey<int> OffsetPartitions = Partitions("offset", 25);
    public static readonly ConfigKey<string> StatusTopic = ConfigKey.String("status.storage.topic", "The topic for the status of connectors and tasks.");
    public static readonly ConfigKey<int> StatusReplicationFactor = ReplicationFactor("status");
    public static readonly ConfigKey<int> StatusPartitions = Partitions("status", 5);

    public static readonly ConfigKey<bool> CreateInternalTopics = ConfigKey.Boolean("internal.topics.automatic.creation.enable",
        "Whether the worker creates these three topics if they do not exist.", true);

    public static readonly ConfigKey<int> SessionTimeoutMs = ConfigKey.Int32("session.timeout.ms",
        "How long the group waits for a worker's heartbeat before its tasks move.", 10_000, min: 1);

    public static readonly ConfigKey<int> HeartbeatIntervalMs = ConfigKey.Int32("heartbeat.interval.ms",
        "The time between heartbeats. A worker learns of a rebalance from its next heartbeat.", 1_000, min: 1);

    public static readonly ConfigKey<int> RebalanceTimeoutMs = ConfigKey.Int32("rebalance.timeout.ms",
        "How long a rebalance waits for a worker to rejoin.", 60_000, min: 1, max: int.MaxValue / 2);

    public static readonly ConfigKey<int> RebalanceDelayMs = ConfigKey.Int32("scheduled.rebalance.max.delay.ms",
        "How long the tasks of a lost worker wait for its return before they move.", 0, min: 0);

    public static readonly ConfigKey<string> ExactlyOnce = ConfigKey.Choice("exactly.once.source.support",
        "With enabled, source tasks write records and offsets in one transaction. preparing is the same as disabled.",
        "disabled", "disabled", "preparing", "enabled");

    private static ConfigKey<int> ReplicationFactor(string topic) => ConfigKey.Int32($"{topic}.storage.replication.factor",
        $"The replication factor of a new {topic} topic; -1 for the broker's default. The default is limited to the number of brokers.",
        3, min: -1, max: short.MaxValue);

    private static ConfigKey<int> Partitions(string topic, int defaultValue) =>
        ConfigKey.Int32($"{topic}.storage.partitions", $"The number of partitions of a new {topic} topic; -1 for the broker's default.", defaultValue, min: -1);
}
