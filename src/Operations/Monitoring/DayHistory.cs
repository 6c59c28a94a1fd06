namespace Platform.Operations.Monitoring;

/// <summary>The average of a minute.</summary>
/// <param name="AtMs">Its end, in ms since 1970.</param>
/// <param name="Values">One value a curve; null where nothing is known.</param>
public sealed record MinutePoint(long AtMs, double?[] Values);

/// <summary>The curves of the last day, a point a minute. Not thread-safe.</summary>
internal sealed class DayHistory(int curves)
{
    /// <summary>Minutes of a day.</summary>
    public const int Minutes = 1_440;

    private const long MinuteMs = 60_000;
    private readonly SortedList<long, double?[]> _minutes = [];
    private readonly List<double?[]> _seconds = [];
    private long _minute;

    /// <summary>Adds the point of a second. Returns the minute that has ended with it, or null.</summary>
    public MinutePoint? Add(long atMs, double?[] point)
    {
        MinutePoint? ended = null;
        if (atMs / MinuteMs != _minute && _seconds.Count > 0)
        {
            ended = new MinutePoint((_minute + 1) * MinuteMs, [.. Enumerable.Range(0, curves).Select(curve => _seconds.Average(second => second[curve]))]);
            Add(ended);
            _seconds.Clear();
        }
        _minute = atMs / MinuteMs;
        _seconds.Add(point);
        return ended;
    }

    /// <summary>Adds a minute, unless it is known. Stored minutes can arrive after the first sampled one.</summary>
    public void Add(MinutePoint minute)
    {
        if (minute.Values is null || minute.Values.Length > curves)
            return;
        // An earlier release stored fewer curves.
        _minutes.TryAdd(minute.AtMs, [.. minute.Values, .. new double?[curves - minute.Values.Length]]);
        if (_minutes.Count > Minutes)
            _minutes.RemoveAt(0);
    }

    /// <summary>All minutes, the oldest first.</summary>
    public ChartFrame ToFrame() => new(
        [.. _minutes.Keys],
        [.. Enumerable.Range(0, curves).Select(curve => _minutes.Values.Select(point => point[curve]).ToArray())]);
}
