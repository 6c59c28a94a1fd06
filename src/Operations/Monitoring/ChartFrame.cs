namespace Platform.Operations.Monitoring;

/// <summary>Points of some curves that share a time axis, as they are sent to a browser.</summary>
/// <param name="Times">Times in ms since 1970, ascending. A point holds for the time since the one before.</param>
/// <param name="Values">One row per curve, as long as <paramref name="Times"/>; null where nothing is known.</param>
public sealed record ChartFrame(long[] Times, double?[][] Values)
{
    internal static ChartFrame Empty { get; } = new([], []);

    /// <summary>The first curve of each frame, on one time axis.</summary>
    internal static ChartFrame Combine(IReadOnlyList<ChartFrame> frames)
    {
        long[] times = [.. frames.SelectMany(static frame => frame.Times).Distinct().Order()];
        return new ChartFrame(times, [.. frames.Select(frame => Array.ConvertAll(times, frame.FirstCurveAt))]);
    }

    /// <summary>The points that overlap a time range, and the one before them.</summary>
    internal ChartFrame Between(long fromMs, long toMs)
    {
        var first = Math.Max(0, Times.Count(time => time <= fromMs) - 1);
        var end = Math.Min(Times.Length, Times.Count(time => time < toMs) + 1);
        return Slice(first..end);
    }

    /// <summary>The points that have ended by a time.</summary>
    internal ChartFrame Until(long toMs) => Slice(..Times.Count(time => time <= toMs));

    /// <summary>These points, and then the later points of another frame.</summary>
    internal ChartFrame Then(ChartFrame next)
    {
        if (Times.Length == 0)
            return next;
        var skipped = next.Times.Count(time => time <= Times[^1]);
        var curves = Enumerable.Range(0, Math.Max(Values.Length, next.Values.Length));
        return new ChartFrame(
            [.. Times, .. next.Times[skipped..]],
            [.. curves.Select(curve => Row(curve).Concat(next.Row(curve).Skip(skipped)).ToArray())]);
    }

    private ChartFrame Slice(Range points) => new(Times[points], [.. Values.Select(row => row[points])]);

    private double?[] Row(int curve) => Values.ElementAtOrDefault(curve) ?? new double?[Times.Length];

    private double? FirstCurveAt(long atMs)
    {
        var index = Array.BinarySearch(Times, atMs);
        if (index >= 0)
            return Values[0][index];
        return ~index == 0 || ~index == Times.Length ? null : Values[0][~index];
    }
}
