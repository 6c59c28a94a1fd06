namespace Platform.Storage.Batches;

/// <summary>
/// What compaction leaves of the first batch of a leader epoch when none of its records stay. Followers and recovery learn from batches
/// where an epoch begins. If they put that too late, a replica that comes back is not told to cut off what was never committed.
/// </summary>
internal static class EpochStartBatch
{
    /// <summary>Only offsets and epoch: it stays for ever, so it must not keep a producer or the marker of a transaction alive.</summary>
    internal static RecordBatchHeader From(in RecordBatchHeader header) =>
        header with { Attributes = 0, MaxTimestamp = -1, ProducerId = -1, ProducerEpoch = -1, BaseSequence = -1 };

    internal static bool Is(in RecordBatchHeader header) => header is { RecordCount: 0, HasProducerId: false, MaxTimestamp: -1 };
}
