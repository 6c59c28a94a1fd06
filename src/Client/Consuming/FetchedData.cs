using System.Runtime.InteropServices;
using Platform.Client.Diagnostics;
using Platform.Protocol.Records;

namespace Platform.Client.Consuming;

/// <summary>
/// What a fetch brought for one partition, handed out record by record. Leaves out what lies before the position,
/// control records and, for read_committed, aborted transactions.
/// </summary>
internal sealed class FetchedData
{
    /// <summary>Most bytes that one batch may take when decompressed.</summary>
    public const int MaxDecompressedBatchBytes = 512 << 20;

    private const int RecordOverheadBytes = 128;

    private readonly ConsumerOptions _options;
    private readonly AbortedTransactions _aborted;
    private readonly List<ConsumeResult> _parsed;
    private bool _started;
    private RecordBatches.Enumerator _batches;
    private RecordBatchHeader _header;
    private int _next;
    private KafkaException? _corrupt;

    /// <summary>Data of one partition.</summary>
    /// <param name="state">The partition.</param>
    /// <param name="data">What the broker sent.</param>
    /// <param name="options">The consumer's settings.</param>
    /// <param name="scratch">Holds the records of the batch that is being handed out. All data of a consumer share it:
    /// only the first in its queue is being handed out.</param>
    public FetchedData(
        PartitionState state, FetchResponse.PartitionData data, ConsumerOptions options, List<ConsumeResult> scratch)
    {
        _parsed = scratch;
        State = state;
        SeekCount = state.SeekCount;
        _options = options;
        _aborted = new AbortedTransactions(options.IsReadCommitted ? data.AbortedTransactions : null);
        _batches = RecordBatches.In(data.Records.Memory).GetEnumerator();
        FetchedBytes = data.Records.Memory.Length;
    }

    public int FetchedBytes { get; }

    public PartitionState State { get; }

    /// <summary>The pooled memory of the response, if this data must release it.</summary>
    public IDisposable? Buffer { get; set; }

    /// <summary>The partition's seek count when the data was asked for.</summary>
    public int SeekCount { get; }

    /// <summary>Adds up to <paramref name="max"/> records; false when nothing is left.</summary>
    /// <exception cref="KafkaException">A batch is corrupt. What stands behind it is not handed out.</exception>
    public bool TakeInto(List<ConsumeResult> results, int max, ref long remainingBytes)
    {
        while (max > 0 && remainingBytes > 0)
        {
            if (!HasRecord())
                return false;
            var count = Math.Min(max, _parsed.Count - _next);
            var records = CollectionsMarshal.AsSpan(_parsed).Slice(_next, count);
            results.AddRange(records);
            if (remainingBytes != long.MaxValue)
                remainingBytes -= SizeOf(records);
            Advance(count);
            max -= count;
        }
        return true;
    }

    /// <summary>Returns the records of the next batch that has any. They are valid until the next call.</summary>
    /// <exception cref="KafkaException">The batch is corrupt.</exception>
    public ReadOnlySpan<ConsumeResult> TakeBatch()
    {
        while (ParseNextBatch())
        {
            if (_parsed.Count == 0)
                continue;
            Advance(_parsed.Count);
            return CollectionsMarshal.AsSpan(_parsed);
        }
        _parsed.Clear();
        return [];
    }

    /// <summary>Gets the next record without moving the position past it.</summary>
    /// <exception cref="KafkaException">The next batch is corrupt.</exception>
    public bool TryPeek(out ConsumeResult record)
    {
        var hasRecord = HasRecord();
        record = hasRecord ? _parsed[_next] : default;
        return hasRecord;
    }

    /// <summary>Moves the position past records of the current batch.</summary>
    public void Advance(int count)
    {
        _next += count;
        var next = _next < _parsed.Count ? CollectionsMarshal.AsSpan(_parsed)[_next].Offset : _header.NextOffset;
        State.Advance(next, _header.PartitionLeaderEpoch);
        KafkaTelemetry.CountConsumed(State.Partition, _options.GroupId, count);
    }

    private static long SizeOf(ReadOnlySpan<ConsumeResult> records)
    {
        var bytes = 0L;
        foreach (ref readonly var record in records)
            bytes += RecordOverheadBytes + record.Size;
        return bytes;
    }

    private bool HasRecord()
    {
        if (!_started)
            _parsed.Clear();
        _started = true;
        while (_next == _parsed.Count)
        {
            if (!ParseNextBatch())
                return false;
        }
        return true;
    }

    // True when a batch was parsed, even one without records to hand out.
    private bool ParseNextBatch()
    {
        if (_corrupt is not null)
            throw new KafkaException(_corrupt.Code, _corrupt.Message, _corrupt);
        try
        {
            if (!_batches.MoveNext())
                return false;
            var batch = _batches.Current;
            _header = batch.Header;
            _parsed.Clear();
            _next = 0;
            if (_options.CheckCrcs)
                batch.EnsureValidCrc(State.Partition.ToString());
            if (_header.LastOffset >= State.Position && !_aborted.Hides(batch))
                Parse(batch);
            var next = _parsed.Count > 0 ? _parsed[0].Offset : _header.NextOffset;
            State.Advance(Math.Max(State.Position, next), _header.PartitionLeaderEpoch);
            return true;
        }
        catch (CorruptRecordException e)
        {
            // A batch whose last records cannot be read gives none.
            _parsed.Clear();
            _next = 0;
            throw _corrupt = new KafkaException(ErrorCode.CorruptMessage,
                $"{State.Partition} at offset {State.Position}: {e.Message}. Seek past it to continue.", e);
        }
    }

    // The reader is not disposed of: the results go on referring to what it decompressed.
    private void Parse(RecordBatch batch)
    {
        var position = State.Position;
        var records = batch.Records(MaxDecompressedBatchBytes);
        while (records.MoveNext())
        {
            var record = records.Current;
            if (record.Offset < position)
                continue;
            _parsed.Add(ConsumeResult.Of(State.Partition, _header, record));
        }
    }
}
