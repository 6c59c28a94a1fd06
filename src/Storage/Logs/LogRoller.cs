namespace Platform.Storage.Logs;

/// <summary>Begins new segments at the end of a log. Under <see cref="LogLocks.State"/>.</summary>
internal sealed class LogRoller(LocalLog log, LogOffsets offsets, LogProducers producers, LogFlusher flusher)
{
    /// <summary>Begins one when settings ask for it before these records.</summary>
    internal void RollWhenDue(LogConfig config, int bytes, long maxTimestamp, long firstOffset, long lastOffset, long nowMs)
    {
        if (log.Segments.Active.ShouldRoll(config, bytes, maxTimestamp, lastOffset, JitterMs(config), nowMs))
            Roll(firstOffset, nowMs);
    }

    internal void Roll(long offset, long nowMs)
    {
        var full = log.Segments.Active;
        full.Seal();
        flusher.OnSealed(full);
        producers.State.TakeSnapshot(flush: false);
        // Last, because nothing may fail once the file is there: the log would grow past where it begins.
        AddSegment(offset, nowMs);
    }

    /// <summary>Begins one so that those before it can be deleted. That is what helps a full disk: that there is no room for a new segment
    /// must not keep it from the others.</summary>
    /// <returns>False when there is no room.</returns>
    internal bool TryRoll(long nowMs) => Try(Roll, nowMs);

    /// <summary>
    /// For a disk without a free byte: writes only the producer snapshot and an empty file. The caller must delete all
    /// earlier segments, whose indexes are incomplete.
    /// </summary>
    internal bool TryRollInSpareSpace(long nowMs) => Try(RollInSpareSpace, nowMs);

    private void RollInSpareSpace(long offset, long nowMs)
    {
        log.Directory.Reserve?.ReleaseSpareFile();
        // After the deletion, only this snapshot can tell a producer's retry from a new batch.
        if (producers.State.Count > 0)
            producers.State.TakeSnapshot(flush: true);
        AddSegment(offset, nowMs);
    }

    private void AddSegment(long offset, long nowMs)
    {
        log.Segments.Add(log.CreateSegment(offset, nowMs));
        offsets.Roll(offset);
    }

    private bool Try(Action<long, long> roll, long nowMs)
    {
        try
        {
            roll(offsets.End.Offset, nowMs);
            return true;
        }
        catch (ResourceExhaustedException exhausted)
        {
            log.Directory.ReportFailedWrite(exhausted, nowMs);
            return false;
        }
        catch (IOException error)
        {
            throw log.Fail("rolling", error);
        }
    }

    // The same for a log at every start, so that restarts do not move its rolls.
    private long JitterMs(LogConfig config)
    {
        if (config.SegmentJitterMs <= 0)
            return 0;
        var hash = 17u;
        foreach (var letter in log.Partition.Topic)
            hash = hash * 31 + letter;
        return (hash + (uint)log.Partition.Partition * 2654435761u) % Math.Min(config.SegmentJitterMs, config.SegmentMs);
    }
}
