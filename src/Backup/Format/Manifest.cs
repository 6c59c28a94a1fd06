using System.Text.Json.Serialization;

namespace Platform.Backup.Format;

// These records are the stored format that docs/operations/backup.md describes. Renaming or removing a property breaks existing backups.

/// <summary>One backup. It refers to record files of earlier backups, but never to their manifests.</summary>
internal sealed record Manifest(
    int Number, string ClusterId, DateTimeOffset Time, string SchemasTopic, IReadOnlyList<TopicEntry> Topics, IReadOnlyList<GroupEntry> Groups,
    IReadOnlyList<AclBinding> Acls, IReadOnlyList<QuotaEntry> Quotas, IReadOnlyList<string> Users)
{
    /// <summary>The options that limited the backup; null for a whole cluster. A backup replaces only those with the same selection.</summary>
    public string? Selection { get; init; }

    /// <summary>The data that the run could not copy; null for a complete backup.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>The ids of some topics of the cluster, whether or not the backup has them.</summary>
    public IReadOnlyList<string>? ClusterTopicIds { get; init; }

    /// <summary>The dynamic configs of all brokers.</summary>
    public IReadOnlyDictionary<string, string>? ClusterConfigs { get; init; }

    /// <summary>The last backup that found a truncated log. Earlier ones have the lost records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? LastTruncation { get; init; }

    /// <summary>The users who have an API key, except the services, which create their own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ApiKeyOwners { get; init; }

    public string DescribeMissing() => $"backup {Number} is incomplete. It can lack {string.Join("; ", Missing ?? [])}";

    /// <summary>A reinstalled cluster can have the old cluster id, but it has none of these random ids.</summary>
    public IEnumerable<string> KnownTopicIds() => Topics.Select(topic => topic.Id).Concat(ClusterTopicIds ?? []);

    public IEnumerable<RecordFile> Files() => Topics.SelectMany(topic => topic.Files());
}

/// <summary>A topic with the configs that were set for it. The index of a partition in the list is its number.</summary>
internal sealed record TopicEntry(
    string Name, string Id, int ReplicationFactor, IReadOnlyDictionary<string, string> Configs, IReadOnlyList<PartitionEntry> Partitions)
{
    /// <summary>The <see cref="InheritedConfigs"/> that the topic got from the configs of its brokers.</summary>
    public IReadOnlyDictionary<string, string>? Inherited { get; init; }

    /// <summary>The <see cref="TopicKind.Id"/> of a service topic that does not have a default name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Kind { get; init; }

    /// <summary>Null for an application's topic.</summary>
    public TopicKind? ServiceKind() => TopicKinds.Find(Kind) ?? ServiceCatalog.Defaults.KindOf(Name);

    public bool IsCompacted() =>
        (Configs.GetValueOrDefault("cleanup.policy") ?? Inherited?.GetValueOrDefault("cleanup.policy") ?? "")
        .Contains("compact", StringComparison.Ordinal);

    public IEnumerable<RecordFile> Files() => Partitions.SelectMany(partition => partition.Files);
}

/// <summary>The copied part of a partition's log.</summary>
/// <param name="StartOffset">The log start offset. The first file can start before it.</param>
/// <param name="CommitOffset">A transaction that has a commit marker below this offset has all its records, in any partition, in the backup.</param>
/// <param name="EndOffset">The offset after the last copied batch.</param>
/// <param name="LeaderEpoch">The leader epoch of that batch, or -1. The next run detects truncation with it.</param>
/// <param name="CopiedAtMs">The files contain every tombstone that a record in them needs, if it was written before this time.</param>
/// <param name="Files">The record files, in offset order.</param>
internal sealed record PartitionEntry(
    long StartOffset, long CommitOffset, long EndOffset, int LeaderEpoch, long CopiedAtMs,
    IReadOnlyList<RecordFile> Files)
{
    /// <summary>
    /// Only in a topic with the progress of applications. The backup can lack the input or the output of the records
    /// from this offset on, so a restore leaves them out, together with their transactions.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ProgressOffset { get; init; }
}

/// <summary>A file of record batches. <c>EndOffset</c> is the offset after its last batch.</summary>
internal sealed record RecordFile(string Name, long EndOffset, long Bytes, string Checksum);

internal sealed record GroupEntry(
    string Id, bool IsShareGroup, IReadOnlyList<OffsetEntry> Offsets,
    IReadOnlyDictionary<string, string>? Configs = null)
{
    /// <summary>If true, the backup can have results of the records after the offsets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HadMembers { get; init; }
}

internal sealed record OffsetEntry(string Topic, int Partition, long Offset, string? Metadata);

/// <summary>The quotas of an entity. A null name is the default of its entity type.</summary>
internal sealed record QuotaEntry(IReadOnlyDictionary<string, string?> Entity, IReadOnlyDictionary<string, double> Values);
