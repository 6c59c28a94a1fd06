using Platform.Storage.Batches;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>Finds batches in a log, without a lock.</summary>
internal sealed class LogReader(LocalLog log, LogOffsets offsets, CompactionProgress compaction, OpenIndexes openIndexes)
{
    // A tiered log has it in remote storage. For others this is a race with retention: it is gone.
    private ErrorCode BelowLocalStart =>
        log.Config.RemoteStorageEnable ? ErrorCode.OffsetMovedToTieredStorage : ErrorCode.OffsetOutOfRange;

    /// <summary>See <see cref="UnifiedLog.Read"/>.</summary>
    internal FetchDataInfo Read(long startOffset, int maxBytes, FetchIsolation isolation, bool minOneMessage)
    {
        if (log.IsClosed)
            return new FetchDataInfo { Error = ErrorCode.NotLeaderOrFollower, Records = RecordsData.Empty };
        log.ThrowIfUnusable();
        // In this order, so that each is at most the next one.
        var logStart = offsets.LogStart;
        var highWatermark = offsets.HighWatermark;
        var stable = LastStable(highWatermark);
        var end = offsets.End;
        var limit = isolation switch
        {
            FetchIsolation.LogEnd => end,
            FetchIsolation.TxnCommitted => stable,
            _ => highWatermark,
        };
        var found = new FetchDataInfo
        {
            Records = RecordsData.Empty,
            FetchOffset = startOffset,
            LogStartOffset = logStart,
            HighWatermark = highWatermark.Offset,
            LastStableOffset = stable.Offset,
            AbortedTransactions = isolation == FetchIsolation.TxnCommitted ? [] : null,
            LogEndOffset = end.Offset,
        };
        if (startOffset < logStart || startOffset > end.Offset)
            return found with { Error = ErrorCode.OffsetOutOfRange };
        if (startOffset < log.FirstOffset)
            return found with { Error = BelowLocalStart };
        if (startOffset >= limit.Offset)
            return found;
        try
        {
            return ReadUpTo(limit, found, new ReadRequest(maxBytes, minOneMessage, IsForConsumer: isolation != FetchIsolation.LogEnd));
        }
        catch (CorruptLogException)
        {
            if (compaction.LearnsOfGaps())
                return Read(startOffset, maxBytes, isolation, minOneMessage);
            // Going on with the next segment would hide records from consumers.
            return found with { Error = ErrorCode.CorruptMessage, Records = RecordsData.Empty };
        }
        catch (IOException) when (log.IsGone)
        {
            // Its directory was renamed while a file was opened.
            return found with { Error = ErrorCode.NotLeaderOrFollower, Records = RecordsData.Empty };
        }
        catch (FileNotFoundException) when (startOffset < log.FirstOffset)
        {
            // Retention deleted the segment while its file was opened.
            return Read(startOffset, maxBytes, isolation, minOneMessage);
        }
        catch (IOException error)
        {
            throw log.OnError("reading", error);
        }
    }

    /// <summary>See <see cref="UnifiedLog.VisibleBytesFrom"/>.</summary>
    internal int? VisibleBytesFrom(FileRecordsSlice start, FetchIsolation isolation)
    {
        var active = log.Segments.Active;
        if (log.IsClosed || log.Directory.Failure is not null || !start.IsIn(active.File))
            return null;
        var highWatermark = offsets.HighWatermark;
        var limit = Locate(isolation == FetchIsolation.TxnCommitted ? LastStable(highWatermark) : highWatermark);
        var isAfterStart = limit.SegmentBaseOffset == active.BaseOffset && limit.Position > start.Position;
        return isAfterStart ? (int)(limit.Position - start.Position) : null;
    }

    /// <summary>True if the batch at an offset has the records and create times of <paramref name="batch"/>.</summary>
    internal bool HasRecordsOf(ReadOnlySpan<byte> batch, long offset)
    {
        using var slice = Read(offset, maxBytes: 0, FetchIsolation.LogEnd, minOneMessage: true).Records.Slice;
        if (slice?.SizeInBytes != batch.Length)
            return false;
        var stored = new byte[batch.Length];
        try
        {
            slice.CopyTo(stored);
        }
        catch (IOException error)
        {
            throw log.OnError("reading", error);
        }
        // The CRC cannot be compared, because it covers the log append time.
        return RecordBatchHeader.Read(stored).BaseTimestamp == RecordBatchHeader.Read(batch).BaseTimestamp
            && batch[RecordBatchHeader.Size..].SequenceEqual(stored.AsSpan(RecordBatchHeader.Size));
    }

    private LogOffsetMetadata LastStable(LogOffsetMetadata highWatermark) =>
        offsets.FirstUnstable is { } unstable && unstable.Offset < highWatermark.Offset ? unstable : highWatermark;

    private FetchDataInfo ReadUpTo(LogOffsetMetadata limit, FetchDataInfo found, ReadRequest request)
    {
        limit = Locate(limit);
        var segments = log.Segments.All;
        for (var i = Math.Max(LogSegments.Floor(segments, found.FetchOffset), 0); i < segments.Length; i++)
        {
            var segment = segments[i];
            if (segment.BaseOffset > limit.SegmentBaseOffset)
                break;
            // A place in a file that compaction has replaced says nothing of the new one, which is visible as a whole.
            var bytes = segment.BaseOffset == limit.SegmentBaseOffset && !segment.IsCleaned
                ? limit.Position
                : segment.Size;
            if (bytes == 0)
                continue;
            if (!segment.File.TryAcquire())
                return ReadAgain(limit, found, request);
            bool isRead;
            try
            {
                isRead = Slice(segment, bytes, segment.BaseOffset < limit.SegmentBaseOffset, ref found, request);
            }
            catch (SegmentDeletedException) when (!log.Segments.All.Contains(segment))
            {
                return ReadAgain(limit, found, request);
            }
            if (segment != segments[^1])
                openIndexes.OnRead(segment);
            if (isRead)
                return found.AbortedTransactions is null ? found : WithAborted(found, segments, i, limit.Offset);
        }
        return found;
    }

    // The segment went since we looked: retention took it and what was asked for is gone, or compaction put another in
    // its place.
    private FetchDataInfo ReadAgain(LogOffsetMetadata limit, FetchDataInfo found, ReadRequest request)
    {
        if (log.IsClosed)
            return found with { Error = ErrorCode.NotLeaderOrFollower };
        if (found.FetchOffset < offsets.LogStart)
            return found with { Error = ErrorCode.OffsetOutOfRange, LogStartOffset = offsets.LogStart };
        return found.FetchOffset < log.FirstOffset
            ? found with { Error = BelowLocalStart }
            : ReadUpTo(limit, found, request);
    }

    private static FetchDataInfo WithAborted(FetchDataInfo found, LogSegment[] segments, int segment, long limit)
    {
        if (found.Records.Slice is not FileRecordsSlice slice)
            return found;
        if (!HasAborted(segments, segment))
            return found;
        var end = segment + 1 < segments.Length ? Math.Min(segments[segment + 1].BaseOffset, limit) : limit;
        try
        {
            var upperBound = segments[segment].UpperBoundOffset(slice.Position + slice.SizeInBytes) is { } bound
                ? Math.Min(bound, end)
                : end;
            return found with
            {
                AbortedTransactions = LogSegments.AbortedTransactions(segments, segment, found.FetchOffset, upperBound),
            };
        }
        catch (IOException)
        {
            slice.Dispose();
            throw;
        }
    }

    private static bool HasAborted(LogSegment[] segments, int from)
    {
        for (var i = from; i < segments.Length; i++)
            if (segments[i].AbortedTransactions.Count > 0)
                return true;
        return false;
    }

    // Owns the segment's file; the slice takes it over.
    private bool Slice(LogSegment segment, int limit, bool isOlder, ref FetchDataInfo found, ReadRequest request)
    {
        var taken = false;
        try
        {
            var isDense = !compaction.MayHaveGaps;
            if (segment.FindBatch(found.FetchOffset, limit, isDense) is not { } first)
                return isDense && limit == segment.Size ? throw Missing(segment, found.FetchOffset) : false;
            if (isDense && first.Header.BaseOffset > found.FetchOffset)
                throw Missing(segment, found.FetchOffset);
            if (request.IsForConsumer && !SkipEpochStarts(segment, limit, ref first, ref found))
                return false;
            var count = Math.Min(Math.Max(request.MaxBytes, 0), limit - first.Position);
            var isIncomplete = count < first.Header.SizeInBytes;
            if (isIncomplete)
                count = request.MinOneMessage ? first.Header.SizeInBytes : 0;
            found = found with { FirstEntryIncomplete = isIncomplete && !request.MinOneMessage };
            if (count > 0)
            {
                segment.CheckOrder(first, count, isDense);
                var slice = new FileRecordsSlice(segment.File, first.Position, count) { IsOfOlderSegment = isOlder };
                found = found with { Records = new RecordsData(slice) };
                taken = true;
            }
            return true;
        }
        finally
        {
            if (!taken)
                segment.File.Release();
        }
    }

    // Only replicas need to know where epochs begin. On an answer without any record kafkajs hangs, and kafka-python fails.
    // False when the segment has nothing else.
    private static bool SkipEpochStarts(LogSegment segment, int limit, ref BatchPosition first, ref FetchDataInfo found)
    {
        while (EpochStartBatch.Is(first.Header))
        {
            found = found with { FetchOffset = first.Header.NextOffset };
            if (segment.FindBatch(found.FetchOffset, limit) is not { } next)
                return false;
            first = next;
        }
        return true;
    }

    private static CorruptLogException Missing(LogSegment segment, long offset) =>
        new(segment.File.Name, $"offset {offset} is missing from the log");

    // The high watermark of a follower, or one set from a checkpoint, and the first unstable offset are known by their
    // offsets only.
    private LogOffsetMetadata Locate(LogOffsetMetadata offset)
    {
        if (offset.HasPlace)
            return offset;
        var segments = log.Segments.All;
        var segment = segments[Math.Max(LogSegments.Floor(segments, offset.Offset), 0)];
        var size = segment.Size;
        var position = segment.FindBatch(offset.Offset, size) is { } batch ? batch.Position : size;
        var located = new LogOffsetMetadata(offset.Offset, segment.BaseOffset, position);
        offsets.SetPlace(offset, located);
        return located;
    }

    private readonly record struct ReadRequest(int MaxBytes, bool MinOneMessage, bool IsForConsumer);
}
