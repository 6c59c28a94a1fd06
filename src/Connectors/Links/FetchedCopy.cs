using Platform.Client.Consuming;
using Platform.Operations.Copying;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>
/// The committed batches that one fetch has returned for a partition, in the form that its mirror appends.
/// </summary>
internal sealed class FetchedCopy(CopyPosition start, int fetchedBytes) : IDisposable
{
    private const int FillerBytes = 256;

    private readonly RestoreBatches _batches = new("the source", fetchedBytes + FillerBytes, int.MaxValue);

    public ReadOnlyMemory<byte> Bytes => _batches.Bytes;

    /// <summary>The position once the mirror has appended <see cref="Bytes"/>.</summary>
    public CopyPosition Next { get => field ?? start; private set; }

    /// <summary>Whether compaction has removed records from the fetched offsets.</summary>
    public bool IsCompacted { get; private set; }

    /// <summary>
    /// Whether a batch starts before the mirror's end, which means that the source has other batches now.
    /// </summary>
    public bool Overlaps { get; private set; }

    /// <summary>The source's leader epoch of a mirror's batch, or -1.</summary>
    public static int EpochOf(in RecordBatchHeader copied) => Math.Max(-1, copied.BaseSequence - 1);

    /// <exception cref="CorruptRecordException">A batch is corrupt, or has a format from before Kafka 0.11.</exception>
    public void Read(FetchResponse.PartitionData data)
    {
        _batches.Reset(start.TargetEnd);
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        var end = start.FetchOffset;
        foreach (var batch in RecordBatches.In(data.Records.Memory))
        {
            var header = batch.Header;
            if (header.NextOffset <= end)
                continue;
            if (data.LastStableOffset >= 0 && header.BaseOffset >= data.LastStableOffset)
                break;
            Overlaps = header.BaseOffset < start.TargetEnd;
            if (Overlaps)
                return;
            IsCompacted |= header.BaseOffset > end || header.RecordCount <= header.LastOffsetDelta;
            var isHidden = aborted.Hides(batch) || header.RecordCount == 0;
            if (isHidden)
                batch.EnsureValidCrc("the source");
            // The offsets before a batch get its epoch too. An earlier epoch may have ended within them.
            _batches.BaseSequence = Math.Max(0, header.PartitionLeaderEpoch + 1);
            end = header.NextOffset;
            if (!isHidden && !_batches.TryAdd(batch, long.MaxValue))
            {
                Advance();
                return;
            }
        }
        EndAt(end);
    }

    /// <summary>Covers offsets for which the source has no batch.</summary>
    public void SkipTo(long offset)
    {
        _batches.Reset(start.TargetEnd);
        _batches.BaseSequence = -1;
        IsCompacted = true;
        EndAt(offset);
    }

    public void Dispose() => _batches.Dispose();

    private void EndAt(long offset)
    {
        // A filler without a batch after it has no epoch.
        _batches.BaseSequence = Math.Max(0, _batches.BaseSequence);
        _batches.TryEndAt(offset);
        Advance();
    }

    private void Advance()
    {
        var end = _batches.NextOffset;
        if (end == start.TargetEnd)
            return;
        var epoch = end > start.FetchOffset ? _batches.BaseSequence - 1 : -1;
        Next = start with { TargetEnd = end, FetchOffset = Math.Max(end, start.FetchOffset), LastEpoch = epoch };
    }
}
