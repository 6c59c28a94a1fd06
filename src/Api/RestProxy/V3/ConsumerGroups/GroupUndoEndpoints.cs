using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;

namespace Platform.Api.RestProxy.V3.ConsumerGroups;

/// <summary>A reset or deletion that can be undone.</summary>
/// <param name="ChangeId">Identifies the change.</param>
/// <param name="Time">When the change was made.</param>
/// <param name="Action">reset-offsets, delete-offsets, delete-group or undo.</param>
/// <param name="TopicNames">The affected topics.</param>
internal sealed record OffsetChangeData(long ChangeId, DateTimeOffset Time, string Action, IReadOnlyList<string> TopicNames);

/// <summary>The changes of a group, the latest first.</summary>
internal sealed record OffsetHistoryResponse(IReadOnlyList<OffsetChangeData> Data);

/// <summary>The change to undo. The group must have no members.</summary>
/// <param name="ChangeId">The default is the latest change. With an id, the request is safe to retry.</param>
/// <param name="ValidateOnly">Return the offsets without committing them.</param>
internal sealed record UndoOffsetsRequest(long? ChangeId = null, bool ValidateOnly = false);

/// <summary>The offset of a partition before and after the undo. The note explains a partition that was not simply restored.</summary>
internal sealed record UndoneOffset(string TopicName, int PartitionId, long? PreviousOffset, long? Offset, string? Note);

/// <summary>The change that was undone, and the resulting offsets.</summary>
internal sealed record UndoOffsetsResponse(OffsetChangeData Change, IReadOnlyList<UndoneOffset> Data);

/// <summary>The offset history of a group, which also exists for a deleted group.</summary>
internal static class GroupUndoEndpoints
{
    private const int MaxWarningLength = 1_000;

    public static void MapGroupUndo(this RouteGroupBuilder group)
    {
        group.MapGet("/offset-history", ListAsync).WithName("listKafkaConsumerGroupOffsetChanges")
            .WithSummary("List the offset resets and deletions of a consumer group that can be undone");
        group.MapPost("/offsets:undo", UndoAsync).WithName("undoKafkaConsumerGroupOffsetChange")
            .Accepts<UndoOffsetsRequest>(isOptional: true, MediaTypes.Json).WithSummary("Restore the offsets from before a reset or deletion");
    }

    /// <summary>Reports a change that cannot be undone in the Warning header, which also fits a response without a body.</summary>
    public static void AddWarning(this HttpContext context, string warning)
    {
        // The text contains a group id, and a header allows only printable ASCII.
        var text = new StringBuilder();
        foreach (var character in warning.Take(MaxWarningLength))
            text.Append(character is < ' ' or > '~' or '"' or '\\' ? '?' : character);
        context.Response.Headers.Append("Warning", $"299 - \"{text}\"");
    }

    private static async Task<V3Answer<OffsetHistoryResponse>> ListAsync(HttpContext context, ClusterGateway gateway, string clusterId, string groupId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var changes = await gateway.Admin.ListOffsetChangesAsync(PathSegment.Decode(groupId), context.RequestAborted);
        return new(new OffsetHistoryResponse([.. changes.Select(Describe)]));
    }

    private static async Task<V3Answer<UndoOffsetsResponse>> UndoAsync(HttpContext context, ClusterGateway gateway, string clusterId, string groupId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadOptionalAsync<UndoOffsetsRequest>(context) ?? new();
        var id = PathSegment.Decode(groupId);
        var plan = await gateway.Admin.PlanUndoAsync(id, request.ChangeId, context.RequestAborted)
            ?? throw new ProblemException(StatusCodes.Status404NotFound,
                $"The offset history of the group '{id}' has no {(request.ChangeId is { } changeId ? $"change {changeId}" : "changes")}.");
        plan.Validate();
        if (!request.ValidateOnly)
            await plan.ApplyAsync(gateway.Admin, context.AddWarning, context.RequestAborted);
        return new(new UndoOffsetsResponse(Describe(plan.Change),
            [.. plan.Rows.Select(row => new UndoneOffset(row.Partition.Topic, row.Partition.Partition, row.Current, row.Next, row.Note))]));
    }

    private static OffsetChangeData Describe(OffsetChange change) => new(change.Id, change.Time, change.Action, change.Topics);
}
