namespace Platform.Sql.Catalog;

/// <summary>
/// The configs of a query's clients and internal topics that a request may set. None of them can weaken a guarantee
/// or change a connection. An empty default means that the engine chooses the value.
/// </summary>
internal static class ClientSettings
{
    public const string ProducerPrefix = "producer.";
    public const string ConsumerPrefix = "consumer.";
    public const string TopicPrefix = "topic.";

    private const int MaxBytes = 128 << 20;
    private const int MaxTimeoutMs = 900_000;

    public static IReadOnlyList<SqlSetting> All { get; } =
    [
        Producer("acks").OneOf("all", "-1"),
        Producer("enable.idempotence").OneOf("true"),
        Producer("retries").OneOf("2147483647"),
        Producer("batch.size").Between(0, MaxBytes),
        Producer("buffer.memory").Between(1, MaxBytes),
        Producer("max.request.size").Between(4_096, MaxBytes),
        Producer("linger.ms").Between(0, MaxTimeoutMs),
        Producer("max.in.flight.requests.per.connection").Between(1, 5),
        Producer("request.timeout.ms").Between(1, MaxTimeoutMs),
        Producer("delivery.timeout.ms").Between(1, int.MaxValue),
        Producer("max.block.ms").Between(0, long.MaxValue),
        Producer("transaction.timeout.ms").Between(1, MaxTimeoutMs),
        Consumer("isolation.level").OneOf("read_committed"),
        Consumer("fetch.min.bytes").Between(0, MaxBytes),
        Consumer("fetch.max.bytes").Between(1, MaxBytes),
        Consumer("fetch.max.wait.ms").Between(1, MaxTimeoutMs),
        Consumer("max.partition.fetch.bytes").Between(1, MaxBytes),
        Consumer("request.timeout.ms").Between(1, MaxTimeoutMs),
        Topic("min.insync.replicas").Between(1, short.MaxValue),
        Topic("max.message.bytes").Between(4_096, MaxBytes),
        Ignored("consumer.max.poll.interval.ms", "A query yields by time.").Between(1, int.MaxValue),
        Ignored("consumer.session.timeout.ms", "The group's config applies.").Between(1, int.MaxValue),
        Ignored("consumer.heartbeat.interval.ms", "The group's config applies.").Between(1, int.MaxValue),
        Ignored("topology.optimization", "A query has only one plan."),
        Ignored("ksql.query.pull.enable.standby.reads", "Pull queries read active tasks.").Boolean(),
        Ignored("ksql.query.pull.max.allowed.offset.lag", "Pull queries read active tasks.").Between(0, long.MaxValue),
        Ignored("ksql.suppress.enabled", "EMIT FINAL is always available.").Boolean(),
    ];

    /// <summary>The values that were set under a prefix, by their names without it.</summary>
    public static Dictionary<string, string> Under(string prefix, SqlSettings settings)
    {
        var values = new Dictionary<string, string>();
        foreach (var setting in All.Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (setting.HasNoEffect || !settings.Overrides.TryGetValue(setting.Name, out var value))
                continue;
            // ksqlDB's manual recommends the largest long for an unlimited time.
            var isUnlimited = long.TryParse(value, out var number) && number > int.MaxValue;
            values[setting.Name[prefix.Length..]] = isUnlimited ? $"{int.MaxValue}" : value;
        }
        return values;
    }

    private static SqlSetting Producer(string name) => new(ProducerPrefix + name, "", "As for Kafka's producer.");

    private static SqlSetting Consumer(string name) => new(ConsumerPrefix + name, "", "As for Kafka's consumer.");

    private static SqlSetting Topic(string name) => new(TopicPrefix + name, "", "A config of new internal topics.");

    private static SqlSetting Ignored(string name, string reason) =>
        new(name, "", $"It has no effect. {reason}") { HasNoEffect = true };
}
