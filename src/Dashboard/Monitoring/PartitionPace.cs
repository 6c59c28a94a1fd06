namespace Platform.Dashboard.Monitoring;

/// <summary>How fast a group moves in one partition. Commits come in bursts, so that speed is taken over some time.</summary>
/// <param name="Committed">What was committed when it was asked last.</param>
/// <param name="MovedAtMs">When it moved last, or had nothing left to read, in ms since 1970.</param>
/// <param name="PerSecond">Records read per second.</param>
/// <param name="FromOffset">Where the time began over which the next speed is taken.</param>
/// <param name="FromMs">When that was.</param>
internal readonly record struct PartitionPace(long Committed, long MovedAtMs, double PerSecond, long FromOffset, long FromMs)
{
    private const long WindowMs = 10_000;

    /// <summary>The partition's end when the group was asked, or -1: with a later one the lag would grow until the group's next turn.</summary>
    public long End { get; init; }

    /// <summary>How long the group is behind.</summary>
    public LagAge Age { get; init; } = LagAge.None;

    /// <summary>The pace of a partition that is seen for the first time.</summary>
    public static PartitionPace First(long committed, long end, long nowMs) =>
        new(committed, nowMs, 0, committed, nowMs) { Age = LagAge.None.Next(committed, end, nowMs) };

    /// <summary>The pace after another look.</summary>
    public PartitionPace Next(long committed, long end, long nowMs)
    {
        var age = Age.Next(committed, end, nowMs);
        var moved = committed != Committed || committed >= end ? nowMs : MovedAtMs;
        var speed = SnapshotBuilder.PerSecond(committed - FromOffset, nowMs - FromMs);
        // Until a first time has passed, what there is of it must do.
        if (nowMs - FromMs < WindowMs)
            return this with { Committed = committed, MovedAtMs = moved, PerSecond = FromMs == 0 || PerSecond == 0 ? speed : PerSecond, Age = age };
        return new(committed, moved, speed, committed, nowMs) { Age = age };
    }
}
