namespace Platform.Connectors.ChangeCapture.Incremental;

/// <summary>The configs of signals and incremental snapshots.</summary>
internal static class SignalKeys
{
    public const string ConsumerPrefix = "signal.consumer.";
    public const string TableChannel = "source";
    public const string TopicChannel = "kafka";

    public static readonly ConfigKey<IReadOnlyList<string>> Channels = ConfigKey.List("signal.enabled.channels",
        "The sources of signals: source (the signal table) and kafka. The REST API is always enabled.", TableChannel);

    public static readonly ConfigKey<IReadOnlyList<string>> Tables = ConfigKey.List("signal.data.collection",
        "The signal table, as schema.table. Its first three columns are the id, the type and the data.");

    public static readonly ConfigKey<string?> Topic = ConfigKey.OptionalString("signal.kafka.topic",
        "The signal topic. The default is topic.prefix followed by -signal.");

    public static readonly ConfigKey<string?> Servers = ConfigKey.OptionalString("signal.kafka.bootstrap.servers",
        "The cluster of the signal topic; signal.consumer.* configures its client. The default is the worker's.");

    public static readonly ConfigKey<string> Group = ConfigKey.String("signal.kafka.groupId",
        "The consumer group of a preceding Debezium connector. Signals before its offsets are skipped.",
        "kafka-signal");

    public static readonly ConfigKey<long> PollIntervalMs = ConfigKey.Int64("signal.poll.interval.ms",
        "How often the connector looks for a missing signal topic. Signals themselves arrive at once.",
        5000, min: 1, max: int.MaxValue);

    public static readonly ConfigKey<int> ChunkSize = ConfigKey.Int32("incremental.snapshot.chunk.size",
        "The maximum number of rows that an incremental snapshot reads at a time.", 1024, min: 1, max: 1 << 29);

    public static readonly ConfigKey<string> ReadOnly = ConfigKey.String("read.only",
        "Incremental snapshots never write watermarks to the database, so only true has its effect.", "true");

    public static IEnumerable<string> Warnings(Config config)
    {
        if (config.Get(Channels).Except([TableChannel, TopicChannel], StringComparer.OrdinalIgnoreCase).Any())
            yield return $"{Channels.Name} supports only {TableChannel} and {TopicChannel}. Others have no effect.";
        if (!config.Get(ReadOnly).Equals("true", StringComparison.OrdinalIgnoreCase))
            yield return $"{ReadOnly.Name} has no effect: incremental snapshots never write to the database.";
        (ConfigKey Key, string Channel)[] dependent =
        [
            (Tables, TableChannel), (Topic, TopicChannel), (Servers, TopicChannel), (Group, TopicChannel),
            (PollIntervalMs, TopicChannel),
        ];
        foreach (var (key, channel) in dependent)
        {
            if (config.IsSet(key) && !IsEnabled(config, channel))
                yield return $"{key.Name} has no effect unless {Channels.Name} includes {channel}.";
        }
    }

    public static bool IsEnabled(Config config, string channel) =>
        config.Get(Channels).Contains(channel, StringComparer.OrdinalIgnoreCase);
}
