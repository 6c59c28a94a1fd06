using Platform.Api.Queues;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Queues;

/// <summary>Decides which details of a queue a user may see.</summary>
internal sealed class QueueAccess(DashboardOptions options, Viewer viewer)
{
    private readonly MaskingRule[] _rules = [.. options.Masking.Select(MaskingRule.Parse)];

    /// <summary>The reason to hide the errors of the queue's workers and webhook, or null.</summary>
    public string? WhyErrorsHidden(QueueDescription queue)
    {
        if (viewer.WhyNotRead() is { } denial)
            return $"Errors can quote a message, so they are hidden. {denial}";
        if (_rules.Any(rule => rule.MayCoverRecordsOf(queue.TopicName) || rule.Covers(queue.DeadLetterTopicName)))
            return "Errors can quote a message that a masking rule covers, so they are hidden. Use platform queues.";
        return null;
    }

    public string VisibleError(QueueDescription queue, string? error)
    {
        if (error is null)
            return Fmt.Unknown;
        return WhyErrorsHidden(queue) is null ? error : MaskingRule.Hidden;
    }

    /// <summary>Many services put a token into the path of a webhook's URL, so only admins see the path.</summary>
    public string VisibleUrl(WebhookDescription webhook)
    {
        if (viewer.May(Change.Cluster))
            return webhook.Url;
        return Uri.TryCreate(webhook.Url, UriKind.Absolute, out var url)
            ? $"{url.Scheme}://{url.Authority}/{MaskingRule.Hidden}"
            : MaskingRule.Hidden;
    }
}
