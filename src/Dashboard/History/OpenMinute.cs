using Platform.Operations.Monitoring;

namespace Platform.Dashboard.History;

/// <summary>Downsamples the snapshots of the current minute. Not thread-safe.</summary>
internal sealed class OpenMinute
{
    private const long MaxSampleMs = 1_000 * SamplePlan.LongestPauseSeconds;

    // By prefix and id, so that a sample builds no names. The entries are reused from minute to minute.
    private readonly Dictionary<(string Prefix, string Id), Entry> _entries = [];
    private long _sampledAtMs;

    /// <summary>The start of the minute; null before its first sample.</summary>
    public long? StartMs { get; private set; }

    public void Add(ClusterSnapshot snapshot)
    {
        StartMs ??= HistoryLevel.Minutes.BlockStart(snapshot.TakenAtMs);
        var durationMs = Math.Clamp(snapshot.TakenAtMs - _sampledAtMs, 1, MaxSampleMs);
        _sampledAtMs = snapshot.TakenAtMs;
        Add(ChartSeries.Cluster, "", ChartSeries.ClusterPoint(snapshot), durationMs, isRanked: false);
        foreach (var broker in snapshot.Brokers)
            Add(ChartSeries.BrokerPrefix, $"{broker.Id}", ChartSeries.BrokerPoint(broker), durationMs, isRanked: false);
        foreach (var topic in snapshot.Topics)
        {
            var point = ChartSeries.TopicPoint(snapshot, topic);
            Add(ChartSeries.TopicPrefix, topic.Name, point, durationMs, !topic.IsHidden);
        }
        foreach (var group in snapshot.Groups)
        {
            var isRanked = !group.IsInternal;
            Add(ChartSeries.GroupPrefix, group.GroupId, ChartSeries.GroupPoint(group), durationMs, isRanked);
        }
    }

    /// <summary>The page of a shard with the samples so far.</summary>
    public byte[] PageOf(int shard) => HistoryPage.Encode(shard == HistoryPage.RankingShard
        ? RankingEntries()
        : _entries.Values.Where(entry => entry.Shard == shard).Select(static entry => entry.Points));

    /// <summary>Ends the minute. Returns null if it has no sample.</summary>
    public RecordedMinute? Close()
    {
        if (StartMs is not { } startMs)
            return null;
        foreach (var (key, entry) in _entries)
        {
            if (!entry.Points.HasData)
                _entries.Remove(key);
        }
        var pages = _entries.Values.GroupBy(static entry => entry.Shard, static entry => entry.Points)
            .ToDictionary(static shard => shard.Key, HistoryPage.Encode);
        pages[HistoryPage.RankingShard] = PageOf(HistoryPage.RankingShard);
        foreach (var entry in _entries.Values)
            entry.Points.Clear();
        StartMs = null;
        return new RecordedMinute(startMs, pages);
    }

    private IEnumerable<SeriesPoints> RankingEntries() => Ranking.All.SelectMany(ranking => Ranking.EntriesOf(
        from pair in _entries
        where pair.Value.IsRanked && pair.Key.Prefix == ranking.SeriesPrefix
        select pair.Value.Points));

    private void Add(string prefix, string id, double?[] point, long durationMs, bool isRanked)
    {
        if (!_entries.TryGetValue((prefix, id), out var entry))
        {
            if (prefix.Length + id.Length > ChartSeries.MaxNameLength)
                return;
            var points = new SeriesPoints(prefix + id, point.Length, count: 1);
            _entries[(prefix, id)] = entry = new Entry(points, HistoryPage.ShardOf(points.Name), isRanked);
        }
        for (var curve = 0; curve < point.Length; curve++)
            entry.Points.Add(curve, point: 0, (float?)point[curve] ?? float.NaN, durationMs);
    }

    private readonly record struct Entry(SeriesPoints Points, int Shard, bool IsRanked);
}

/// <summary>A block of <see cref="HistoryLevel.Minutes"/>, with the pages of the shards that have series.</summary>
internal sealed record RecordedMinute(long StartMs, IReadOnlyDictionary<int, byte[]> Pages)
{
    public int Bytes { get; } = Pages.Values.Sum(static page => page.Length);
}
