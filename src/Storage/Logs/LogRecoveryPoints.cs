using Platform.Storage.FileSystem;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>
/// Moves the start of a log's recovery into its active segment. That takes a flush and a producer snapshot: without the
/// snapshot, recovery would still read every batch header of the segment. One thread uses it at a time.
/// </summary>
internal sealed class LogRecoveryPoints(
    LocalLog log, LogOffsets offsets, LogProducers producers, LogFlusher flusher, LogLocks locks)
{
    // The log's end at the last snapshot that a flush has covered; the default value if there is none.
    private LogOffsetMetadata _covered =
        Math.Min(offsets.RecoveryPoint, producers.State.LastSnapshotOffset) == offsets.End.Offset ? offsets.End : default;

    /// <summary>An estimate of the active segment's bytes that a recovery would read.</summary>
    internal long BytesToRecover
    {
        get
        {
            var end = offsets.End;
            var isCovered = _covered.SegmentBaseOffset == end.SegmentBaseOffset && _covered.Offset <= offsets.RecoveryPoint;
            return isCovered ? end.Position - _covered.Position : end.Position;
        }
    }

    /// <summary>Appends continue during the flush. The caller writes the checkpoint afterwards.</summary>
    internal void Advance()
    {
        LogOffsetMetadata end;
        lock (locks.State)
        {
            if (log.IsGone)
                return;
            end = offsets.End;
            // It is flushed later, so that appends do not wait for the disk.
            log.Retriable("writing a snapshot", () => producers.State.TakeSnapshot(flush: false));
        }
        flusher.FlushWithIndexes();
        _covered = end;
        lock (locks.Structure)
        {
            if (!log.IsGone)
                log.Optional("replacing a snapshot", () => KeepSnapshot(end.Offset));
        }
    }

    private void KeepSnapshot(long offset)
    {
        var snapshots = producers.State.SnapshotOffsets();
        // A truncation or retention may have removed it.
        if (!snapshots.Contains(offset))
            return;
        using (var file = log.Files.OpenFile(PathOf(offset), FileOpening.ExistingOrNew))
            file.Flush();
        log.SyncNames();
        // The previous snapshot stays, because the checkpoint does not cover the new one yet.
        var older = snapshots.Where(snapshot => snapshot < offset).SkipLast(1);
        var baseOffsets = log.Segments.All.Select(static segment => segment.BaseOffset);
        foreach (var snapshot in older.Except(baseOffsets))
            log.Files.DeleteFile(PathOf(snapshot));
    }

    private string PathOf(long snapshot) => LogFileNames.For(log.Path, snapshot, LogFileNames.Snapshot);
}
