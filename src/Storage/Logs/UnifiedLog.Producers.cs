using Platform.Storage.Producers;

namespace Platform.Storage.Logs;

/// <content>The state of idempotent and transactional producers.</content>
public sealed partial class UnifiedLog
{
    /// <summary>Batches were refused before they came here, for a reason that passes: batches of the same producer that
    /// are in flight behind them get the same error. See <see cref="RefusedBatches"/>. Never waits for an append.</summary>
    /// <param name="records">At least the header of the first batch.</param>
    /// <param name="error">The answer.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public void OnRefused(ReadOnlySpan<byte> records, ErrorCode error, long nowMs)
    {
        if (records.Length >= RecordBatchHeader.Size)
            _producers.OnRefused(records, error, message: null, nowMs);
    }

    /// <summary>Begins to ask the coordinator whether a producer's transaction has this partition (KIP-890).</summary>
    /// <param name="producerId">The producer.</param>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="sequence">First sequence number of the batch that is to be appended.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <returns>The guard for the append. Null if the transaction already has records in this partition.</returns>
    public VerificationGuard? StartVerification(long producerId, short epoch, int sequence, long nowMs)
    {
        lock (_locks.State)
            return _producers.StartVerification(producerId, epoch, sequence, nowMs);
    }

    /// <summary>Offset behind the records of an open transaction; null unless the last of them has a sequence number.</summary>
    public long? EndOfTransaction(long producerId, short epoch, int lastSequence)
    {
        lock (_locks.State)
            return _producers.EndOfTransaction(producerId, epoch, lastSequence);
    }

    /// <summary>Tells a leader the epochs of the last undelete and the last rename, each 0 if there was none. See <see cref="UndeleteOffsets"/>.</summary>
    public void ExpectSequenceGaps(int undeleteEpoch, int renameEpoch)
    {
        lock (_locks.State)
            _producers.State.Undelete = new(EndOffsetForEpoch(undeleteEpoch - 1).EndOffset, EndOffsetForEpoch(renameEpoch - 1).EndOffset);
    }

    /// <summary>The idempotent producers that are known here, by id.</summary>
    public IReadOnlyList<ProducerInfo> DescribeProducers()
    {
        lock (_locks.State)
            return _producers.State.Describe();
    }

    /// <summary>Forgets idempotent producers that were silent for too long.</summary>
    /// <returns>How many.</returns>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="steadyMs">The time of a monotonic clock, in ms.</param>
    /// <param name="expirationMs">How long is too long.</param>
    public int RemoveExpiredProducers(long nowMs, long steadyMs, long expirationMs)
    {
        lock (_locks.State)
            return _producers.State.RemoveExpired(nowMs, steadyMs, expirationMs);
    }
}
