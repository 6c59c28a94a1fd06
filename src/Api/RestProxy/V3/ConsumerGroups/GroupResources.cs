namespace Platform.Api.RestProxy.V3.ConsumerGroups;

/// <summary>A consumer group.</summary>
internal sealed record KafkaConsumerGroupResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string ConsumerGroupId, bool IsSimple,
    string PartitionAssignor, string State, string Type, bool IsMixedConsumerGroup, Relationship? Coordinator,
    Relationship Consumers, Relationship LagSummary);

/// <summary>A member of a group.</summary>
internal sealed record KafkaConsumerResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string ConsumerGroupId, string ConsumerId,
    string? InstanceId, string ClientId, Relationship Assignments);

/// <summary>A partition that is assigned to a member.</summary>
internal sealed record KafkaConsumerAssignmentResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string ConsumerGroupId, string ConsumerId,
    string TopicName, int PartitionId, Relationship Partition, Relationship Lag);

/// <summary>The consumer lag of a group in one partition, in records.</summary>
internal sealed record KafkaConsumerLagResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string ConsumerGroupId, string TopicName, int PartitionId,
    long CurrentOffset, long LogEndOffset, long Lag, string ConsumerId, string? InstanceId, string ClientId);

/// <summary>The total and the maximum consumer lag of a group.</summary>
internal sealed record KafkaLagSummaryResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string ConsumerGroupId, string MaxLagConsumerId,
    string? MaxLagInstanceId, string MaxLagClientId, string MaxLagTopicName, int MaxLagPartitionId, long MaxLag,
    long TotalLag, Relationship MaxLagConsumer, Relationship MaxLagPartition);
