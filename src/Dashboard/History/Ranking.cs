using Platform.Operations.Monitoring;

namespace Platform.Dashboard.History;

/// <summary>
/// The groups or topics with the highest first curve. Each minute stores its leaders as extra entries in one shard, so
/// that the leaders of any time range are found without reading all series.
/// </summary>
/// <param name="Name">The name under which a chart asks for the leaders.</param>
/// <param name="SeriesPrefix">The prefix of the series that it ranks.</param>
internal sealed record Ranking(string Name, string SeriesPrefix)
{
    /// <summary>The number of curves of its chart.</summary>
    public const int Shown = 5;

    private const int StoredPerMinute = 10;
    private const string Marker = "top/";

    public static Ranking Groups { get; } = new("top-groups", ChartSeries.GroupPrefix);

    public static Ranking Topics { get; } = new("top-topics", ChartSeries.TopicPrefix);

    public static IReadOnlyList<Ranking> All { get; } = [Groups, Topics];

    /// <summary>The prefix of its entries.</summary>
    public string EntryPrefix => Marker + SeriesPrefix;

    public static bool IsEntry(string name) => name.StartsWith(Marker, StringComparison.Ordinal);

    /// <summary>The entries to store for the leaders among the series of one minute.</summary>
    public static IEnumerable<SeriesPoints> EntriesOf(IEnumerable<SeriesPoints> minute)
    {
        foreach (var leader in Highest(minute, StoredPerMinute))
        {
            var entry = new SeriesPoints(Marker + leader.Name, curves: 1, count: 1);
            entry.Add(curve: 0, point: 0, leader.Peak, HistoryLevel.MinuteMs);
            yield return entry;
        }
    }

    /// <summary>The series with the highest entries, ordered by name so that their colors rarely change.</summary>
    public static string[] LeadersOf(IEnumerable<SeriesPoints> entries) =>
        [.. Highest(entries, Shown).Select(static entry => entry.Name[Marker.Length..]).Order(StringComparer.Ordinal)];

    private static IEnumerable<SeriesPoints> Highest(IEnumerable<SeriesPoints> all, int count) => all
        .Where(static series => series.Peak > 0)
        .OrderByDescending(static series => series.Peak).ThenBy(static series => series.Name, StringComparer.Ordinal)
        .Take(count);
}
