using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>Decides who may see a trace. A trace can quote a record, so the rules for messages apply to it.</summary>
internal sealed class TraceAccess(DashboardOptions options)
{
    private readonly MaskingRule[] _rules = [.. options.Masking.Select(MaskingRule.Parse)];

    /// <summary>The reason to hide the connector's traces from this user, or null.</summary>
    public string? WhyHidden(ConnectorStatus connector, Viewer viewer)
    {
        if (viewer.WhyNotRead() is { } denial)
            return $"The error can quote a message, so it is hidden. {denial}";
        // Without a list of topics, the connector may have failed on a record of any topic.
        var topics = connector.SubscribedTopics;
        return _rules.Any(rule => topics.Count == 0 || topics.Any(rule.MayCoverRecordsOf))
            ? "The error can quote a message that a masking rule covers, so it is hidden. See the worker's log, or run platform connectors describe."
            : null;
    }
}
