using Platform.Storage.Indexes;
using Platform.Storage.Producers;

namespace Platform.Storage.Logs;

/// <summary>The idempotent producers of a log: what they may append, and how far their transactions hold back readers. Changed under
/// <see cref="LogLocks.State"/>.</summary>
internal sealed class LogProducers(ProducerStateManager state, LogOffsets offsets, TopicPartition partition)
{
    private RefusedBatches _refused = new();

    /// <summary>What is known of each, and its snapshots.</summary>
    internal ProducerStateManager State => state;

    /// <summary>Checks batches of clients and coordinators before they are appended.</summary>
    internal SequenceCheck Check(ReadOnlySpan<byte> records, in TransactionAppend transaction, long nowMs)
    {
        var batch = RecordBatchHeader.Read(records);
        if (!batch.IsControl)
        {
            var check = state.Check(batch, transaction);
            if (check.MayFollowUndelete)
                return CheckGapAfterUndelete(batch, nowMs);
            var mayStandBehind = check.Duplicate is null && check.Error is ErrorCode.None or ErrorCode.OutOfOrderSequenceNumber;
            return mayStandBehind && _refused.Find(batch, state.Find(batch.ProducerId), nowMs) is var (error, message)
                ? new SequenceCheck(error, message ?? $"{partition}: an earlier batch of this producer was rejected")
                : check;
        }
        return EndTransactionMarker.Read(records[..batch.SizeInBytes]) is { } marker
            ? state.Check(batch, marker, transaction)
            : default;
    }

    // Earlier batches may still be in flight to the previous topic of this name. A producer retries in order, so the gap is real once
    // the earliest rejected batch arrives again.
    private SequenceCheck CheckGapAfterUndelete(in RecordBatchHeader batch, long nowMs)
    {
        if (_refused.IsEarliest(batch))
            return default;
        var message = $"{partition}: the topic was undeleted or re-created, and earlier batches of this producer may still be in flight";
        if (_refused.Find(batch, producer: null, nowMs) is null)
            _refused.Add(batch, ErrorCode.NotLeaderOrFollower, message, nowMs);
        return new SequenceCheck(ErrorCode.NotLeaderOrFollower, message);
    }

    /// <summary>Batches were refused for a reason that passes.</summary>
    internal void OnRefused(ReadOnlySpan<byte> records, ErrorCode error, string? message, long nowMs) =>
        _refused.Add(RecordBatchHeader.Read(records), error, message, nowMs);

    /// <summary>A batch with records was appended.</summary>
    internal void OnRecords(in RecordBatchHeader batch)
    {
        state.Update(batch);
        _refused.OnAppended(batch);
    }

    /// <summary>A control batch was appended.</summary>
    /// <returns>The transaction that it aborted, if it had records here.</returns>
    internal AbortedTransaction? OnControlBatch(in RecordBatchHeader header, ReadOnlySpan<byte> batch, bool bumpsEpoch)
    {
        var marker = header.HasProducerId ? EndTransactionMarker.Read(batch) : null;
        return state.Update(header, marker, bumpsEpoch) is { IsAborted: true } aborted ? state.Transactions.IndexEntryOf(aborted) : null;
    }

    /// <summary>The high watermark moved, or the state was read from the log again: that takes every transaction in it for one whose marker
    /// waits for its replicas.</summary>
    internal void OnHighWatermark()
    {
        state.Transactions.OnHighWatermark(offsets.HighWatermark.Offset);
        PublishFirstUnstable();
    }

    internal void PublishFirstUnstable() => offsets.PublishFirstUnstable(state.Transactions.FirstUnstableOffset);

    /// <summary>Forgets everything, as the log begins anew.</summary>
    internal void Clear(long offset)
    {
        state.Clear(offset);
        PublishFirstUnstable();
    }

    internal VerificationGuard? StartVerification(long producerId, short epoch, int sequence, long nowMs) =>
        state.HasOpenTransaction(producerId, epoch) ? null : state.Verifications.Begin(producerId, epoch, sequence, nowMs);

    internal long? EndOfTransaction(long producerId, short epoch, int lastSequence) =>
        state.HasOpenTransaction(producerId, epoch) && state.Find(producerId) is { } producer && producer.LastSequence == lastSequence
            ? producer.LastOffset + 1
            : null;

    /// <summary>True for the batch that a producer, as far as it is remembered, continues from: the last one with data, or the marker that
    /// says its epoch.</summary>
    internal bool IsLast(in RecordBatchHeader batch)
    {
        if (state.Find(batch.ProducerId) is not { } producer)
            return false;
        return producer.IsEmpty
            ? batch.IsControl && batch.ProducerEpoch == producer.Epoch
            : batch.LastOffset == producer.LastOffset;
    }

    /// <summary>Takes the producers of a log that ends where this one does; that one starts anew.</summary>
    internal void TakeOver(LogProducers previous)
    {
        state.TakeOver(previous.State);
        (_refused, previous._refused) = (previous._refused, new RefusedBatches());
    }
}
