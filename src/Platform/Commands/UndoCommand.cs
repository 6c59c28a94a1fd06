using System.Globalization;

namespace Platform.Commands;

/// <summary>`platform groups history` and `undo`, for groups of every type.</summary>
internal static class UndoCommand
{
    private static readonly Argument<string> Group = new("group") { Description = "Id of the group." };

    private static readonly Argument<string?> OptionalGroup = new("group")
    {
        Description = "Id of the group. Default: all groups.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<long?> Change = new("--change") { Description = "Id of the change, as history shows it. Default: the latest change." };

    public static Command CreateHistory() =>
        ClientCommand.ForAdmin("history", "List the offset resets and deletions that can be undone.", HistoryAsync, OptionalGroup);

    public static Command Create(Option<bool> dryRun) => ClientCommand.ForAdmin("undo",
        "Restore the offsets from before a reset or deletion. The group must have no members.",
        (admin, parsed, output, cancellation) => UndoAsync(admin, parsed, parsed.GetValue(dryRun), output, cancellation), Group, Change, dryRun);

    private static async Task HistoryAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var changes = await admin.ListOffsetChangesAsync(parsed.GetValue(OptionalGroup), cancellation);
        var rows = changes.Select(change => new
        {
            Change = change.Id,
            change.Time,
            Group = change.GroupId,
            change.Action,
            change.Topics,
            Partitions = change.Previous.Count,
        }).ToList();
        output.Rows(rows, ("CHANGE", r => r.Change), ("TIME", r => Format(r.Time)), ("GROUP", r => r.Group), ("ACTION", r => r.Action),
            ("PARTITIONS", r => r.Partitions), ("TOPICS", r => string.Join(',', r.Topics)));
    }

    private static async Task UndoAsync(AdminClient admin, ParseResult parsed, bool isDryRun, Output output, CancellationToken cancellation)
    {
        var groupId = parsed.GetValue(Group)!;
        var changeId = parsed.GetValue(Change);
        var plan = await admin.PlanUndoAsync(groupId, changeId, cancellation) ?? throw new UnfinishedException(changeId is null
            ? $"group {groupId} has no change to undo. The history covers {OffsetHistoryTopic.RetentionDays} days, and only changes made with Platform's tools"
            : $"group {groupId} has no change {changeId}; 'platform groups history' lists the changes");
        plan.Validate();
        if (!isDryRun)
            await plan.ApplyAsync(admin, Output.Warning, cancellation);
        if (!output.IsJson)
            Output.Line($"{(isDryRun ? "would undo" : "undid")} change {plan.Change.Id}: {plan.Change.Action} at {Format(plan.Change.Time)}");
        var rows = plan.Rows.Select(row => new
        {
            row.Partition.Topic,
            row.Partition.Partition,
            OldOffset = row.Current,
            Offset = row.Next,
            row.Outcome,
            row.Note,
        }).ToList();
        output.Rows(rows, ("TOPIC", r => r.Topic), ("PARTITION", r => r.Partition), ("OLD OFFSET", r => r.OldOffset), ("NEW OFFSET", r => r.Offset),
            ("NOTE", r => r.Note ?? ""));
    }

    private static string Format(DateTimeOffset time) => time.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
