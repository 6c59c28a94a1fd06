using Platform.Api.Queues;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Monitoring;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Queues;

/// <summary>Redrives dead letters for one user. It checks the user's role and writes the audit entry.</summary>
internal sealed class QueueCommands(Viewer viewer, QueueConnection connection, AuditTrail audit)
{
    // A redrive and its preview can read the whole dead-letter topic.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public async Task<(RedriveResponse? Preview, string? Error)> PreviewAsync(string queue, RedriveRequest selection)
    {
        if (viewer.WhyNot(Change.Group, queue) is { } denial)
            return (null, denial);
        return await connection.Within(Timeout).AskAsync("preview the redrive",
            cancellation => connection.Client.RedriveAsync(queue, selection with { DryRun = true }, cancellation));
    }

    /// <summary>Redrives the selection, without the dead letters that are newer than the preview.</summary>
    public async Task<(RedriveResponse? Result, string? Error)> RedriveAsync(
        string queue, RedriveRequest selection, RedriveResponse preview)
    {
        var request = selection with { EndOffset = preview.EndOffset };
        RedriveResponse? result = null;
        var error = viewer.WhyNot(Change.Group, queue);
        error ??= await connection.Within(Timeout).ChangeAsync("complete the redrive",
            async cancellation => result = await connection.Client.RedriveAsync(queue, request, cancellation));
        audit.Add(viewer.Actor, $"redrive {Words.Count((result ?? preview).Count, "dead letter")}", queue, error);
        return (result, error);
    }
}
