namespace Platform.Operations.Monitoring;

/// <summary>The latest points of some curves that share a time axis, in arrays that grow up to a fixed size. Not thread-safe.</summary>
internal sealed class SeriesRing(int capacity, int curves)
{
    private const int FirstRoom = 4;

    private long[] _times = new long[Math.Min(FirstRoom, capacity)];
    private float[] _values = new float[Math.Min(FirstRoom, capacity) * curves];
    private int _next;

    public int Count { get; private set; }

    public void Add(long atMs, ReadOnlySpan<double?> values)
    {
        if (Count == _times.Length && Count < capacity)
            Grow();
        _times[_next] = atMs;
        for (var curve = 0; curve < curves; curve++)
            _values[_next * curves + curve] = Stored(values[curve]);
        _next = (_next + 1) % _times.Length;
        Count = Math.Min(Count + 1, capacity);
    }

    /// <summary>Whether the last two points have these values.</summary>
    public bool EndsLevelAt(ReadOnlySpan<double?> values)
    {
        if (Count < 2)
            return false;
        for (var curve = 0; curve < curves; curve++)
            if (!_values[Slot(Count - 1) * curves + curve].Equals(Stored(values[curve]))
                || !_values[Slot(Count - 2) * curves + curve].Equals(Stored(values[curve])))
                return false;
        return true;
    }

    /// <summary>Moves the last point to this time.</summary>
    public void MoveLast(long atMs) => _times[Slot(Count - 1)] = atMs;

    /// <summary>All points, oldest first.</summary>
    public ChartFrame ToFrame()
    {
        var times = new long[Count];
        var values = new double?[curves][];
        for (var curve = 0; curve < curves; curve++)
            values[curve] = new double?[Count];
        for (var i = 0; i < Count; i++)
        {
            times[i] = _times[Slot(i)];
            for (var curve = 0; curve < curves; curve++)
                values[curve][i] = _values[Slot(i) * curves + curve] is var value && float.IsNaN(value)
                    ? null : Math.Round(value, 2);
        }
        return new ChartFrame(times, values);
    }

    private static float Stored(double? value) => (float?)value ?? float.NaN;

    private int Slot(int index) => (_next - Count + index + _times.Length) % _times.Length;

    // The oldest point is the first one until the arrays have their full size.
    private void Grow()
    {
        _next = Count;
        var room = Math.Min(2 * Count, capacity);
        Array.Resize(ref _times, room);
        Array.Resize(ref _values, room * curves);
    }
}
