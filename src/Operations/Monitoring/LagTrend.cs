using System.Collections.Immutable;

namespace Platform.Operations.Monitoring;

/// <summary>
/// Whether lag grows: the median of the slopes between all pairs of points, which single jumps do not move.
/// </summary>
public static class LagTrend
{
    /// <summary>Points that are kept of a group.</summary>
    public const int MaxPoints = 60;

    /// <summary>The shortest time between two points, in ms. Rare commits give one point each.</summary>
    public const long WindowMs = 10_000;

    /// <summary>Lag of up to this many seconds of reading is what commits every few seconds look like.</summary>
    public const int NormalLagSeconds = 6;

    /// <summary>Change in records per second below which lag is taken to be steady.</summary>
    public const double MinSlope = 1;

    /// <summary>Change below this part of what is read is noise.</summary>
    public const double MinShare = 0.01;

    private const int MinPoints = 5;

    /// <summary>Appends a point, and drops those that are too old to describe the current trend.</summary>
    internal static ImmutableArray<LagPoint> Append(ImmutableArray<LagPoint> points, LagPoint point)
    {
        var expired = points.Count(earlier => point.AtMs - earlier.AtMs >= MaxPoints * WindowMs);
        var dropped = Math.Min(expired, Math.Max(0, points.Length + 1 - MinPoints));
        return points.RemoveRange(0, dropped).Add(point);
    }

    /// <summary>
    /// Records per second by which the lag changes (Theil-Sen); null when there are fewer than five points.
    /// </summary>
    public static double? Slope(ReadOnlySpan<LagPoint> points)
    {
        if (points.Length < MinPoints)
            return null;
        var slopes = new List<double>(points.Length * (points.Length - 1) / 2);
        for (var i = 0; i < points.Length; i++)
            for (var j = i + 1; j < points.Length; j++)
                if (points[j].AtMs > points[i].AtMs)
                    slopes.Add((points[j].Lag - points[i].Lag) * 1000.0 / (points[j].AtMs - points[i].AtMs));
        if (slopes.Count == 0)
            return null;
        slopes.Sort();
        var middle = slopes.Count / 2;
        return slopes.Count % 2 == 1 ? slopes[middle] : (slopes[middle - 1] + slopes[middle]) / 2;
    }
}
