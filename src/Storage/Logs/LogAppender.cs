using System.Buffers.Binary;
using Platform.Storage.Batches;
using Platform.Storage.Directories;
using Platform.Storage.Indexes;
using Platform.Storage.Producers;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>Appends batches to a log: those of clients and of this broker, and copies of a leader's.</summary>
internal sealed class LogAppender(
    LocalLog log, LogOffsets offsets, LogProducers producers, LogRoller roller, LogFlusher flusher, CompactionProgress compaction,
    LogReader reader, LogLocks locks)
{
    private const long NoTime = LogDirectory.NoTime;

    /// <summary>
    /// The segment size while space is scarce. A full follower stops the high watermark, and retention keeps every
    /// segment that ends above it, so those segments must be small.
    /// </summary>
    internal const int ScarceSegmentBytes = 2 * 1024 * 1024;

    /// <summary>Validates batches, gives them offsets and a leader's epoch, and appends them.</summary>
    internal LogAppendInfo AppendAsLeader(
        Memory<byte> records, LogConfig config, int leaderEpoch, AppendOrigin origin, long nowMs, in TransactionAppend transaction)
    {
        if (origin == AppendOrigin.Restore)
            return AppendRestored(records.Span, config, leaderEpoch, nowMs);
        var validated = LogValidator.Validate(records.Span, config, origin, nowMs);
        using var rewritten = validated.Rewritten;
        if (validated.Error != ErrorCode.None)
            return LogAppendInfo.Failed(
                validated.Error, $"{log.Partition}: {validated.Message}", offsets.LogStart, validated.RecordErrors);
        LogAppendInfo appended;
        lock (locks.State)
            appended = AppendValidated(validated, leaderEpoch, origin, config, nowMs, transaction);
        if (appended.Error == ErrorCode.None)
            flusher.FlushWhenDue(config, nowMs);
        return appended;
    }

    /// <summary>Appends batches that have their offsets and epochs.</summary>
    internal LogAppendInfo AppendAsFollower(ReadOnlySpan<byte> records, int leaderEpoch)
    {
        var config = log.Config;
        var batches = FollowerRecords.Check(records, offsets.End.Offset, leaderEpoch);
        if (batches.Error != ErrorCode.None)
            return LogAppendInfo.Failed(batches.Error, $"{log.Partition}: {batches.Message}", offsets.LogStart);
        if (batches.Bytes == 0)
            return Appended(offsets.End.Offset, offsets.End.Offset - 1, -1);
        LogAppendInfo appended;
        lock (locks.State)
        {
            if (log.IsClosed)
                return Closed();
            log.ThrowIfUnusable();
            var end = offsets.End.Offset;
            if (batches.FirstOffset < end)
                return LogAppendInfo.Failed(ErrorCode.OffsetOutOfRange, $"{log.Partition}: batches from " +
                    $"{batches.FirstOffset} do not continue the log, which ends at {end}", offsets.LogStart);
            // The leader has compacted: what it no longer has will be missing here too.
            if (batches.HasGaps || batches.FirstOffset > end)
                compaction.ExpectGaps();
            appended = Write(
                records[..batches.Bytes], batches.FirstOffset, batches.LastOffset, batches.MaxTimestamp, config, NoTime,
                isReplication: true);
        }
        flusher.FlushWhenDue(config, NoTime);
        return appended;
    }

    private LogAppendInfo AppendRestored(Span<byte> records, LogConfig config, int leaderEpoch, long nowMs)
    {
        if (!config.KeepsOffsets)
        {
            var message = $"{log.Partition} is not being restored (platform.restore.id), and is not a mirror topic";
            return LogAppendInfo.Failed(ErrorCode.PolicyViolation, message, offsets.LogStart);
        }
        var batches = RestoredRecords.Check(records);
        if (batches.Problem is not null)
            return LogAppendInfo.Failed(ErrorCode.InvalidRecord, $"{log.Partition}: {batches.Problem}", offsets.LogStart);
        LogAppendInfo appended;
        lock (locks.State)
        {
            if (log.IsClosed)
                return Closed();
            log.ThrowIfUnusable();
            var end = offsets.End.Offset;
            // A retry, or a resumed restore, repeats batches that the log already has. A link compares both logs
            // instead, because the offsets could have other records.
            var missing = config.IsRestoring ? RestoredRecords.From(records, end) : records;
            if (missing.IsEmpty)
                return Appended(batches.FirstOffset, batches.LastOffset, -1) with { IsDuplicate = true };
            var first = RecordBatchHeader.Read(missing).BaseOffset;
            if (first != end)
                return LogAppendInfo.Failed(ErrorCode.OffsetOutOfRange,
                    $"{log.Partition}: the batch at offset {first} does not continue the log, which ends at {end}", offsets.LogStart);
            AssignOffsets(missing, first, leaderEpoch);
            appended = Write(missing, first, batches.LastOffset, batches.MaxTimestamp, config, nowMs);
        }
        if (appended.Error == ErrorCode.None)
            flusher.FlushWhenDue(config, nowMs);
        return appended;
    }

    private LogAppendInfo AppendValidated(
        in ValidatedRecords validated, int leaderEpoch, AppendOrigin origin, LogConfig config, long nowMs,
        in TransactionAppend transaction)
    {
        if (log.IsClosed)
            return Closed();
        log.ThrowIfUnusable();
        if (origin is AppendOrigin.Client or AppendOrigin.Coordinator)
        {
            var check = producers.Check(validated.Records, transaction, nowMs);
            if (check.Error != ErrorCode.None)
                return LogAppendInfo.Failed(check.Error, check.Message!, offsets.LogStart);
            if (check.Duplicate is { } earlier)
                return OnDuplicateSequence(validated.Records, earlier, config);
        }
        var first = offsets.End.Offset;
        var last = first + validated.OffsetCount - 1;
        AssignOffsets(validated.Records, first, leaderEpoch);
        var appended = Write(validated.Records, first, last, validated.MaxTimestamp, config, nowMs, transaction);
        if (appended.Error != ErrorCode.None)
            return appended;
        log.Directory.AppendCache?.OnAppended(log.Segments.Active, validated.Records);
        return appended with { LogAppendTime = AppendTime(config, nowMs) };
    }

    // Some producers restart at sequence 0 after their topic was deleted. Only the records distinguish that from a retry.
    private LogAppendInfo OnDuplicateSequence(ReadOnlySpan<byte> batch, in BatchMetadata earlier, LogConfig config)
    {
        if (earlier.LastOffset < producers.State.Undelete?.Undelete && !reader.HasRecordsOf(batch, earlier.FirstOffset))
        {
            var message = $"{log.Partition}: the producer already used sequence {earlier.FirstSequence} before the topic "
                + "was undeleted; restart the producer";
            return LogAppendInfo.Failed(ErrorCode.OutOfOrderSequenceNumber, message, offsets.LogStart);
        }
        var appended = Appended(earlier.FirstOffset, earlier.LastOffset, AppendTime(config, earlier.Timestamp));
        return appended with { IsDuplicate = true };
    }

    private LogAppendInfo Write(
        ReadOnlySpan<byte> records, long first, long last, long maxTimestamp, LogConfig config, long nowMs,
        in TransactionAppend transaction = default, bool isReplication = false)
    {
        LogInvariants.CheckAppend(log, offsets, records, last);
        var directory = log.Directory;
        try
        {
            if (!config.MayUseReserve && directory.Reserve is { } reserve)
            {
                if (!AreMarkers(records))
                    reserve.Claim(records.Length, isReplication && !directory.FailsWhenFull);
                if (reserve.IsScarce && config.Preallocate)
                    config = config with { Preallocate = false };
                if (reserve.IsScarce && log.Segments.Active.Size >= ScarceSegmentBytes)
                    roller.Roll(first, nowMs);
            }
            roller.RollWhenDue(config, records.Length, maxTimestamp, first, last, nowMs);
            log.Segments.Active.Append(records, config, nowMs);
            directory.WriteBehind?.OnAppended(log.Segments.Active);
        }
        catch (ResourceExhaustedException exhausted)
        {
            directory.ReportFailedWrite(exhausted, nowMs);
            producers.OnRefused(records, ErrorCode.KafkaStorageError, exhausted.Message, nowMs);
            return LogAppendInfo.Failed(ErrorCode.KafkaStorageError, $"{log.Partition}: {exhausted.Message}", offsets.LogStart);
        }
        catch (IOException error)
        {
            throw log.Fail("appending", error);
        }
        Learn(records, transaction.BumpsEpoch);
        flusher.OnAppended(nowMs);
        var active = log.Segments.Active;
        offsets.Append(new LogOffsetMetadata(last + 1, active.BaseOffset, active.Size));
        return Appended(first, last, -1);
    }

    private static bool AreMarkers(ReadOnlySpan<byte> records)
    {
        while (!records.IsEmpty)
        {
            var header = RecordBatchHeader.Read(records);
            if (!header.IsControl)
                return false;
            records = records[header.SizeInBytes..];
        }
        return true;
    }

    // Producers and leader epochs follow what was written, whoever sent it.
    private void Learn(ReadOnlySpan<byte> records, bool bumpsEpoch)
    {
        var touchesTransactions = false;
        for (var rest = records; rest.Length > 0;)
        {
            var header = RecordBatchHeader.Read(rest);
            touchesTransactions |= header.IsTransactional;
            if (!header.IsControl)
                producers.OnRecords(header);
            else if (producers.OnControlBatch(header, rest[..header.SizeInBytes], bumpsEpoch) is { } aborted)
                NoteAborted(aborted);
            log.LeaderEpochs.Assign(header.PartitionLeaderEpoch, header.BaseOffset);
            rest = rest[header.SizeInBytes..];
        }
        if (touchesTransactions)
            producers.PublishFirstUnstable();
    }

    // The marker is in the log already, so the index must not miss it.
    private void NoteAborted(AbortedTransaction aborted) =>
        log.Guarded("indexing an aborted transaction", () => log.Segments.Active.AbortedTransactions.Append(aborted));

    // Both fields lie outside of the CRC.
    private static void AssignOffsets(Span<byte> records, long offset, int leaderEpoch)
    {
        for (var rest = records; rest.Length > 0;)
        {
            BinaryPrimitives.WriteInt64BigEndian(rest, offset);
            BinaryPrimitives.WriteInt32BigEndian(rest[RecordBatchHeader.PartitionLeaderEpochPosition..], leaderEpoch);
            offset += BinaryPrimitives.ReadInt32BigEndian(rest[RecordBatchHeader.LastOffsetDeltaPosition..]) + 1L;
            rest = rest[(BinaryPrimitives.ReadInt32BigEndian(rest[RecordBatchHeader.LengthPosition..]) +
                RecordBatchHeader.LogOverhead)..];
        }
    }

    private LogAppendInfo Appended(long first, long last, long appendTime) => new()
    {
        FirstOffset = first,
        LastOffset = last,
        LogAppendTime = appendTime,
        LogStartOffset = offsets.LogStart,
    };

    // The topic was deleted or the node shuts down: clients look for the partition elsewhere.
    private LogAppendInfo Closed() => LogAppendInfo.Failed(ErrorCode.NotLeaderOrFollower, $"{log.Partition}: the log is closed");

    private static long AppendTime(LogConfig config, long timeMs) =>
        config.TimestampType == TimestampType.LogAppendTime ? timeMs : -1;
}
