using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>
/// The checks before a log changes its files, under <see cref="LogLocks.State"/>. A violation takes the log directory
/// offline, so other replicas take over and the next start recovers the log from its files.
/// </summary>
internal static class LogInvariants
{
    internal static void CheckOffsets(LocalLog log, LogOffsets offsets)
    {
        var end = offsets.End.Offset;
        var highWatermark = offsets.HighWatermark.Offset;
        if (offsets.LogStart > offsets.LastStable || highWatermark > end)
        {
            throw Violation(log, $"The offsets are out of order: log start {offsets.LogStart}, last stable "
                + $"{offsets.LastStable}, high watermark {highWatermark}, log end {end}.");
        }
        if (offsets.RecoveryPoint > end)
            throw Violation(log, $"The recovery point {offsets.RecoveryPoint} exceeds the log end offset {end}.");
    }

    internal static void CheckAppend(LocalLog log, LogOffsets offsets, ReadOnlySpan<byte> records, long lastOffset)
    {
        CheckOffsets(log, offsets);
        var next = offsets.End.Offset;
        while (!records.IsEmpty)
        {
            var header = RecordBatchHeader.Read(records);
            if (header.BaseOffset < next)
                throw Violation(log, $"A batch at offset {header.BaseOffset} repeats offsets below {next}.");
            next = header.NextOffset;
            records = records[header.SizeInBytes..];
        }
        if (next != lastOffset + 1)
            throw Violation(log, $"The batches end at {next}, but the log end offset would be {lastOffset + 1}.");
    }

    internal static void CheckTruncated(LocalLog log, LogOffsets offsets)
    {
        CheckOffsets(log, offsets);
        if (log.LeaderEpochs.Entries is [.., var latest] && latest.StartOffset > offsets.End.Offset)
            throw Violation(log, $"Leader epoch {latest.Epoch} starts after the log end offset {offsets.End.Offset}.");
    }

    internal static void CheckCompacted(LocalLog log, LogOffsets offsets, LogSegment last)
    {
        var next = Array.Find(log.Segments.All, segment => segment.BaseOffset > last.BaseOffset);
        if (next is null || next.BaseOffset > offsets.LastStable)
            throw Violation(log, $"Compaction would replace segment {last.BaseOffset}, which is active or not stable.");
    }

    internal static KafkaStorageException Violation(LocalLog log, string violation) =>
        log.Directory.Fail(log.Partition.ToString(), Invariant.Report(violation));
}
