using Platform.Client;
using Platform.Client.Consuming;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The visible records that one fetch returned for a partition. Immutable.</summary>
internal sealed class FetchedRange
{
    /// <summary>Later batches are dropped once the records take this much memory, as after a strong compression.</summary>
    private const int MaxBytes = 8 << 20;

    private const int RecordOverheadBytes = 128;

    private readonly List<ConsumeResult> _records = [];

    /// <summary>The offset after each batch, in ascending order.</summary>
    private readonly List<long> _batchEnds = [];

    private FetchedRange(long start) => Start = start;

    /// <summary>The fetch offset.</summary>
    public long Start { get; }

    /// <summary>The offset after the last batch.</summary>
    public long End => _batchEnds[^1];

    /// <summary>An estimate of the memory that the records keep in use.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of the batches as the broker sent them.</summary>
    public int FetchedBytes { get; private set; }

    /// <summary>Returns null if the response has no complete batch for the partition.</summary>
    /// <exception cref="KafkaException">The first batch is corrupt.</exception>
    public static FetchedRange? Parse(
        TopicPartition partition, long offset, FetchResponse.PartitionData data, bool checksCrcs)
    {
        var range = new FetchedRange(offset);
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        try
        {
            // The response's memory is pooled, and the records outlive it.
            foreach (var batch in RecordBatches.In(data.Records.Memory.ToArray()))
            {
                if (checksCrcs)
                    batch.EnsureValidCrc(partition.ToString());
                range.Add(partition, batch, aborted.Hides(batch));
                if (range.Bytes >= MaxBytes)
                    break;
            }
        }
        catch (CorruptRecordException corrupt) when (range._batchEnds.Count == 0)
        {
            throw new KafkaException(
                ErrorCode.CorruptMessage, $"{partition} at offset {offset}: {corrupt.Message}", corrupt);
        }
        catch (CorruptRecordException)
        {
            // The reader gets the earlier batches, and then the error from its next fetch.
        }
        range.Bytes = Math.Max(range.Bytes, data.Records.SizeInBytes);
        return range._batchEnds.Count == 0 ? null : range;
    }

    public bool Contains(long offset) => offset >= Start && offset < End;

    /// <summary>The offset after the batch that contains or follows <paramref name="offset"/>.</summary>
    public long EndOfBatchAt(long offset) => _batchEnds.Find(end => end > offset);

    public List<ConsumeResult> RecordsFrom(long offset)
    {
        var first = _records.FindIndex(record => record.Offset >= offset);
        return first < 0 ? [] : _records[first..];
    }

    private void Add(TopicPartition partition, RecordBatch batch, bool isHidden)
    {
        if (batch.Header.NextOffset <= Start)
            return;
        if (!isHidden)
        {
            var parsed = new List<ConsumeResult>();
            // The reader is not disposed, because the results refer to what it has decompressed.
            var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
            while (records.MoveNext())
                parsed.Add(ConsumeResult.Of(partition, batch.Header, records.Current));
            _records.AddRange(parsed);
            Bytes += parsed.Sum(static record => (long)record.Size + RecordOverheadBytes);
        }
        FetchedBytes += batch.Header.SizeInBytes;
        _batchEnds.Add(batch.Header.NextOffset);
    }
}
