using System.Collections.Immutable;

namespace Platform.Operations.Monitoring;

/// <summary>A partition's end at some moment.</summary>
internal readonly record struct EndMark(long End, long AtMs);

/// <summary>
/// How long a group is behind in one partition: it remembers when the partition's end was where, and looks up when the end passed the group's
/// place. That costs no request, so it serves for groups that keep up and for records that cannot be read or have no timestamp.
/// </summary>
/// <param name="Marks">Ends beyond the group's place, the oldest first.</param>
internal readonly record struct LagAge(ImmutableArray<EndMark> Marks)
{
    /// <summary>Most ends that are remembered; with more of them every second one goes, which costs precision and not reach.</summary>
    private const int MaxMarks = 24;

    public static LagAge None { get; } = new([]);

    /// <summary>The age after another look.</summary>
    public LagAge Next(long committed, long end, long nowMs)
    {
        if (committed >= end)
            return None;
        var ahead = Marks.RemoveAll(mark => mark.End <= committed);
        if (ahead.Length > 0 && ahead[^1].End == end)
            return new(ahead);
        return new((ahead.Length < MaxMarks ? ahead : [.. ahead.Where(static (_, index) => index % 2 == 0)]).Add(new(end, nowMs)));
    }

    /// <summary>Milliseconds since the next record to read was written, or since the group is watched.</summary>
    public long Ms(long nowMs) => Marks.Length == 0 ? 0 : nowMs - Marks[0].AtMs;
}
