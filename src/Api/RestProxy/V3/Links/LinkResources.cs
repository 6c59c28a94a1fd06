namespace Platform.Api.RestProxy.V3.Links;

/// <summary>A cluster link.</summary>
/// <param name="Kind">KafkaLinkData.</param>
/// <param name="Metadata">The URL and name of the resource.</param>
/// <param name="LinkName">The name of the link, and of its connector.</param>
/// <param name="ClusterLinkId">The name, because a link has no other id.</param>
/// <param name="SourceClusterId">Null until the link has reached its source.</param>
/// <param name="RemoteClusterId">The same as source_cluster_id.</param>
/// <param name="TopicNames">The mirror topics that are still read-only.</param>
/// <param name="LinkState">ACTIVE, PAUSED, FAILED, or UNAVAILABLE without a task or a source.</param>
/// <param name="LinkError">NO_ERROR, or UNKNOWN if link_error_message is set.</param>
/// <param name="LinkErrorMessage">The problems that belong to no mirror topic.</param>
/// <param name="Differences">Everything but the lag that a failover would lack. Platform only.</param>
internal sealed record KafkaLinkResource(
    string Kind, ResourceMetadata Metadata, string LinkName, string ClusterLinkId, string? SourceClusterId,
    string? RemoteClusterId, IReadOnlyList<string> TopicNames, string LinkState, string LinkError,
    string? LinkErrorMessage, IReadOnlyList<LinkDifference> Differences);

/// <summary>Something that the target of a link would lack after a failover.</summary>
/// <param name="Kind">records, topic, config, group, acl, quota, user, schema, encryption-key, exporter, service,
/// permission or other.</param>
/// <param name="Description">The cause and the remedy. Its wording can change.</param>
/// <param name="Resource">The name of the topic, group, subject or config, if it is about exactly one.</param>
/// <param name="MirrorTopic">The only mirror topic that it affects. Null if it affects the whole link.</param>
/// <param name="Blocks">nothing, exact-promotion, full-promotion or any-promotion.</param>
/// <param name="IsExpected">Whether a healthy link has it too, by design or by its configs.</param>
/// <param name="IsLasting">Whether it has lasted long enough to raise the alert link-incomplete.</param>
internal sealed record LinkDifference(
    string Kind, string Description, string? Resource, string? MirrorTopic, string Blocks, bool IsExpected,
    bool IsLasting);

/// <summary>A config of a cluster link. A sensitive one has no value.</summary>
internal sealed record KafkaLinkConfigResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string LinkName, string Name, string? Value,
    bool IsDefault, bool IsReadOnly, bool IsSensitive, string Source, IReadOnlyList<string> Synonyms);

/// <summary>A mirror topic.</summary>
/// <param name="Kind">KafkaMirrorData.</param>
/// <param name="Metadata">The URL and name of the resource.</param>
/// <param name="LinkName">The name of its link.</param>
/// <param name="MirrorTopicName">The name of the topic.</param>
/// <param name="SourceTopicName">The same name, because a link does not rename topics.</param>
/// <param name="NumPartitions">The number of partitions.</param>
/// <param name="MirrorLags">The lag of each partition.</param>
/// <param name="MirrorStatus">ACTIVE, PAUSED, SOURCE_UNAVAILABLE, LINK_FAILED, PENDING_STOPPED, STOPPED or
/// FAILED.</param>
/// <param name="StateTimeMs">When the topic became a mirror topic.</param>
/// <param name="Problem">Why the copy makes no progress, or why a promotion waits. Platform only.</param>
internal sealed record KafkaMirrorResource(
    string Kind, ResourceMetadata Metadata, string LinkName, string MirrorTopicName, string SourceTopicName,
    int NumPartitions, IReadOnlyList<MirrorLag> MirrorLags, string MirrorStatus, long StateTimeMs, string? Problem);

/// <summary>The offsets that a partition lacks, and the source's log end offset. Each is -1 if unknown.</summary>
internal sealed record MirrorLag(int Partition, long Lag, long LastSourceFetchOffset);

/// <summary>The result of an action for one mirror topic.</summary>
/// <param name="Kind">AlterMirrorsData.</param>
/// <param name="Metadata">The URL and name of the mirror topic.</param>
/// <param name="MirrorTopicName">The name of the topic.</param>
/// <param name="ErrorCode">Null if the action applies to the topic.</param>
/// <param name="ErrorMessage">Why the topic is unchanged.</param>
/// <param name="MirrorLags">The lag of each partition before the action.</param>
/// <param name="Warning">The records that a failover may leave in the source, and the differences. Platform
/// only.</param>
internal sealed record MirrorActionResult(
    string Kind, ResourceMetadata Metadata, string MirrorTopicName, int? ErrorCode, string? ErrorMessage,
    IReadOnlyList<MirrorLag> MirrorLags, string? Warning)
{
    /// <summary>Always 0, because no action truncates a topic.</summary>
    public long MessagesTruncated { get; init; }

    /// <summary>Always empty.</summary>
    public IReadOnlyList<PartitionTruncation> PartitionLevelTruncationData { get; init; } = [];
}

/// <summary>The records that an action has removed from a partition.</summary>
internal sealed record PartitionTruncation(int PartitionId, long OffsetTruncatedTo, long MessagesTruncated);

/// <summary>A config and its value.</summary>
internal sealed record LinkConfigValue(string Name, string? Value = null);

/// <summary>A new cluster link.</summary>
/// <param name="Configs">Its configs, with the source's bootstrap.servers and security configs.</param>
/// <param name="SourceClusterId">The id that the source must have.</param>
/// <param name="RemoteClusterId">The same as source_cluster_id.</param>
/// <param name="DestinationClusterId">Must be the id of this cluster, because the target runs a link.</param>
/// <param name="ClusterLinkId">Not supported, because a link has one direction.</param>
internal sealed record CreateLinkRequest(
    IReadOnlyList<LinkConfigValue>? Configs = null, string? SourceClusterId = null, string? RemoteClusterId = null,
    string? DestinationClusterId = null, string? ClusterLinkId = null);

/// <summary>A topic to add to a cluster link.</summary>
/// <param name="SourceTopicName">The name of the topic in the source.</param>
/// <param name="MirrorTopicName">Must be the same name.</param>
/// <param name="ReplicationFactor">Not supported. Set the link's config replication.factor.</param>
/// <param name="Configs">Not supported. The link copies the configs of the source topic.</param>
internal sealed record CreateMirrorRequest(
    string SourceTopicName, string? MirrorTopicName = null, int? ReplicationFactor = null,
    IReadOnlyList<LinkConfigValue>? Configs = null);

/// <summary>The mirror topics of an action: either their names, or a regular expression for whole names.</summary>
/// <param name="MirrorTopicNames">The names.</param>
/// <param name="MirrorTopicNamePattern">The regular expression.</param>
/// <param name="AllowInexactOffsets">Promote even if a group would repeat or skip records.</param>
internal sealed record AlterMirrorsRequest(
    IReadOnlyList<string>? MirrorTopicNames = null, string? MirrorTopicNamePattern = null,
    bool? AllowInexactOffsets = null);
