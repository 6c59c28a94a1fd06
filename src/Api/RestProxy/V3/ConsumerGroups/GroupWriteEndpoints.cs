using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Client.Admin;

namespace Platform.Api.RestProxy.V3.ConsumerGroups;

/// <summary>The offsets to reset a group to. The group must have no members.</summary>
/// <param name="TopicName">The topic.</param>
/// <param name="To">EARLIEST, LATEST, OFFSET or TIMESTAMP.</param>
/// <param name="PartitionIds">The partitions to reset. The default is all partitions of the topic.</param>
/// <param name="Offset">For OFFSET.</param>
/// <param name="Timestamp">For TIMESTAMP: selects the first record at or after this time, or the log end offset if there is none.</param>
/// <param name="ValidateOnly">Validate the request without applying it.</param>
internal sealed record ResetOffsetsRequest(
    string TopicName, string To, IReadOnlyList<int>? PartitionIds = null, long? Offset = null,
    DateTimeOffset? Timestamp = null, bool ValidateOnly = false);

/// <summary>The offset of a partition before and after the reset.</summary>
internal sealed record ResetOffset(string TopicName, int PartitionId, long? PreviousOffset, long Offset);

/// <summary>The offsets that were set.</summary>
internal sealed record ResetOffsetsResponse(IReadOnlyList<ResetOffset> Data);

/// <summary>What changes groups; the reference product has none of it.</summary>
internal static class GroupWriteEndpoints
{
    public static void MapGroupWrites(this RouteGroupBuilder v3)
    {
        var group = v3.MapGroup("/{clusterId}/consumer-groups/{groupId}").WithTags("Consumer Group (v3)");
        group.MapDelete("", DeleteAsync).WithName("deleteKafkaConsumerGroup")
            .WithSummary("Delete a consumer group that has no members, and its offsets");
        group.MapPost("/offsets:reset", ResetAsync).WithName("resetKafkaConsumerGroupOffsets")
            .Takes<ResetOffsetsRequest>().WithSummary("Reset the offsets of a consumer group that has no members");
        group.MapGroupUndo();
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string groupId)
    {
        var (_, group) = await GroupEndpoints.RequireAsync(context, gateway, clusterId, groupId);
        CheckEmpty(group);
        await new OffsetEditor(gateway.Admin, group.GroupId, context.AddWarning).DeleteGroupAsync(context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V3Answer<ResetOffsetsResponse>> ResetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string groupId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<ResetOffsetsRequest>(context);
        var id = PathSegment.Decode(groupId);
        CheckEmpty(await gateway.Admin.DescribeGroupAsync(id, context.RequestAborted));
        var topic = await TopicEndpoints.RequireAsync(gateway, request.TopicName, context.RequestAborted);
        if (request.PartitionIds?.FirstOrDefault(one => topic.Partition(one) is null, -1) is { } unknown and >= 0)
            throw ProblemException.Invalid($"partition_ids: topic {topic.Name} has no partition {unknown}.");
        TopicPartition[] partitions = [.. topic.Partitions
            .Where(one => request.PartitionIds is null || request.PartitionIds.Contains(one.Index))
            .Select(one => new TopicPartition(topic.Name, one.Index))];
        var offsets = await OffsetsAsync(gateway, request, partitions, context.RequestAborted);
        var before = await gateway.Admin.ListGroupOffsetsAsync(id, requireStable: false, context.RequestAborted);
        if (!request.ValidateOnly)
            await new OffsetEditor(gateway.Admin, id, context.AddWarning).ResetAsync(offsets.ToDictionary(
                one => one.Key, one => new OffsetAndMetadata(one.Value)), isShare: false, context.RequestAborted);
        return new(new ResetOffsetsResponse([.. partitions.Select(one => new ResetOffset(one.Topic, one.Partition,
            before.TryGetValue(one, out var old) ? old.Offset : null, offsets[one]))]));
    }

    private static async Task<Dictionary<TopicPartition, long>> OffsetsAsync(ClusterGateway gateway,
        ResetOffsetsRequest request, TopicPartition[] partitions, CancellationToken cancellation)
    {
        var ends = await ListAsync(gateway, partitions, OffsetSpec.Latest, cancellation);
        var starts = await ListAsync(gateway, partitions, OffsetSpec.Earliest, cancellation);
        switch (request.To?.ToUpperInvariant())
        {
            case "EARLIEST":
                return starts;
            case "LATEST":
                return ends;
            case "OFFSET" when request.Offset is { } offset:
                return partitions.ToDictionary(one => one, one => Math.Clamp(offset, starts[one], ends[one]));
            case "TIMESTAMP" when request.Timestamp is { } time:
                var spec = OffsetSpec.ForTimestamp(Math.Max(0, time.ToUnixTimeMilliseconds()));
                var found = await ListAsync(gateway, partitions, spec, cancellation);
                return partitions.ToDictionary(one => one, one => found[one] >= 0 ? found[one] : ends[one]);
            default:
                throw ProblemException.Invalid($"to '{request.To}': use EARLIEST, LATEST, OFFSET with an offset, or TIMESTAMP with a timestamp.");
        }
    }

    private static async Task<Dictionary<TopicPartition, long>> ListAsync(ClusterGateway gateway,
        TopicPartition[] partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        var found = await gateway.Admin.ListOffsetsAsync(partitions, spec, cancellation);
        if (found.Select(one => one.Value.Error).FirstOrDefault(one => one != ErrorCode.None) is var error
            && error != ErrorCode.None)
            throw new ProblemException(KafkaProblems.CodeOf(error), error.Describe());
        return found.ToDictionary(one => one.Key, one => one.Value.Offset);
    }

    private static void CheckEmpty(GroupDescription group)
    {
        if (group.Members.Count > 0)
            throw new ProblemException(StatusCodes.Status409Conflict,
                $"The group '{group.GroupId}' has {group.Members.Count} members; stop them first.");
    }
}
