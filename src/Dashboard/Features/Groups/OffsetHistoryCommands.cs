using MudBlazor;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Groups;

/// <summary>Reads the offset history, and undoes its changes.</summary>
internal static class OffsetHistoryCommands
{
    /// <summary>Ends the text of each dialog that changes offsets.</summary>
    public static string UndoHint { get; } = $"The offset history keeps the previous offsets for {OffsetHistoryTopic.RetentionDays} days.";

    /// <summary>The changes of a group, or of all groups if <paramref name="group"/> is null.</summary>
    public static Task<(IReadOnlyList<OffsetChange>? Answer, string? Error)> ListOffsetChangesAsync(this ClusterCommands commands, string? group) =>
        commands.AskAsync("read the offset history", (admin, cancellation) => admin.ListOffsetChangesAsync(group, cancellation));

    public static Task<(UndoPlan? Answer, string? Error)> PlanUndoAsync(this ClusterCommands commands, OffsetChange change) =>
        commands.AskAsync("calculate the new offsets", async (admin, cancellation) =>
            await UndoPlan.CreateAsync(admin, change, await admin.ListOffsetChangesAsync(change.GroupId, cancellation), cancellation));

    /// <summary>Plans again, because a topic may have changed since the preview.</summary>
    public static Task<string?> UndoAsync(this ClusterCommands commands, OffsetChange change, Action<string> warn) =>
        commands.ChangeAsync(Change.Group, change.GroupId, $"undo offset change {change.Id}", async (admin, cancellation) =>
        {
            var plan = await UndoPlan.CreateAsync(admin, change, history: [], cancellation);
            await plan.ApplyAsync(admin, warn, cancellation);
        });

    /// <summary>Shows a warning until the user closes it.</summary>
    public static void Warn(this ISnackbar snackbar, string warning) =>
        snackbar.Add(warning, Severity.Warning, options => options.RequireInteraction = true);

    public static string Title(this OffsetChange change) => change.Action switch
    {
        OffsetChange.Reset => "Offset reset",
        OffsetChange.DeleteOffsets => "Offset deletion",
        OffsetChange.DeleteGroup => "Group deletion",
        _ => "Undo",
    };
}
