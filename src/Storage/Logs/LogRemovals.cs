using Platform.Storage.Checkpoints;

namespace Platform.Storage.Logs;

/// <summary>Keeps a log's <see cref="RemovalPoint"/>, and compares it with the leader's (ADR 44).</summary>
public sealed class LogRemovals
{
    private readonly LocalLog _log;
    private readonly LogOffsets _offsets;
    private readonly LogLocks _locks;

    // Changed under the structure lock. It exceeds the log end offset during a copy and after a truncation.
    private volatile RemovalPoint _point;

    internal LogRemovals(LocalLog log, LogOffsets offsets, LogLocks locks, RemovalPoint point)
    {
        _log = log;
        _offsets = offsets;
        _locks = locks;
        _point = point;
    }

    /// <summary>Reports the progress of the other replicas. It is called without the log's locks.</summary>
    public Func<RemovalLimits> ReplicaProgress { private get; set; } = static () => RemovalLimits.None;

    /// <summary>The removal point, limited to the log end offset.</summary>
    public RemovalPoint Point
    {
        get
        {
            var point = _point;
            var end = _offsets.End.Offset;
            return point.EndOffset <= end ? point : point with { EndOffset = end };
        }
    }

    /// <summary>True while a copy has not reached the removal point, and after a truncation below it.</summary>
    public bool IsBeyondLogEnd => _point.EndOffset > _offsets.End.Offset;

    /// <summary>True if this log may hold records whose tombstone or marker the leader can no longer send.</summary>
    public bool HasMissed(RemovalPoint leader)
    {
        var end = _offsets.End.Offset;
        if (end >= leader.EndOffset || _point == leader)
            return false;
        // A transaction stays open after retention has deleted its records. A tiered log gets it from remote storage.
        return end > _log.FirstOffset || _offsets.FirstUnstable is not null && !_log.Config.RemoteStorageEnable;
    }

    /// <summary>
    /// Call it before an append. Copied records lack what their source has removed. All other records are complete, so
    /// the removal point must not cover them.
    /// </summary>
    /// <exception cref="KafkaStorageException">The removal point could not be stored.</exception>
    public void PrepareAppend(RemovalPoint source)
    {
        if (source == _point || source.EndOffset <= _offsets.End.Offset && !IsBeyondLogEnd)
            return;
        lock (_locks.Structure)
            Store(source.EndOffset > _offsets.End.Offset ? source : Point);
    }

    /// <summary>Takes the removal point of the log that this one is a complete copy of.</summary>
    /// <exception cref="KafkaStorageException">The removal point could not be stored.</exception>
    public void CopyFrom(LogRemovals source)
    {
        lock (_locks.Structure)
            Store(source._point);
    }

    /// <summary>Any removal would restart a copy that has not reached the removal point, so none is allowed.</summary>
    internal RemovalLimits Limits()
    {
        var limits = ReplicaProgress();
        var removalEnd = _point.EndOffset;
        if (Math.Min(limits.CatchUpOffset, _offsets.End.Offset) < removalEnd)
            return new RemovalLimits(0, 0);
        return limits.ReplicatedOffset < removalEnd ? limits with { ReplicatedOffset = 0 } : limits;
    }

    /// <summary>Stores a removal before its segments are swapped. The caller holds the structure lock.</summary>
    /// <returns>The argument for <see cref="Publish"/>.</returns>
    internal RemovalPoint Prepare(long endOffset, long nowMs)
    {
        if (endOffset == 0)
            return _point;
        var next = new RemovalPoint(Math.Max(endOffset, _point.EndOffset), Math.Max(nowMs, _point.Version + 1));
        next.Write(_log.Files, _log.Path);
        return next;
    }

    /// <summary>Swaps the segments in memory. Readers take no lock, so they must be able to detect the swap.</summary>
    internal void Publish(RemovalPoint next, Action swap)
    {
        if (next != _point)
            _point = next with { Version = RemovalPoint.Changing };
        swap();
        _point = next;
    }

    private void Store(RemovalPoint point)
    {
        if (point == _point || _log.IsGone)
            return;
        _log.Retriable("storing the removal point", () => point.Write(_log.Files, _log.Path));
        _point = point;
    }
}
