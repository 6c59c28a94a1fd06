using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Client.Admin;
using Platform.Operations.Admin;
using Platform.Operations.Balancing;

namespace Platform.Api.RestProxy.V3.Partitions;

/// <summary>A partition reassignment in progress.</summary>
internal sealed record KafkaReassignmentResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicName, int PartitionId,
    IReadOnlyList<int> AddingReplicas, IReadOnlyList<int> RemovingReplicas, Relationship Replicas);

/// <summary>The reassignment of a partition.</summary>
/// <param name="Replicas">The target replicas, with the preferred leader first.</param>
/// <param name="Throttled">Have the balancer start it, with its adaptive throttle.</param>
internal sealed record ReassignPartitionRequest(IReadOnlyList<int> Replicas, bool Throttled = false);

/// <summary>Moves of partitions that are under way.</summary>
internal static class ReassignmentEndpoints
{
    public static void MapReassignments(this RouteGroupBuilder v3)
    {
        var topics = v3.MapGroup("/{clusterId}/topics").WithTags("Partition (v3)");
        topics.MapGet("/-/partitions/-/reassignment", (HttpContext context, ClusterGateway gateway, string clusterId) =>
            ListAsync(context, gateway, clusterId, null)).WithName("listKafkaAllReassignments")
            .WithSummary("List all partition reassignments in progress");
        topics.MapGet("/{topicName}/partitions/-/reassignment", (HttpContext context, ClusterGateway gateway,
            string clusterId, string topicName) => ListAsync(context, gateway, clusterId, topicName))
            .WithName("listKafkaReassignments").WithSummary("List the partition reassignments of a topic");
        topics.MapGet("/{topicName}/partitions/{partitionId:int}/reassignment", GetAsync)
            .WithName("getKafkaReassignment").WithSummary("Get the reassignment of a partition");
        topics.MapPut("/{topicName}/partitions/{partitionId:int}/reassignment", StartAsync)
            .WithName("startKafkaReassignment").Takes<ReassignPartitionRequest>()
            .WithSummary("Reassign a partition to other brokers");
        topics.MapDelete("/{topicName}/partitions/{partitionId:int}/reassignment", CancelAsync)
            .WithName("cancelKafkaReassignment").WithSummary("Cancel the reassignment of a partition");
    }

    private static async Task<V3Answer<ResourceList<KafkaReassignmentResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string? topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = topicName is null ? null
            : await TopicEndpoints.RequireAsync(gateway, topicName, context.RequestAborted);
        var moves = await gateway.Admin.ListPartitionReassignmentsAsync(context.RequestAborted);
        return new(links.List("KafkaReassignmentList",
            links.Url("topics", topic?.Name ?? "-", "partitions", "-", "reassignment"),
            moves.Where(move => topic is null || move.Partition.Topic == topic.Name).Select(move => Describe(links, move)),
            one => new(one.TopicName, one.PartitionId)));
    }

    private static async Task<V3Answer<KafkaReassignmentResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await PartitionEndpoints.RequireAsync(
            gateway, topicName, partitionId, context.RequestAborted);
        var moves = await gateway.Admin.ListPartitionReassignmentsAsync(context.RequestAborted);
        var wanted = new TopicPartition(topic.Name, partition.Index);
        return new(Describe(links, moves.FirstOrDefault(move => move.Partition == wanted)
            ?? throw V3Problems.NotFound()));
    }

    private static async Task<NoContentAnswer> StartAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId)
    {
        var request = await JsonBody.ReadAsync<ReassignPartitionRequest>(context);
        if (!request.Throttled)
            return await AlterAsync(context, gateway, clusterId, (topicName, partitionId), request.Replicas);
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        AdminAccess.RejectAnonymous(context);
        await AdminAccess.RequireAsync(context, AclOperation.Alter);
        var rebalancing = new Rebalancing(gateway.Admin);
        var partition = new TopicPartition(PathSegment.Decode(topicName), partitionId);
        await rebalancing.PlanReassignmentAsync(partition, request.Replicas, context.RequestAborted);
        var entry = BalancerRequests.ReassignmentOf(partition, request.Replicas);
        await rebalancing.RequestAsync(entry, isDryRun: false, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static Task<NoContentAnswer> CancelAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId) =>
        AlterAsync(context, gateway, clusterId, (topicName, partitionId), null);

    private static async Task<NoContentAnswer> AlterAsync(HttpContext context, ClusterGateway gateway,
        string clusterId, (string Topic, int Partition) place, IReadOnlyList<int>? replicas)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await PartitionEndpoints.RequireAsync(
            gateway, place.Topic, place.Partition, context.RequestAborted);
        var id = new TopicPartition(topic.Name, partition.Index);
        if (replicas is null)
            await new Rebalancing(gateway.Admin).CancelAsync(id, context.RequestAborted);
        else
            await gateway.Admin.AlterPartitionReassignmentsAsync(
                new Dictionary<TopicPartition, IReadOnlyList<int>?> { [id] = replicas }, context.RequestAborted).ThrowIfAnyFailed();
        return NoContentAnswer.Instance;
    }

    private static KafkaReassignmentResource Describe(ResourceLinks links, PartitionReassignment move)
    {
        var (topic, partition) = (move.Partition.Topic, move.Partition.Partition);
        var self = links.Url("topics", topic, "partitions", partition, "reassignment");
        return new KafkaReassignmentResource("KafkaReassignment",
            links.Metadata(self, "topic", topic, "partition", partition, "reassignment", ""), links.ClusterId, topic,
            partition, move.Adding, move.Removing, links.Related("topics", topic, "partitions", partition, "replicas"));
    }
}
