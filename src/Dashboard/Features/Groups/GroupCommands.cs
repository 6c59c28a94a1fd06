using Platform.Client.Metadata;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;
using Platform.Operations.Records;

namespace Platform.Dashboard.Features.Groups;

/// <summary>What can be done with consumer groups.</summary>
internal static class GroupCommands
{
    public static Task<string?> DeleteGroupAsync(this ClusterCommands commands, string group, Action<string> warn) =>
        commands.ChangeAsync(Change.Group, group, "delete the group", (admin, cancellation) =>
            new OffsetEditor(admin, group, warn).DeleteGroupAsync(cancellation));

    public static Task<string?> ForgetAsync(this ClusterCommands commands, string group, IEnumerable<TopicPartition> partitions, Action<string> warn) =>
        commands.ChangeAsync(Change.Group, group, "delete the offsets", async (admin, cancellation) =>
            await new OffsetEditor(admin, group, warn).DeleteOffsetsAsync([.. partitions], await IsSharedAsync(admin, group, cancellation), cancellation));

    public static Task<string?> ResetAsync(this ClusterCommands commands, string group, IEnumerable<ResetRow> plan, Action<string> warn) =>
        commands.ChangeAsync(Change.Group, group, "reset the offsets", async (admin, cancellation) =>
        {
            // The preview may be from before the group's consumers were stopped.
            var committed = await CommittedAsync(admin, group, cancellation);
            foreach (var row in plan)
            {
                if (committed.TryGetValue(row.Partition, out var offset) && offset >= 0 && row.IsOutdatedBy(offset))
                {
                    throw new KafkaException(ErrorCode.InvalidRequest, $"the group has committed offset {offset} for "
                        + $"{row.Partition} since the preview. Reload the page for a new preview");
                }
            }
            var offsets = plan.ToDictionary(row => row.Partition, row => new OffsetAndMetadata(row.Next));
            await new OffsetEditor(admin, group, warn).ResetAsync(offsets, await IsSharedAsync(admin, group, cancellation), cancellation);
        });

    /// <summary>What a reset would do. Changes nothing.</summary>
    public static Task<(IReadOnlyList<ResetRow>? Answer, string? Error)> PlanAsync(
        this ClusterCommands commands, string group, IReadOnlyList<TopicPartition> partitions, ResetWish wish) =>
        commands.AskAsync("calculate the new offsets", async (admin, cancellation) =>
        {
            var starts = await OffsetsAsync(admin, partitions, OffsetSpec.Earliest, cancellation);
            var ends = await OffsetsAsync(admin, partitions, OffsetSpec.Latest, cancellation);
            var found = wish.To switch
            {
                ResetTo.Time => await OffsetsAsync(admin, partitions, OffsetSpec.ForTimestamp(Math.Max(0, wish.Number)), cancellation),
                ResetTo.Group => await CommittedAsync(admin, wish.Other, cancellation),
                _ => [],
            };
            var plan = ResetPlan.Of(wish, await CommittedAsync(admin, group, cancellation), starts, ends, found);
            var source = new KafkaRecordSource(admin.Cluster, admin);
            var questions = new LimitedQuestions(admin.Cluster.Options.TimeProvider);
            return await new SkippedRecords(source, questions).CountAsync(plan, cancellation);
        });

    private static async Task<Dictionary<TopicPartition, long>> CommittedAsync(AdminClient admin, string group, CancellationToken cancellation) =>
        (await (await IsSharedAsync(admin, group, cancellation)
            ? admin.ListShareGroupOffsetsAsync(group, cancellation)
            : admin.ListGroupOffsetsAsync(group, cancellation: cancellation))).ToDictionary(entry => entry.Key, entry => entry.Value.Offset);

    // Brokers have requests of their own for groups whose members share partitions record by record.
    private static async Task<bool> IsSharedAsync(AdminClient admin, string group, CancellationToken cancellation) =>
        await admin.DescribeShareGroupAsync(group, cancellation) is not null;

    private static async Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        AdminClient admin, IReadOnlyList<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        var offsets = new Dictionary<TopicPartition, long>();
        foreach (var (partition, result) in await admin.ListOffsetsAsync(partitions, spec, cancellation))
        {
            KafkaException.ThrowIfError(result.Error, $"offsets of {partition}");
            offsets[partition] = result.Offset;
        }
        return offsets;
    }
}
