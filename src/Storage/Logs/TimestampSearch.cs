using Platform.Storage.Indexes;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>Finds the first record of a log with at least a timestamp, without a lock.</summary>
internal sealed class TimestampSearch(LocalLog log, LogOffsets offsets, OpenIndexes openIndexes)
{
    /// <summary>See <see cref="UnifiedLog.OffsetForTimestamp"/>.</summary>
    internal (long Offset, long Timestamp, int? LeaderEpoch)? Find(long timestamp, FetchIsolation isolation)
    {
        log.ThrowIfUnusable();
        try
        {
            return Find(timestamp, isolation switch
            {
                FetchIsolation.LogEnd => offsets.End.Offset,
                FetchIsolation.TxnCommitted => offsets.LastStable,
                _ => offsets.HighWatermark.Offset,
            });
        }
        catch (IOException error) when (error is not CorruptLogException)
        {
            throw log.OnError("looking for a timestamp", error);
        }
    }

    private (long, long, int?)? Find(long timestamp, long limit)
    {
        switch (timestamp)
        {
            case UnifiedLog.LatestTimestamp:
                return (limit, -1, log.LeaderEpochs.LatestEpoch is >= 0 and var latest ? latest : null);
            case UnifiedLog.EarliestTimestamp:
                return Begin(offsets.LogStart);
            case UnifiedLog.EarliestLocalTimestamp:
                return Begin(Math.Max(offsets.LogStart, log.FirstOffset));
            case UnifiedLog.MaxTimestamp:
                var largest = LargestTimestamp();
                return largest < 0 ? null : Search(largest, limit);
            default:
                return timestamp < 0 ? null : Search(timestamp, limit);
        }
    }

    private (long, long, int?) Begin(long offset) => (offset, -1, log.LeaderEpochs.EpochForOffset(offset));

    private long LargestTimestamp()
    {
        var largest = -1L;
        foreach (var segment in log.Segments.All)
        {
            if (!segment.File.TryAcquire())
                continue;
            largest = Math.Max(largest, segment.MaxTimestamp.Timestamp);
            segment.File.Release();
        }
        return largest;
    }

    private (long, long, int?)? Search(long timestamp, long limit)
    {
        while (true)
        {
            if (TrySearch(log.Segments.All, timestamp, out var found))
                return found is { } first && first.Offset < limit
                    ? (first.Offset, first.Timestamp, log.LeaderEpochs.EpochForOffset(first.Offset))
                    : null;
            log.ThrowIfUnusable();
        }
    }

    // False when a segment went meanwhile: another may have come in its place.
    private bool TrySearch(LogSegment[] segments, long timestamp, out TimestampOffset? found)
    {
        found = null;
        foreach (var segment in segments)
        {
            if (!segment.File.TryAcquire())
                return false;
            try
            {
                if (segment.MaxTimestamp.Timestamp >= timestamp)
                    found = segment.FindByTimestamp(timestamp, offsets.LogStart, segment.Size);
            }
            catch (SegmentDeletedException) when (!log.Segments.All.Contains(segment))
            {
                return false;
            }
            finally
            {
                segment.File.Release();
            }
            if (found is not null && segment != segments[^1])
                openIndexes.OnRead(segment);
            if (found is not null)
                return true;
        }
        return true;
    }
}
