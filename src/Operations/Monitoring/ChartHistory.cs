namespace Platform.Operations.Monitoring;

/// <summary>The curves of the last minutes, for charts that have just been opened. Safe for concurrent use.</summary>
internal sealed class ChartHistory
{
    /// <summary>Seconds kept of the cluster: a quarter of an hour.</summary>
    public const int ClusterSeconds = 900;

    /// <summary>Seconds kept of each broker, topic and group: five minutes.</summary>
    public const int ItemSeconds = 300;

    /// <summary>
    /// Most topics and groups that have a history; further ones are drawn from when they are looked at.
    /// </summary>
    public const int MaxItems = 2_000;

    private readonly Lock _lock = new();
    private readonly LiveSeries _cluster = new(ClusterSeconds, ChartSeries.ClusterCurves);
    private readonly DayHistory _day = new(ChartSeries.ClusterCurves);
    private Dictionary<string, LiveSeries> _items = new(StringComparer.Ordinal);

    /// <summary>Adds the points of a snapshot. Returns the minute of the cluster that has ended with it, or null.</summary>
    public MinutePoint? Add(ClusterSnapshot snapshot)
    {
        lock (_lock)
        {
            var cluster = ChartSeries.ClusterPoint(snapshot);
            _cluster.Add(snapshot.TakenAtMs, cluster);
            var minute = _day.Add(snapshot.TakenAtMs, cluster);
            var kept = new Dictionary<string, LiveSeries>(StringComparer.Ordinal);
            foreach (var broker in snapshot.Brokers)
                Add(kept, ChartSeries.Broker(broker.Id), snapshot.TakenAtMs, ChartSeries.BrokerPoint(broker));
            foreach (var topic in snapshot.Topics.Take(MaxItems - kept.Count))
                Add(kept, ChartSeries.Topic(topic.Name), snapshot.TakenAtMs, ChartSeries.TopicPoint(snapshot, topic));
            foreach (var group in snapshot.Groups.Take(MaxItems - kept.Count))
                Add(kept, ChartSeries.Group(group.GroupId), snapshot.TakenAtMs, ChartSeries.GroupPoint(group));
            _items = kept;
            return minute;
        }
    }

    /// <summary>The cluster did not answer at this time.</summary>
    public void AddGap(long atMs)
    {
        lock (_lock)
        {
            _cluster.AddGap(atMs);
            foreach (var series in _items.Values)
                series.AddGap(atMs);
        }
    }

    /// <summary>Adds a minute of which somebody else tells.</summary>
    public void Add(MinutePoint minute)
    {
        lock (_lock)
            _day.Add(minute);
    }

    private void Add(Dictionary<string, LiveSeries> kept, string name, long atMs, double?[] point)
    {
        var series = _items.GetValueOrDefault(name) ?? new LiveSeries(ItemSeconds, point.Length);
        series.Add(atMs, point);
        kept[name] = series;
    }

    /// <summary>The curves of this name so far; without points when there are none.</summary>
    public ChartFrame Get(string series)
    {
        lock (_lock)
        {
            if (series == ChartSeries.Cluster)
                return _cluster.ToFrame();
            if (series == ChartSeries.ClusterDay)
                return _day.ToFrame();
            return _items.TryGetValue(series, out var curves) ? curves.ToFrame() : ChartFrame.Empty;
        }
    }

    /// <summary>The newest point of a snapshot; without points when the topic or group is gone.</summary>
    public static ChartFrame Latest(ClusterSnapshot snapshot, string series)
    {
        var id = series[(series.IndexOf(':') + 1)..];
        double?[]? point = null;
        if (series == ChartSeries.Cluster)
            point = ChartSeries.ClusterPoint(snapshot);
        else if (snapshot.Brokers.FirstOrDefault(broker => ChartSeries.Broker(broker.Id) == series) is { } broker)
            point = ChartSeries.BrokerPoint(broker);
        else if (series == ChartSeries.Topic(id) && snapshot.Topic(id) is { } topic)
            point = ChartSeries.TopicPoint(snapshot, topic);
        else if (series == ChartSeries.Group(id) && snapshot.Group(id) is { } group)
            point = ChartSeries.GroupPoint(group);
        if (point is null)
            return ChartFrame.Empty;
        return new ChartFrame([snapshot.TakenAtMs], [.. point.Select(value => new[] { Rounded(value) })]);
    }

    private static double? Rounded(double? value) => value is null ? null : Math.Round(value.Value, 2);
}
