using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.ConsumerGroups;

/// <summary>The offsets to reset a group to. The group must have no members.</summary>
/// <param name="TopicName">The topic.</param>
/// <param name="To">EARLIEST, LATEST, OFFSET, TIMESTAMP, SHIFT or GROUP.</param>
/// <param name="PartitionIds">The partitions to reset. The default is all partitions of the topic.</param>
/// <param name="Offset">The offset for OFFSET, and the number of records for SHIFT. A negative shift rewinds.</param>
/// <param name="Timestamp">For TIMESTAMP: selects the first record at or after this time, or the log end offset if there is none.</param>
/// <param name="ValidateOnly">Validate the request without applying it.</param>
/// <param name="SourceGroupId">For GROUP: the group whose offsets are copied.</param>
/// <param name="IsShareGroup">Create the group as a share group if it does not exist.</param>
internal sealed record ResetOffsetsRequest(
    string TopicName, string To, IReadOnlyList<int>? PartitionIds = null, long? Offset = null,
    DateTimeOffset? Timestamp = null, bool ValidateOnly = false, string? SourceGroupId = null,
    bool IsShareGroup = false);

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
        var topic = await TopicEndpoints.RequireAsync(gateway, request.TopicName, context.RequestAborted);
        var reset = new OffsetReset(PathSegment.Decode(groupId), TargetOf(request))
        {
            Topic = topic.Name,
            Partitions = request.PartitionIds,
            CreatesShareGroup = request.IsShareGroup,
        };
        var rows = await reset.RunAsync(gateway.Admin, request.ValidateOnly, context.AddWarning, context.RequestAborted);
        return new(new ResetOffsetsResponse(
            [.. rows.Select(row => new ResetOffset(row.Partition.Topic, row.Partition.Partition, row.Now, row.Next))]));
    }

    private static ResetWish TargetOf(ResetOffsetsRequest request) => request.To?.ToUpperInvariant() switch
    {
        "EARLIEST" => new(ResetTo.Earliest),
        "LATEST" => new(ResetTo.Latest),
        "OFFSET" when request.Offset is { } offset => new(ResetTo.Offset, offset),
        "SHIFT" when request.Offset is { } distance => new(ResetTo.By, distance),
        "TIMESTAMP" when request.Timestamp is { } time => new(ResetTo.Time, time.ToUnixTimeMilliseconds()),
        "GROUP" when request.SourceGroupId is { } other => new(ResetTo.Group, Other: other),
        _ => throw ProblemException.Invalid($"to '{request.To}': use EARLIEST, LATEST, OFFSET or SHIFT with an offset, "
            + "TIMESTAMP with a timestamp, or GROUP with a source_group_id."),
    };

    private static void CheckEmpty(GroupDescription group)
    {
        if (group.Members.Count > 0)
            throw new ProblemException(StatusCodes.Status409Conflict,
                $"The group '{group.GroupId}' has {group.Members.Count} members; stop them first.");
    }
}
