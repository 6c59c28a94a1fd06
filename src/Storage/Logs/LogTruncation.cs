using Platform.Storage.Batches;
using Platform.Storage.Producers;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>Cuts a log at its end, or empties it.</summary>
/// <param name="log">The log.</param>
/// <param name="offsets">Its offsets.</param>
/// <param name="producers">Its producers.</param>
/// <param name="compaction">Is told of what is cut.</param>
/// <param name="locks">Its locks.</param>
/// <param name="beforeCut">Called with the offset, once the recovery point is not behind it, to note that on disk: a log that ends before
/// its recovery point has lost what was there.</param>
internal sealed class LogTruncation(
    LocalLog log, LogOffsets offsets, LogProducers producers, CompactionProgress compaction, LogLocks locks, Action<long>? beforeCut)
{
    /// <summary>Writes the log start offsets of the directory, and returns false if that fails.</summary>
    internal Func<bool>? CheckpointLogStart { private get; init; }

    /// <summary>Cuts the log so that it ends at an offset, or in front of the batch that holds it.</summary>
    internal void TruncateTo(long offset)
    {
        LogSegment[] removed;
        lock (locks.Structure)
        {
            lock (locks.State)
            {
                log.ThrowIfUnusable();
                if (offset >= offsets.End.Offset)
                {
                    // An epoch that began at the end has no records; left in place, it would contradict the leader's next ones for ever.
                    log.LeaderEpochs.TruncateFromEnd(offset);
                    return;
                }
                var logStart = offsets.LogStart;
                log.Retriable("truncating", () => LowerRecoveryPoint(WhereToCut(offset)));
                removed = offset < log.FirstOffset ? StartOverAfterCut(offset) : CutTo(offset);
                compaction.OnTruncated();
                LogInvariants.CheckTruncated(log, offsets);
                CheckpointIfLowered(logStart);
            }
        }
        LogSegments.Release(removed);
    }

    /// <summary>Drops everything; the log is empty and begins at an offset.</summary>
    internal void StartOverAt(long offset)
    {
        LogSegment[] removed;
        lock (locks.Structure)
        {
            lock (locks.State)
            {
                var logStart = offsets.LogStart;
                log.Retriable("truncating", () => LowerRecoveryPoint(offset));
                removed = StartOver(offset);
                compaction.OnTruncated();
                CheckpointIfLowered(logStart);
            }
        }
        LogSegments.Release(removed);
    }

    /// <summary>Has an empty log begin where the first batch of a leader does. That may be before the leader's log, when DeleteRecords has
    /// put its start within a batch: the copy takes over the start afterwards.</summary>
    internal void BeginWithBatch(ReadOnlySpan<byte> records)
    {
        var end = offsets.End.Offset;
        if (records.Length < RecordBatchHeader.Size || end != offsets.LogStart)
            return;
        var first = RecordBatchHeader.Read(records);
        if (HeaderScanner.IsPlausible(first) && first.BaseOffset < end && first.LastOffset >= end)
            StartOverAt(first.BaseOffset);
    }

    // With the old checkpoint, a restart would drop the records that are appended below it.
    private void CheckpointIfLowered(long previousLogStart)
    {
        if (offsets.LogStart < previousLogStart && CheckpointLogStart?.Invoke() == false)
            throw log.Fail("truncating", new IOException("The lowered log start offset could not be checkpointed"));
    }

    // A lower bound of the log end offset after the truncation.
    private long WhereToCut(long offset)
    {
        var segments = log.Segments.All;
        var segment = segments[Math.Max(LogSegments.Floor(segments, offset), 0)];
        // The log will end after the previous batch, and a gap can follow that.
        if (compaction.MayHaveGaps && !EndsBatch(segment, offset))
            return Math.Min(segment.BaseOffset, offset);
        return segment.FindBatch(offset, segment.Size) is { } batch ? Math.Min(batch.Header.BaseOffset, offset) : offset;
    }

    private static bool EndsBatch(LogSegment segment, long offset) =>
        offset > segment.BaseOffset && segment.FindBatch(offset - 1, segment.Size)?.Header.NextOffset == offset;

    private void LowerRecoveryPoint(long offset)
    {
        offsets.LowerRecoveryPoint(offset);
        beforeCut?.Invoke(offset);
    }

    private LogSegment[] CutTo(long offset)
    {
        var removed = log.Segments.Remove((LogSegments.Floor(log.Segments.All, offset) + 1)..);
        // The newest first, all before the cut, and each step on disk before the next: whenever power is cut,
        // what is left has neither a hole nor old records behind new ones.
        log.Guarded("truncating", () =>
        {
            log.MarkDeleted(removed.Reverse(), dueMs: long.MinValue);
            if (removed.Length > 0)
                log.SyncNames();
            CutActive(offset);
            log.Segments.Active.FlushTruncation();
        });
        return removed;
    }

    private void CutActive(long offset)
    {
        var active = log.Segments.Active;
        active.TruncateTo(offset);
        var end = active.ReadNextOffset();
        offsets.Truncate(new LogOffsetMetadata(end, active.BaseOffset, active.Size));
        log.LeaderEpochs.TruncateFromEnd(end);
        // The producers' state is that of a longer log: read it again.
        ProducerReplay.Run(producers.State, log.Segments.All, Math.Max(offsets.LogStart, log.FirstOffset), end);
        producers.OnHighWatermark();
    }

    private LogSegment[] StartOver(long offset)
    {
        LogSegment[] removed = [];
        log.Guarded("truncating", () =>
        {
            var createdMs = log.Segments.First.CreatedMs;
            log.MarkDeleted(log.Segments.All.Reverse(), long.MinValue);
            removed = log.Segments.Reset(log.CreateSegment(offset, createdMs));
            log.LeaderEpochs.Clear();
            offsets.StartOver(offset);
            producers.Clear(offset);
            log.SyncDeletion();
        });
        return removed;
    }

    // A follower that is cut before its first segment has nothing left, and goes on where it was cut. What is before that
    // is still in remote storage, and the epochs say whose it is.
    private LogSegment[] StartOverAfterCut(long offset)
    {
        if (!log.Config.RemoteStorageEnable || offset <= offsets.LogStart)
            return StartOver(offset);
        var (logStart, epochs) = (offsets.LogStart, log.LeaderEpochs.Entries);
        var removed = StartOver(offset);
        foreach (var entry in epochs.Where(entry => entry.StartOffset < offset))
            log.LeaderEpochs.Assign(entry.Epoch, entry.StartOffset);
        offsets.SetLogStart(logStart);
        return removed;
    }
}
