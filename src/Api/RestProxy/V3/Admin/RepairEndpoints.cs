using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.ConsumerGroups;
using Platform.Operations.Admin;
using ElectionType = Platform.Client.Admin.ElectionType;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A leader election.</summary>
/// <param name="PartitionIds">The default is all partitions of the topic.</param>
/// <param name="Unclean">Elect any live replica of an offline partition. This can lose acknowledged records.</param>
internal sealed record ElectLeaderRequest(IReadOnlyList<int>? PartitionIds = null, bool Unclean = false);

/// <summary>The partitions that got another leader. The others needed no election.</summary>
internal sealed record ElectLeaderResponse(IReadOnlyList<int> ElectedPartitionIds);

/// <summary>Leader elections, and the deletion of a group's offsets.</summary>
internal static class RepairEndpoints
{
    public static void MapRepairs(this RouteGroupBuilder admin)
    {
        admin.MapPost("/{clusterId}/topics/{topicName}/leaders:elect", ElectAsync).WithTags("Partition (v3)")
            .WithName("electKafkaLeaders").Takes<ElectLeaderRequest>()
            .WithSummary("Elect the preferred replicas of a topic as leaders, or run an unclean election");
        admin.MapDelete("/{clusterId}/consumer-groups/{groupId}/offsets/{topicName}", DeleteOffsetsAsync)
            .WithTags("Consumer Group (v3)").WithName("deleteKafkaConsumerGroupOffsets")
            .WithSummary("Delete a group's offsets of a topic that it no longer reads");
    }

    private static async Task<V3Answer<ElectLeaderResponse>> ElectAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<ElectLeaderRequest>(context);
        var partitions = await LeaderElection.SelectAsync(
            gateway.Admin, PathSegment.Decode(topicName), request.PartitionIds, context.RequestAborted);
        var type = request.Unclean ? ElectionType.Unclean : ElectionType.Preferred;
        var elected = await LeaderElection.RunAsync(gateway.Admin, type, partitions, context.RequestAborted);
        return new(new ElectLeaderResponse([.. elected.Select(static partition => partition.Partition)]));
    }

    private static async Task<NoContentAnswer> DeleteOffsetsAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string groupId, string topicName)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await GroupOffsets.DeleteAsync(gateway.Admin, PathSegment.Decode(groupId), PathSegment.Decode(topicName),
            context.AddWarning, context.RequestAborted);
        return NoContentAnswer.Instance;
    }
}
