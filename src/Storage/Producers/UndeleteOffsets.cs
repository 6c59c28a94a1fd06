namespace Platform.Storage.Producers;

/// <summary>Where a log continued after its topic was undeleted. Idempotent producers count sequence numbers per topic name, so their first batch
/// after that point need not follow their last one before it (ADR 32). Both offsets are negative for an interim topic.</summary>
/// <param name="Undelete">The log end offset at the last undelete. Producers may have used sequence numbers for an interim topic.</param>
/// <param name="Rename">The log end offset at the last undelete under another name. Earlier sequence numbers belong to the old name.</param>
internal readonly record struct UndeleteOffsets(long Undelete, long Rename)
{
    /// <summary>True if the undelete can explain why a batch does not follow the producer's last one.</summary>
    internal bool MayExplainGap(in RecordBatchHeader batch, ProducerStateEntry? producer)
    {
        if (producer is null || producer.Epoch < 0)
            return batch.BaseSequence != 0;
        if (producer.IsEmpty || producer.LastOffset >= Undelete)
            return false;
        return producer.LastOffset < Rename || batch.ProducerEpoch > producer.Epoch || RefusedBatches.IsBehind(batch.BaseSequence, producer.LastSequence);
    }
}
