namespace Platform.Operations.Monitoring;

/// <summary>
/// Curves of the last minutes, a point a second or less often. What does not change takes no room: of thousands of topics most are quiet.
/// Not thread-safe.
/// </summary>
/// <param name="seconds">How far back they reach.</param>
/// <param name="curves">How many there are.</param>
internal sealed class LiveSeries(int seconds, int curves)
{
    /// <summary>Longest time between two points of a frame. Charts draw a gap where there is none for longer.</summary>
    public const long StepMs = 4_000;

    private readonly SeriesRing _changes = new(seconds, curves);

    /// <summary>Adds the averages since the point before.</summary>
    public void Add(long atMs, ReadOnlySpan<double?> values)
    {
        if (_changes.EndsLevelAt(values))
            _changes.MoveLast(atMs);
        else
            _changes.Add(atMs, values);
    }

    /// <summary>Nothing is known of this time.</summary>
    public void AddGap(long atMs) => Add(atMs, new double?[curves]);

    /// <summary>All points, oldest first.</summary>
    public ChartFrame ToFrame()
    {
        var changes = _changes.ToFrame();
        var times = new List<long>();
        var values = Enumerable.Range(0, curves).Select(static _ => new List<double?>()).ToArray();
        var oldest = changes.Times.LastOrDefault() - 1_000L * seconds;
        for (var i = 0; i < changes.Times.Length; i++)
            foreach (var time in TimesUpTo(changes.Times, i, oldest))
            {
                times.Add(time);
                for (var curve = 0; curve < curves; curve++)
                    values[curve].Add(changes.Values[curve][i]);
            }
        return new ChartFrame([.. times], [.. values.Select(static row => row.ToArray())]);
    }

    // An average holds for all of its time, so that it is told again in between. What came before the chart is not gone through: a topic may
    // have been quiet for months.
    private static IEnumerable<long> TimesUpTo(long[] times, int index, long oldest)
    {
        for (var between = index == 0 ? long.MaxValue : Math.Max(times[index - 1], oldest) + StepMs; between < times[index]; between += StepMs)
            yield return between;
        if (times[index] > oldest)
            yield return times[index];
    }
}
