using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Where the copy of a partition continues.</summary>
/// <param name="TargetEnd">The mirror's log end offset.</param>
/// <param name="FetchOffset">The offset to fetch. It is higher only if the source has deleted the offsets
/// between.</param>
/// <param name="LastEpoch">The source's leader epoch of the batch before <paramref name="FetchOffset"/>, or -1.</param>
/// <param name="SourceLeader">The broker whose copier owns the partition.</param>
/// <param name="SourceLeaderEpoch">Its leader epoch, or -1.</param>
/// <param name="TargetLeaderEpoch">The mirror's leader epoch before its end offset was read.</param>
internal sealed record CopyPosition(
    long TargetEnd, long FetchOffset, int LastEpoch, int SourceLeader, int SourceLeaderEpoch, int TargetLeaderEpoch);

/// <summary>
/// A partition of a mirror topic. It has one owner at a time: the refresh while <see cref="Position"/> is null, and
/// else the copier of the source's leader. Only the owner sets the position.
/// </summary>
internal sealed class LinkedPartition(LinkedTopic topic, int index, PartitionReport earlier)
{
    private readonly Lock _lock = new();
    private volatile CopyPosition? _position;
    private long _targetEnd = -1;

    /// <summary>A high watermark that the source had at a time, and that the mirror has not reached yet.</summary>
    private (long Offset, long TimeMs)? _goal;

    public LinkedTopic Topic => topic;

    public TopicPartition Id { get; } = new(topic.Name, index);

    public CopyPosition? Position
    {
        get => _position;
        set => _position = value;
    }

    /// <summary>The mirror's last known log end offset, or -1.</summary>
    public long TargetEnd => Volatile.Read(ref _targetEnd);

    /// <summary>The mirror's leader epoch at the last refresh.</summary>
    public int TargetLeaderEpoch => topic.Target.Metadata.Partition(Id.Partition)?.LeaderEpoch ?? -1;

    /// <summary>The source's last known log start offset.</summary>
    public long SourceStart { get; set; }

    /// <summary>The log start offset that this task has given the mirror.</summary>
    public long TargetStart { get; set; }

    /// <summary>The fetches in a row that returned no records although the source has more offsets.</summary>
    public int EmptyFetches { get; set; }

    /// <summary>Whether the first copy can have passed a removed tombstone. See <see cref="TombstoneGuard"/>.</summary>
    public bool HasUncheckedGaps
    {
        get => field && Report.CaughtUpMs == 0;
        set;
    }

    /// <summary>Why the last attempt to copy has failed.</summary>
    public string? Problem { get; set; }

    public PartitionReport Report
    {
        get
        {
            lock (_lock)
                return field;
        }
        private set;
    } = earlier;

    public void OnSourceEnd(long highWatermark, long nowMs)
    {
        lock (_lock)
        {
            Report = Report with { SourceEnd = highWatermark };
            _goal ??= (highWatermark, nowMs);
            CheckGoal();
        }
    }

    public void OnTargetEnd(long offset)
    {
        lock (_lock)
        {
            // An earlier task has copied these offsets, and its gaps are unknown.
            if (_targetEnd < 0 && offset > 0)
                HasUncheckedGaps = true;
            Volatile.Write(ref _targetEnd, offset);
            CheckGoal();
        }
    }

    /// <summary>Whether a mirror that ends at the offset counts as caught up.</summary>
    public bool CatchesUpAt(long targetEnd)
    {
        lock (_lock)
            return _goal is not { } goal || targetEnd >= goal.Offset;
    }

    /// <summary>Stops the whole topic, and gives up the partition.</summary>
    public void Fail(string cause)
    {
        topic.Fail(cause);
        Position = null;
    }

    private void CheckGoal()
    {
        if (_goal is not { } goal || _targetEnd < goal.Offset)
            return;
        Report = Report with { CaughtUpMs = goal.TimeMs };
        _goal = null;
    }
}
