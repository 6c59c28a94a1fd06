using Platform.Client.Observability;
using Platform.Dashboard.History;

namespace Platform.Dashboard.Shared;

/// <summary>An event on the time axis of a chart.</summary>
internal sealed record ChartMarker(long TimeMs, string? Level, string Text, bool IsOfGroup)
{
    private const int MaxShown = 100;
    private const int MaxPerGroup = 4;

    /// <summary>The markers of a time range. Frequent events of one consumer group share a few markers.</summary>
    /// <param name="events">Events, the newest first.</param>
    /// <param name="range">The range of the charts.</param>
    /// <param name="nowMs">The current time.</param>
    public static List<ChartMarker> Of(IEnumerable<ClusterEventView> events, TimeRange range, long nowMs)
    {
        var (fromMs, toMs) = range.At(nowMs);
        var partMs = (toMs - fromMs) / MaxPerGroup;
        var byKind = events.Where(one => range.Contains(one.TimeMs, nowMs)).ToLookup(IsGroupEvent);
        var ofCluster = ClusterEventGroup.Of(byKind[false].Reverse()).Reverse().Take(MaxShown)
            .Select(same => Of(same.First, same.More > 0 ? $" Also for {same.MoreInWords}." : ""));
        var ofGroups = byKind[true].GroupBy(one => (one.Subject, one.TimeMs / partMs)).Take(MaxShown)
            .Select(same => Of(same.Last(), same.Count() > 1 ? $" Further events: {same.Count() - 1}." : ""));
        return [.. ofCluster, .. ofGroups];
    }

    public static bool IsGroupEvent(ClusterEventView one) => one.Kind.StartsWith("Group", StringComparison.Ordinal);

    private static ChartMarker Of(ClusterEventView first, string more) =>
        new(first.TimeMs, EventLevel.Of(first.Kind), first.Text + more, IsGroupEvent(first));
}
