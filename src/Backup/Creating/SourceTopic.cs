namespace Platform.Backup.Creating;

/// <summary>A topic of the running cluster.</summary>
internal sealed record SourceTopic(string Name, Uuid Id, int PartitionCount, int ReplicationFactor, IReadOnlyList<ConfigEntry> Configs)
{
    public bool IsTiered => Configs.ValueOf("remote.storage.enable") == "true";

    /// <summary>How long compaction keeps tombstones and markers; null if the topic is not compacted.</summary>
    public long? DeleteRetentionMs => Configs.ValueOf("cleanup.policy").Contains("compact", StringComparison.Ordinal)
        ? long.Parse(Configs.ValueOf("delete.retention.ms"), CultureInfo.InvariantCulture)
        : null;

    public IEnumerable<TopicPartition> Partitions => Enumerable.Range(0, PartitionCount).Select(index => new TopicPartition(Name, index));

    /// <summary>The configs that are set for the topic itself, without secrets.</summary>
    public Dictionary<string, string> OwnConfigs() => Configs
        .Where(config => config is { Source: ConfigSource.DynamicTopic, IsSensitive: false, Value: not null })
        .ToDictionary(config => config.Name, config => config.Value!);
}

/// <summary>The offsets of a partition when the backup started, as <see cref="Format.PartitionEntry"/> describes them.</summary>
internal sealed record PartitionRange(long StartOffset, long CommitOffset, long EndOffset);
