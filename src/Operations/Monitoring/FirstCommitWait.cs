namespace Platform.Operations.Monitoring;

/// <summary>
/// A partition that is assigned to a member and has no committed offset. The member may have started at the log end
/// offset, so only the records that arrived since the assignment are known to be lag.
/// </summary>
/// <param name="FirstEnd">The log end offset when the partition was first seen assigned.</param>
/// <param name="End">The log end offset at the group's latest sample.</param>
/// <param name="SinceMs">When no record had arrived for the last time, in ms since 1970.</param>
internal readonly record struct FirstCommitWait(long FirstEnd, long End, long SinceMs)
{
    public long ArrivedRecords => End - FirstEnd;

    public static FirstCommitWait Start(long end, long nowMs) => new(end, end, nowMs);

    // A smaller end means that the log was truncated or the topic recreated.
    public FirstCommitWait Next(long end, long nowMs) =>
        end <= FirstEnd || end < End ? Start(end, nowMs) : this with { End = end };
}
