using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>What a pass of compaction asks of a log and does to it.</summary>
internal sealed class LogCompaction(
    LocalLog log, LogOffsets offsets, LogProducers producers, CompactionProgress progress, LogRemovals removals,
    LogLocks locks)
{
    internal CleaningView Begin()
    {
        lock (locks.State)
        {
            log.ThrowIfUnusable();
            return progress.Begin();
        }
    }

    internal bool IsOutdated(CleaningView view) => progress.IsOutdated(view);

    /// <summary>Ends a pass that is under way. What is copied from here on must not lack a tombstone whose record was copied before.
    /// </summary>
    internal void EndPass()
    {
        lock (locks.State)
            progress.EndPass();
    }

    /// <summary>Notes up to where the log is compacted.</summary>
    internal void SetCleaned(CleaningView view, long offset)
    {
        lock (locks.State)
        {
            if (!progress.IsOutdated(view))
                progress.SetCleaned(offset);
        }
    }

    /// <summary>True for the batch that says where a producer is.</summary>
    internal bool IsLastOfProducer(RecordBatchHeader batch)
    {
        lock (locks.State)
            return producers.IsLast(batch);
    }

    /// <summary>The segment that compaction writes in place of others.</summary>
    internal LogSegment CreateCleanedSegment(LogSegment[] replaced) => LogSegment.CreateCleaned(
        log.Files, log.Path, replaced[0].BaseOffset, log.Config.MaxIndexBytes, replaced[^1].ModifiedMs);

    /// <summary>
    /// Puts a cleaned segment in the place of others, so that a crash leaves either those or this one. 1. Its files are
    /// complete on disk under the suffix .swap. 2. From here on it counts: readers get it, and a start would put it in
    /// place. 3. The old files are marked as deleted. 4. Its files get their names.
    /// </summary>
    /// <returns>False when the log changed meanwhile, and nothing was done.</returns>
    internal bool Replace(CleaningView view, LogSegment[] replaced, LogSegment cleaned, long removalEnd, long nowMs)
    {
        cleaned.FinishCleaned();
        lock (locks.Structure)
        {
            if (!CanReplace(view, replaced))
                return false;
            progress.ExpectGaps();
            var removalPoint = removals.Prepare(removalEnd, nowMs);
            log.Guarded("compacting", () => MakeSwap(cleaned));
            lock (locks.State)
                removals.Publish(removalPoint, () => log.Segments.Replace(replaced, cleaned));
            log.Guarded("compacting", () => PutInPlace(cleaned, replaced));
        }
        LogSegments.Release(replaced);
        return true;
    }

    private bool CanReplace(CleaningView view, LogSegment[] replaced)
    {
        lock (locks.State)
        {
            // Retention may have deleted some of them.
            if (progress.IsOutdated(view) || !Array.TrueForAll(replaced, log.Segments.All.Contains))
                return false;
            LogInvariants.CheckCompacted(log, offsets, replaced[^1]);
            return true;
        }
    }

    private void MakeSwap(LogSegment cleaned)
    {
        cleaned.Rename(LogFileNames.Swap);
        log.SyncNames();
    }

    private void PutInPlace(LogSegment cleaned, LogSegment[] replaced)
    {
        log.MarkDeleted(replaced, replaced[^1].CreatedMs);
        producers.State.DeleteSnapshotsOf(replaced.Skip(1).Select(static segment => segment.BaseOffset));
        log.SyncNames();
        cleaned.Rename("");
        log.SyncNames();
        if (Array.Exists(replaced, static segment => segment.AbortedTransactions.Count > 0))
            log.Optional("compacting", log.WriteTransactionIndexChecksums);
    }
}
