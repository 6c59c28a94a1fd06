namespace Platform.Backup.Creating;

/// <summary>A topic of the running cluster.</summary>
internal sealed record SourceTopic(string Name, Uuid Id, int PartitionCount, int ReplicationFactor, IReadOnlyList<ConfigEntry> Configs)
{
    /// <summary>The kind of a service topic that does not have a default name.</summary>
    public TopicKind? DeclaredKind { get; init; }

    public bool IsTiered => Configs.ValueOf("remote.storage.enable") == "true";

    /// <summary>How long compaction keeps tombstones and markers; null if the topic is not compacted.</summary>
    public long? DeleteRetentionMs => Configs.ValueOf("cleanup.policy").Contains("compact", StringComparison.Ordinal)
        ? long.Parse(Configs.ValueOf("delete.retention.ms"), CultureInfo.InvariantCulture)
        : null;

    /// <summary>Whether the records are the input offsets of Platform.Streams or SQL tasks.</summary>
    public bool HasTaskPositions => Kind == TopicKinds.TaskPositions;

    /// <summary>
    /// Whether the records tell an application where to continue. Apache Kafka's Connect declares no topics, so
    /// the name counts too. If another topic matches, its restore only ends at a slightly earlier moment.
    /// </summary>
    public bool HasProgress => Kind?.Role == TopicRole.Progress
        || (DeleteRetentionMs is not null && Name.Contains("offset", StringComparison.OrdinalIgnoreCase));

    public IEnumerable<TopicPartition> Partitions => Enumerable.Range(0, PartitionCount).Select(index => new TopicPartition(Name, index));

    private TopicKind? Kind => DeclaredKind ?? ServiceCatalog.Defaults.KindOf(Name);

    /// <summary>The configs that are set for the topic itself, without secrets.</summary>
    public Dictionary<string, string> OwnConfigs() => Configs
        .Where(config => config is { Source: ConfigSource.DynamicTopic, IsSensitive: false, Value: not null })
        .ToDictionary(config => config.Name, config => config.Value!);
}

/// <summary>The offsets of a partition when the backup started, as <see cref="Format.PartitionEntry"/> describes them.</summary>
internal sealed record PartitionRange(long StartOffset, long CommitOffset, long EndOffset)
{
    public long? ProgressOffset { get; init; }

    /// <summary>In a compacted topic, the cut includes each transaction with a marker below this offset.</summary>
    public required long SettledOffset { get; init; }
}
