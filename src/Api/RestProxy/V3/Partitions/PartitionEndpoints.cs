using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Client.Admin;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Partitions;

/// <summary>A partition.</summary>
internal sealed record KafkaPartitionResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicName, int PartitionId, Relationship? Leader,
    Relationship Replicas, Relationship Reassignment);

/// <summary>The start and end offsets of a partition.</summary>
internal sealed record KafkaPartitionOffsets(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicName, int PartitionId, long EarliestOffset,
    long LatestOffset);

/// <summary>Partitions of a topic.</summary>
internal static class PartitionEndpoints
{
    private const string BothOffsets = "earliest_and_latest";

    public static void MapPartitions(this RouteGroupBuilder v3)
    {
        var partitions = v3.MapGroup("/{clusterId}/topics/{topicName}/partitions").WithTags("Partition (v3)");
        partitions.MapGet("", ListAsync).WithName("listKafkaPartitions").WithSummary("List the partitions of a topic");
        partitions.MapGet("/{partitionId:int}", GetAsync).WithName("getKafkaPartition").WithSummary("Get a partition");
        partitions.MapGet("/{partitionId:int}/offset", GetOffsetsAsync).WithName("listKafkaPartitionOffsets")
            .WithSummary("Get the start and end offsets of a partition");
    }

    private static async Task<V3Answer<ResourceList<KafkaPartitionResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, context.RequestAborted);
        return new(links.List("KafkaPartitionList", links.Url("topics", topic.Name, "partitions"),
            topic.Partitions.Select(partition => Describe(links, topic.Name, partition)),
            one => new(one.PartitionId)));
    }

    private static async Task<V3Answer<KafkaPartitionResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await RequireAsync(gateway, topicName, partitionId, context.RequestAborted);
        return new(Describe(links, topic.Name, partition));
    }

    private static async Task<V3Answer<KafkaPartitionOffsets>> GetOffsetsAsync(HttpContext context,
        ClusterGateway gateway, string clusterId, string topicName, int partitionId, string? offset_type)
    {
        if (offset_type is not (null or "" or BothOffsets))
            throw new ProblemException(
                StatusCodes.Status400BadRequest, $"offset_type '{offset_type}': only {BothOffsets} is supported.");
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await RequireAsync(gateway, topicName, partitionId, context.RequestAborted);
        var key = new TopicPartition(topic.Name, partition.Index);
        var self = links.Url("topics", topic.Name, "partitions", partition.Index, "offset");
        return new(new KafkaPartitionOffsets(
            "KafkaPartitionWithOffsets",
            links.Metadata(self, "topic", topic.Name, "partition", partition.Index, "offset_type", BothOffsets),
            links.ClusterId, topic.Name, partition.Index,
            await gateway.OffsetAsync(key, OffsetSpec.Earliest, context.RequestAborted),
            await gateway.OffsetAsync(key, OffsetSpec.Latest, context.RequestAborted)));
    }

    /// <summary>Topic and partition in the path, or 404.</summary>
    public static async Task<(TopicMetadata Topic, PartitionMetadata Partition)> RequireAsync(
        ClusterGateway gateway, string topicName, int partitionId, CancellationToken cancellation)
    {
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, cancellation);
        return (topic, topic.Partition(partitionId) ?? throw V3Problems.NotFound());
    }

    private static KafkaPartitionResource Describe(ResourceLinks links, string topic, PartitionMetadata partition)
    {
        var self = links.Url("topics", topic, "partitions", partition.Index);
        return new KafkaPartitionResource(
            "KafkaPartition", links.Metadata(self, "topic", topic, "partition", partition.Index), links.ClusterId,
            topic, partition.Index,
            partition.LeaderId < 0 ? null : new Relationship($"{self}/replicas/{partition.LeaderId}"),
            new Relationship(self + "/replicas"), new Relationship(self + "/reassignment"));
    }
}
