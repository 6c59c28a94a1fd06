using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.V3.Topics;

/// <summary>A topic.</summary>
internal sealed record KafkaTopicResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicName, bool IsInternal, int ReplicationFactor,
    int PartitionsCount, Relationship Partitions, Relationship Configs, Relationship PartitionReassignments)
{
    /// <summary>The operations that are authorized on the topic, such as READ and WRITE. Present only if requested.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? AuthorizedOperations { get; init; }
}

/// <summary>A topic to create. An omitted partition count or replication factor uses the broker's default.</summary>
internal sealed record CreateTopicRequest(
    string TopicName, int? PartitionsCount = null, short? ReplicationFactor = null,
    IReadOnlyDictionary<int, IReadOnlyList<int>>? ReplicasAssignments = null,
    IReadOnlyList<CreateTopicConfig>? Configs = null, bool ValidateOnly = false);

/// <summary>A config of a new topic.</summary>
internal sealed record CreateTopicConfig(string Name, string? Value);

/// <summary>The new partition count of a topic.</summary>
internal sealed record UpdatePartitionCountRequest(int PartitionsCount, bool ValidateOnly = false);
