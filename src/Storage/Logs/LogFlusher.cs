using System.Collections.Concurrent;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>Makes what was appended survive a power cut, and moves the recovery point.</summary>
internal sealed class LogFlusher(LocalLog log, LogOffsets offsets, LogLocks locks)
{
    private const long NoTime = LogDirectory.NoTime;

    private ConcurrentQueue<LogSegment>? _sealed;      // most logs never close a segment
    private long _firstUnflushedMs = NoTime;

    /// <summary>Under <see cref="LogLocks.State"/>, after an append.</summary>
    internal void OnAppended(long nowMs)
    {
        if (_firstUnflushedMs < 0)
            _firstUnflushedMs = nowMs;
    }

    /// <summary>A segment is closed: its indexes are flushed with it.</summary>
    internal void OnSealed(LogSegment segment)
    {
        if (segment.HasUnflushedIndexes)
            LazyInitializer.EnsureInitialized(ref _sealed).Enqueue(segment);
    }

    internal void Flush() => FlushUpTo(long.MaxValue);

    /// <summary>Also flushes the last few index entries. Without them, recovery may scan the whole segment.</summary>
    internal void FlushWithIndexes() => FlushUpTo(long.MaxValue, withIndexes: true);

    /// <summary>Flushes what settings want flushed after an append.</summary>
    internal void FlushWhenDue(LogConfig config, long nowMs)
    {
        if (offsets.End.Offset - offsets.RecoveryPoint < config.FlushMessages && !IsTimeOver(config, nowMs))
            return;
        // The records are in the log already, so the append can no longer be rejected.
        using var wait = DescriptorWait.Begin();
        Flush();
    }

    /// <summary>True when records wait for a flush that <c>flush.ms</c>, or a closed segment, asks for.</summary>
    internal bool IsDue(long nowMs) => _sealed is { IsEmpty: false } || offsets.RecoveryPoint < log.Segments.Active.BaseOffset ||
        IsTimeOver(log.Config, nowMs) || log.Config.FlushMs != long.MaxValue && _firstUnflushedMs < 0;

    /// <summary>Flushes the segments that are closed already, and the newest one when <c>flush.ms</c> asks for it.</summary>
    internal void FlushDue(long nowMs)
    {
        FlushUpTo(IsTimeOver(log.Config, nowMs) ? long.MaxValue : log.Segments.Active.BaseOffset);
        lock (locks.State)
        {
            // Copies of a leader's records come without a time.
            if (_firstUnflushedMs < 0 && offsets.RecoveryPoint < offsets.End.Offset)
                _firstUnflushedMs = nowMs;
        }
    }

    private bool IsTimeOver(LogConfig config, long nowMs) =>
        config.FlushMs != long.MaxValue && Volatile.Read(ref _firstUnflushedMs) is var since and >= 0 && nowMs - since >= config.FlushMs;

    private void FlushUpTo(long offset, bool withIndexes = false)
    {
        lock (locks.Flush)
        {
            LogSegment[] segments;
            long end;
            lock (locks.State)
            {
                log.ThrowIfUnusable();
                (segments, end) = (log.Segments.All, offsets.End.Offset);
                offsets.BeginFlush();
                if (offset >= end)
                    _firstUnflushedMs = NoTime;
            }
            var target = Math.Min(offset, end);
            if (!TryFlush(segments, target, withIndexes))
                return;
            lock (locks.State)
                offsets.RaiseRecoveryPoint(target);
        }
    }

    // False when the partition was deleted meanwhile, and with it the need to flush.
    private bool TryFlush(LogSegment[] segments, long target, bool withIndexes)
    {
        try
        {
            FlushSegments(segments, target, withIndexes);
            return true;
        }
        catch (IOException) when (log.IsGone)
        {
            return false;
        }
        catch (IOException error)
        {
            // A later flush can open a file or write an index. A failed flush of records is never a ResourceExhaustedException.
            throw log.OnError("flushing", error);
        }
    }

    private void FlushSegments(LogSegment[] segments, long target, bool withIndexes)
    {
        // Nothing new: idle logs are closed without touching the disk.
        var recoveryPoint = offsets.RecoveryPoint;
        var first = target > recoveryPoint ? Math.Max(LogSegments.Floor(segments, recoveryPoint), 0) : segments.Length;
        var abortsChanged = false;
        for (var i = first; i < segments.Length && segments[i].BaseOffset < target; i++)
            FlushSegment(segments[i], withIndexes, ref abortsChanged);
        while (_sealed?.TryPeek(out var segment) == true)
        {
            FlushSegment(segment, withIndexes, ref abortsChanged);
            _sealed.TryDequeue(out _);
        }
        if (abortsChanged)
            log.WriteTransactionIndexChecksums();
        var hasNew = target > offsets.RecoveryPoint;
        // Those of records that are only in remote storage are found in no batch here.
        log.LeaderEpochs.Write(offsets.End.Offset, flush: hasNew || log.Config.RemoteStorageEnable);
        if (hasNew)
            log.FlushNames();
    }

    private static void FlushSegment(LogSegment segment, bool withIndexes, ref bool abortsChanged)
    {
        if (!segment.File.TryAcquire())
            return;         // deleted meanwhile
        try
        {
            abortsChanged |= segment.AbortedTransactions.NeedsChecksum;
            segment.Flush(withIndexes);
        }
        catch (SegmentDeletedException)
        {
            return;         // compaction flushed the segment that replaces it
        }
        finally
        {
            segment.File.Release();
        }
    }
}
