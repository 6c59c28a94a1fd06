using static Platform.Operations.Services.TopicRole;

namespace Platform.Operations.Services;

/// <summary>The topics of all services. docs/reference/service-topics.md is generated from them.</summary>
internal static class TopicKinds
{
    private const string Registry = "the schema registry";
    private const string Proxy = "the REST proxy";
    private const string Connect = "Connect";
    private const string Sql = "the SQL server";
    private const string Broker = "the broker";
    private const string Delete = "delete";

    public static readonly TopicKind Schemas = new("schemas", Registry, Definition, "_schemas");

    public static readonly TopicKind Keys = new("dek-keys", Registry, Definition, "_dek_registry_keys")
    {
        HasSecrets = true,
    };

    public static readonly TopicKind Exporters = new("schema-exporters", Registry, Definition, "_schema_exporters")
    {
        HasSecrets = true,
    };

    public static readonly TopicKind Instances = new("consumer-instances", Proxy, Local, "_rest_consumer_instances")
    {
        NameConfig = "consumer.instances.topic",
        // A new reader reads the whole topic, so compaction must reach most of it.
        Configs = ["segment.bytes=16777216", "min.cleanable.dirty.ratio=0.1"],
    };

    public static readonly TopicKind IdempotencyKeys = new("idempotency-keys", Proxy, Local, "_rest_idempotency_keys")
    {
        NameConfig = "idempotency.keys.topic",
        CleanupPolicy = Delete,
        // A record has room for the largest response and the largest plan.
        Configs = ["max.message.bytes=16777216", "message.timestamp.type=CreateTime"],
    };

    public static readonly TopicKind Queues = new("queues", Proxy, Definition, "_rest_queues")
    {
        NameConfig = "queues.topic",
        HasSecrets = true,
        CleanupPolicy = Delete,
        // Only the proxy may delete records, after a snapshot. The largest record is a queue with many redriven ranges.
        Configs = ["retention.ms=-1", "retention.bytes=-1", "segment.bytes=67108864", "max.message.bytes=67108864"],
        Operations = [AclOperation.All],
    };

    public static readonly TopicKind Backups = new("backup-schedule", Proxy, Local, "_rest_backups")
    {
        CleanupPolicy = Delete,
        // The first record of a version counts, so compaction would keep the wrong one. Only old versions are deleted.
        Configs = ["retention.ms=-1", "retention.bytes=1048576", "segment.bytes=1048576"],
    };

    public static readonly TopicKind ConnectConfigs = new("connect-configs", Connect, Definition, OfConnect("configs"))
    {
        NameConfig = "config.storage.topic",
        HasSecrets = true,
        StartsWork = true,
        MayBeFilled = true,
    };

    public static readonly TopicKind ConnectOffsets = new("connect-offsets", Connect, Progress, OfConnect("offsets"))
    {
        NameConfig = "offset.storage.topic",
        Partitions = null,
        MayBeFilled = true,
    };

    public static readonly TopicKind ConnectStatus = new("connect-status", Connect, Transient, OfConnect("status"))
    {
        NameConfig = "status.storage.topic",
        Partitions = null,
        MayBeFilled = true,
    };

    // The name has ksqlDB's prefix, so its ACLs apply, but another suffix, because the format differs. Each command has
    // a unique key, so compaction removes none. The policy also makes brokers reject DeleteRecords.
    public static readonly TopicKind SqlCommands =
        new("sql-commands", Sql, Definition, "_confluent-ksql-*_platform_commands")
        {
            NameConfig = "ksql.service.id",
            ToleratesOtherLayout = true,
            StartsWork = true,
            MayBeFilled = true,
        };

    public static readonly TopicKind ProcessingLog = new("sql-processing-log", Sql, Transient, "*ksql_processing_log")
    {
        NameConfig = "ksql.service.id",
        CleanupPolicy = Delete,
        Operations = [AclOperation.Create, AclOperation.Write],
        IsListed = true,
        MayBeFilled = true,
    };

    public static readonly TopicKind Dashboard = new("dashboard", "the dashboard", Definition, "_dashboard")
    {
        NameConfig = "console.topic",
        // The lease is renewed every few seconds, and each start reads the active segment, which is never compacted.
        Configs = ["segment.bytes=16777216"],
        ToleratesOtherLayout = true,
    };

    public static readonly TopicKind DashboardHistory =
        new("dashboard-history", "the dashboard", Transient, "_dashboard-history")
        {
            NameConfig = "console.topic",
            // One partition for each resolution, and one day more than the seven that the charts show (ADR 41).
            Partitions = 4,
            CleanupPolicy = Delete,
            Configs =
            [
                "message.timestamp.type=CreateTime", "retention.ms=691200000", "retention.bytes=268435456",
                "segment.bytes=16777216", "segment.ms=86400000",
            ],
            ToleratesOtherLayout = true,
        };

    public static readonly TopicKind LinkReports = new("link-reports", "a cluster link", Transient, "_links")
    {
        // Every command reads the whole topic, so its active segment must stay small.
        Configs = ["segment.bytes=1048576"],
        Operations = [AclOperation.Create, AclOperation.Read, AclOperation.Write],
    };

    // A copy has the partitions and the cleanup policy of its source.
    public static readonly TopicKind Standby = new("standby", LinkReports.Owner, Local, "_standby.*")
    {
        HasSecrets = true,
        Partitions = null,
        Configs = ["retention.ms=-1", "retention.bytes=-1", "segment.bytes=67108864", "max.message.bytes=67108864",
            "message.timestamp.type=CreateTime"],
        Operations = [AclOperation.All],
    };

    public static readonly TopicKind Handovers = new("handovers", LinkReports.Owner, Local, "_handovers")
    {
        CleanupPolicy = Delete,
        // The first record of a handover counts. It lists all topics of its link.
        Configs = ["retention.ms=-1", "retention.bytes=-1", "max.message.bytes=67108864"],
        Operations = [AclOperation.Create, AclOperation.Read, AclOperation.Write],
    };

    public static readonly TopicKind OffsetHistory =
        new("offset-history", "an offset reset", Local, OffsetHistoryTopic.Name)
        {
            CleanupPolicy = Delete,
            Operations = [AclOperation.Create, AclOperation.Read, AclOperation.Write],
        };

    public static readonly TopicKind RemoteLogMetadata =
        new("remote-log-metadata", Broker, Local, "__remote_log_metadata")
        {
            Partitions = null,
            CleanupPolicy = Delete,
            Operations = [],
        };

    public static readonly TopicKind TaskPositions =
        new("task-positions", "a Streams application or query", Progress, "*-task-positions-changelog")
        {
            Partitions = null,
            IsListed = true,
        };

    public static readonly TopicKind Catalog = new("services", "a service with other names", Local, "_platform_services")
    {
        Configs = ["segment.bytes=1048576"],
        Operations = [AclOperation.Create, AclOperation.Read, AclOperation.Write],
    };

    public static readonly IReadOnlyList<TopicKind> All =
    [
        Schemas, Keys, Exporters, Instances, IdempotencyKeys, Queues, ConnectConfigs, ConnectOffsets, ConnectStatus,
        SqlCommands, ProcessingLog, Dashboard, DashboardHistory, LinkReports, OffsetHistory, RemoteLogMetadata,
        TaskPositions, Catalog, Backups, Standby, Handovers,
    ];

    /// <summary>Null for the id of a later release.</summary>
    public static TopicKind? Find(string? id) => All.FirstOrDefault(kind => kind.Id == id);

    // The names in platform dev, in our packages and Kafka's sample config, and in Confluent's examples.
    private static string[] OfConnect(string suffix) =>
        [$"_connect-{suffix}", $"connect-{suffix}", $"connect-cluster-{suffix}", $"docker-connect-{suffix}"];
}
