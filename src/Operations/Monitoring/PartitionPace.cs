namespace Platform.Operations.Monitoring;

/// <summary>The progress of a group in one partition, as of the group's last sample. Times are in ms since 1970.</summary>
internal readonly record struct PartitionPace
{
    private const long RetryReadMs = 60_000;

    /// <summary>The state before the first sample.</summary>
    public static PartitionPace Unseen { get; } = new() { Committed = -1, End = -1, Age = LagAge.None };

    public long Committed { get; private init; }

    /// <summary>The log end offset, or -1. It is as old as <see cref="Committed"/>: a newer one would add lag until the group's next sample.</summary>
    public long End { get; private init; }

    /// <summary>When the group last committed a new offset or had no lag.</summary>
    public long MovedAtMs { get; private init; }

    /// <summary>
    /// The lag that the latest commit left, or null if no commit was seen. It counts only records that existed at the
    /// previous sample, because the commit can be as old as that sample.
    /// </summary>
    public long? LagAtCommit { get; private init; }

    /// <summary>The lag when its consumer last advanced only other partitions; null if it has not.</summary>
    public long? LagAtOwnersCommit { get; init; }

    /// <summary>The consume rate, measured from commit to commit.</summary>
    public OffsetRate Consumed { get; private init; }

    /// <summary>Whether the consumer's position was known twice, so that <see cref="Consumed"/> is measured.</summary>
    public bool HasRate { get; private init; }

    public OffsetRate Produced { get; private init; }

    /// <summary>The result of the last read at <see cref="Position"/>; null if the group has moved since.</summary>
    public NextRecord? NextRecord { get; private init; }

    /// <summary>When the partition was last read for this group; 0 if never.</summary>
    public long ReadAtMs { get; private init; }

    /// <summary>Whether the committed offset is beyond the log end offset.</summary>
    public bool IsOutOfRange { get; private init; }

    /// <summary>Consumer lag; null if the log end offset is unknown or the offset is out of range.
    /// It is 0 if only transaction markers and aborted records remain.</summary>
    public long? Lag
    {
        get
        {
            if (End < 0 || IsOutOfRange)
                return null;
            return FirstUnconsumed >= End ? 0 : End - Position;
        }
    }

    /// <summary>The offset of the next record that the group would receive, as far as it is known.</summary>
    public long FirstUnconsumed => NextRecord?.Offset ?? Position;

    /// <summary>The offsets that retention has deleted before the group committed them.</summary>
    public long ExpiredOffsets => Position - Committed;

    /// <summary>The committed offset, or the log start offset if retention has deleted the records before it.</summary>
    private long Position { get; init; }

    /// <summary>The first log end offset that was seen. The age of records before it cannot be derived from <see cref="Age"/>.</summary>
    private long FirstEnd { get; init; }

    private LagAge Age { get; init; }

    /// <summary>The first committed offset that was seen beyond <see cref="End"/>, and when; the offset is 0 if there is none.</summary>
    private (long Offset, long SeenAtMs) Ahead { get; init; }

    /// <summary>The records in the first commit that was seen, and the wait for it; zeros after the next.</summary>
    private (long Records, long WaitMs) OnlyCommit { get; init; }

    /// <summary>
    /// An upper bound of the consume rate until a second commit gives the rate; null if there is none. The commit
    /// interval is at least as long as the waits that were seen before and after the only commit.
    /// </summary>
    public double? MaxReadPerSecond(long nowMs)
    {
        var intervalMs = Math.Max(OnlyCommit.WaitMs, nowMs - MovedAtMs);
        return OnlyCommit.Records > 0 && intervalMs >= CommitCadence.RareMs
            ? SnapshotBuilder.PerSecond(OnlyCommit.Records, intervalMs)
            : null;
    }

    /// <summary>The state after another sample.</summary>
    public PartitionPace Next(long committed, long start, long end, long nowMs)
    {
        var position = Math.Max(committed, start);
        // A smaller end means that the log was truncated or the topic recreated, so the offsets refer to other records.
        var isSameLog = End >= 0 && end >= End;
        var next = this with
        {
            Committed = committed,
            Position = position,
            End = end,
            FirstEnd = isSameLog ? FirstEnd : end,
            NextRecord = isSameLog && position == Position ? NextRecord : null,
            Produced = isSameLog ? Produced.Next(end, nowMs) : OffsetRate.Start(end, nowMs),
            MovedAtMs = committed == Committed ? MovedAtMs : nowMs,
        };
        if (committed < Committed || !isSameLog)
            next = next with { FirstEnd = end, Age = LagAge.None };
        next = next.WithAge(nowMs);
        var hasCommitted = Committed >= 0 && committed != Committed;
        if (!hasCommitted && next.Lag != 0)
            return next;
        // Only now is the consumer's position known. Between two commits, it can be anywhere up to the log end offset.
        return next with
        {
            LagAtCommit = hasCommitted ? Math.Max(0, Math.Min(End, end) - position) : 0,
            LagAtOwnersCommit = null,
            HasRate = LagAtCommit is not null,
            OnlyCommit = hasCommitted && LagAtCommit is null ? (committed - Committed, nowMs - MovedAtMs) : default,
            Consumed = LagAtCommit is null ? OffsetRate.Start(committed, nowMs) : Consumed.Next(committed, nowMs),
        };
    }

    /// <summary>Checks the committed offset against a log end offset that was fetched at <paramref name="endAtMs"/>. A consumer that keeps up often
    /// commits beyond an end that was fetched a moment earlier, so only an end that is newer than the commit shows that it is out of range.</summary>
    public PartitionPace CheckRange(long endAtMs, long nowMs)
    {
        if (End < 0 || Committed <= End)
            return this with { Ahead = default, IsOutOfRange = false };
        if (Ahead.Offset <= End)
            return this with { Ahead = (Committed, nowMs), IsOutOfRange = false };
        return this with { IsOutOfRange = IsOutOfRange || endAtMs > Ahead.SeenAtMs };
    }

    /// <summary>The offset at which the partition should be read now; null if a read would add nothing.</summary>
    /// <param name="isInUse">Whether an application uses the group, so that its next record may need a repair.</param>
    /// <param name="nowMs">The time.</param>
    public long? OffsetToRead(bool isInUse, long nowMs)
    {
        if (Lag is null or 0 || IsKeepingUp(nowMs))
            return null;
        return NextRecord?.Kind switch
        {
            // Compaction can remove the record, and its transaction can be aborted.
            NextRecordKind.Record when !isInUse || nowMs - ReadAtMs < RetryReadMs => null,
            NextRecordKind.Unreadable when nowMs - ReadAtMs < RetryReadMs => null,
            _ => FirstUnconsumed,
        };
    }

    /// <summary>Takes the result of a read at this group's position, whichever group it was made for.</summary>
    public PartitionPace With(TopicPartition partition, IReadOnlyDictionary<LogPosition, NextRecord> read, long nowMs)
    {
        if (!read.TryGetValue(new LogPosition(partition, FirstUnconsumed), out var found))
            return this;
        if (found.Kind == NextRecordKind.Unreadable && NextRecord?.Kind == NextRecordKind.Record)
            return this with { ReadAtMs = nowMs };
        return (this with { NextRecord = found, ReadAtMs = nowMs }).WithAge(nowMs);
    }

    /// <summary>The age of the oldest unconsumed record; null if it is unknown.</summary>
    public long? TimeLagMs(long nowMs)
    {
        if (Lag is null or 0)
            return Lag;
        if (NextRecord?.TimestampMs is { } timestampMs)
            return Math.Max(0, nowMs - timestampMs);
        return FirstUnconsumed >= FirstEnd ? Age.Ms(nowMs) : null;
    }

    private bool IsKeepingUp(long nowMs) =>
        FirstUnconsumed >= FirstEnd && Age.Ms(nowMs) <= LagTrend.NormalLagSeconds * 1_000;

    private PartitionPace WithAge(long nowMs) =>
        this with { Age = Age.Next(FirstUnconsumed, End, nowMs), MovedAtMs = Lag > 0 ? MovedAtMs : nowMs };
}
