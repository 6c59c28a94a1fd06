namespace Platform.Api.RestProxy.V3.Topics;

/// <summary>A deleted topic that can be undeleted.</summary>
/// <param name="Kind">KafkaDeletedTopic.</param>
/// <param name="Metadata">The URL and name of the resource.</param>
/// <param name="ClusterId">The id of the cluster.</param>
/// <param name="TopicId">The id of the topic, in base64url.</param>
/// <param name="TopicName">The name at the deletion. Several deleted topics can have the same name.</param>
/// <param name="DeletedAt">When the topic was deleted.</param>
/// <param name="ExpiresAt">When the cluster purges the topic, unless a disk runs low earlier.</param>
/// <param name="DeletedBy">The principal that deleted the topic.</param>
/// <param name="PartitionsCount">The number of partitions.</param>
/// <param name="ReplicationFactor">The replication factor.</param>
/// <param name="RecordsCount">The number of records, estimated from offsets. Null while a partition has no available replica.</param>
/// <param name="SizeBytes">The size of one replica without tiered segments. Null while a partition has no available replica.</param>
internal sealed record KafkaDeletedTopicResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicId, string TopicName, DateTimeOffset DeletedAt, DateTimeOffset ExpiresAt,
    string DeletedBy, int PartitionsCount, int ReplicationFactor, long? RecordsCount, long? SizeBytes);

/// <summary>The deleted topics, sorted by name and then by the time of deletion.</summary>
/// <param name="Kind">KafkaDeletedTopicList.</param>
/// <param name="Metadata">The URLs of the list and of its next page.</param>
/// <param name="DisabledReason">Why deletions are permanent at present, or null if they can be undone.</param>
/// <param name="Data">The topics.</param>
internal sealed record KafkaDeletedTopicList(string Kind, ListMetadata Metadata, string? DisabledReason, IReadOnlyList<KafkaDeletedTopicResource> Data);

/// <summary>The options of an undelete.</summary>
/// <param name="TopicName">The name that the topic gets. The default is its name at the deletion.</param>
/// <param name="Replace">Delete the topic that has the name now. That deletion can be undone too.</param>
/// <param name="Force">Use the available replicas even if they may lack records, and abort the transactions that are open in the topic.</param>
internal sealed record UndeleteRequest(string? TopicName = null, bool Replace = false, bool Force = false);

/// <summary>An undeleted topic. It has a new id if its name has changed.</summary>
internal sealed record UndeleteResponse(string TopicId, string TopicName, Relationship Topic);
