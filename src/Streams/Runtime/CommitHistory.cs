using Platform.Client.Admin;

namespace Platform.Streams.Runtime;

/// <summary>The last commits of all tasks, as the group and the position topic have them.</summary>
internal sealed record CommitHistory(
    IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> GroupOffsets, IReadOnlyDictionary<string, string> Positions)
{
    /// <summary>Waits for pending commits, whose changelog records are then below the log end offsets.</summary>
    public static async Task<CommitHistory> ReadAsync(AppRuntime app, CancellationToken cancellation)
    {
        var offsets = await app.Admin.ListGroupOffsetsAsync(app.Plan.ApplicationId, requireStable: true, cancellation);
        var positions = app.PositionTopic is { } topic ? await topic.ReadAsync(app, cancellation) : [];
        return new(offsets.Where(static offset => offset.Value.Offset >= 0).ToDictionary(), positions);
    }
}
