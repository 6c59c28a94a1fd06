using System.Globalization;
using System.Text.RegularExpressions;

namespace Platform.Client.Observability;

/// <summary>The same thing that happened to many partitions at once, as when a broker dies: one line of the story.</summary>
/// <param name="First">The first of them, which stands for all.</param>
/// <param name="Others">The others, in their order.</param>
public sealed partial record ClusterEventGroup(ClusterEventView First, IReadOnlyList<ClusterEventView> Others)
{
    private const long TogetherMs = 5_000;
    private const string Group = "group";

    /// <summary>Partitions that it happened to besides the one that <see cref="First"/> names. Every node tells of all, and which of
    /// them it names differs.</summary>
    public int More => Noun == Group ? Others.Count : Others.Prepend(First).SelectMany(told => told.Nodes.Select(node => (node, told.Count)))
        .GroupBy(told => told.node).Max(node => node.Sum(told => told.Count)) - 1;

    /// <summary><see cref="More"/> with its noun.</summary>
    public string MoreInWords => string.Create(CultureInfo.InvariantCulture, $"{More:N0} more {Noun}{(More == 1 ? "" : "s")}");

    private string Noun => First.Kind.StartsWith("Topic", StringComparison.Ordinal) ? "topic"
        : First.Kind.StartsWith("Group", StringComparison.Ordinal) ? Group
        : First.Kind.StartsWith("Setting", StringComparison.Ordinal) ? "config" : "partition";

    /// <summary>Joins events that differ in their partition only and came within seconds; the oldest first.</summary>
    /// <param name="events">Events, the oldest first.</param>
    public static IReadOnlyList<ClusterEventGroup> Of(IEnumerable<ClusterEventView> events)
    {
        var groups = new List<List<ClusterEventView>>();
        var open = new Dictionary<string, List<ClusterEventView>>();
        foreach (var told in events)
        {
            var what = WhatHappened(told);
            if (open.TryGetValue(what, out var group) && told.TimeMs - group[0].TimeMs <= TogetherMs)
                group.Add(told);
            else
                groups.Add(open[what] = [told]);
        }
        return [.. groups.Select(group => new ClusterEventGroup(group[0], group[1..]))];
    }

    // The sentence without the partition and its replicas. Brokers are few, and each is told of.
    private static string WhatHappened(ClusterEventView told) => told.Kind.StartsWith("Broker", StringComparison.Ordinal)
        ? told.Text
        : Replicas().Replace(told.Text.Replace(told.Subject, "", StringComparison.Ordinal), "");

    [GeneratedRegex(@"\[[\d ]*\]")]
    private static partial Regex Replicas();
}
