using Platform.Client.Consuming;
using Platform.Protocol.Compression;
using Platform.Protocol.Records;

namespace Platform.Operations.Copying;

/// <summary>Collects the batches of one Produce request. They have consecutive offsets and no producer ids.</summary>
/// <param name="origin">Where the batches come from, for the error about a wrong CRC.</param>
/// <param name="capacity">The expected number of bytes.</param>
/// <param name="maxBytes">The size at which the request is full.</param>
internal sealed class RestoreBatches(string origin, int capacity, int maxBytes) : IDisposable
{
    private const int MaxGapOffsets = 1 << 30;

    private static readonly byte[] CommitKey = ControlRecord.KeyOf(ControlRecordType.Commit);

    // Version 0 and coordinator epoch 0.
    private static readonly byte[] MarkerValue = new byte[sizeof(short) + sizeof(int)];

    private readonly PooledBuffer _buffer = new(capacity);
    private long _firstOffset;
    private long _timestamp = -1;

    public ReadOnlyMemory<byte> Bytes => _buffer.Written;

    /// <summary>The offset after the last added batch.</summary>
    public long NextOffset { get; private set; }

    /// <summary>Unless it is negative, the next batches get it. A link keeps a leader epoch there (ADR 43).</summary>
    public int BaseSequence { get; set; } = -1;

    /// <summary>Starts an empty request at an offset.</summary>
    public void Reset(long offset)
    {
        _buffer.Truncate(0);
        _firstOffset = offset;
        NextOffset = offset;
    }

    /// <summary>Starts the request that follows another one.</summary>
    public void Follow(RestoreBatches previous)
    {
        Reset(previous.NextOffset);
        _timestamp = previous._timestamp;
    }

    /// <summary>Adds the records of a batch that lie before <paramref name="endOffset"/>. Returns false if the request is full.</summary>
    public bool TryAdd(RecordBatch batch, long endOffset)
    {
        var header = batch.Header;
        if (!TryFillTo(header.BaseOffset, withMarker: false) || !Fits(header.SizeInBytes, header.NextOffset))
            return false;
        var changesHeader = header.HasProducerId || BaseSequence >= 0;
        // A new CRC must not hide that the batch is corrupt.
        if (changesHeader || header.NextOffset > endOffset)
            batch.EnsureValidCrc(origin);
        if (header.NextOffset > endOffset)
        {
            AddFirstRecords(batch, endOffset);
            return true;
        }
        var copy = _buffer.Append(header.SizeInBytes);
        batch.Bytes.Span.CopyTo(copy);
        if (changesHeader)
        {
            var attributes = (short)(header.Attributes & ~RecordBatchHeader.TransactionalFlag);
            var plain = header with { Attributes = attributes, ProducerId = -1, ProducerEpoch = -1 };
            (plain with { BaseSequence = BaseSequence }).Write(copy);
            RecordBatchHeader.SealCrc(copy);
        }
        OnAdded(header);
        return true;
    }

    /// <summary>Covers the offsets after the last record with a commit marker of no producer. Brokers do not send consumers an empty batch
    /// at the end of a log, so they would never reach the log end offset. Returns false if the request is full.</summary>
    public bool TryEndAt(long endOffset) => TryFillTo(endOffset, withMarker: true);

    public void Dispose() => _buffer.Dispose();

    private bool TryFillTo(long offset, bool withMarker)
    {
        while (NextOffset < offset)
        {
            var next = Math.Min(offset, NextOffset + MaxGapOffsets);
            if (!Fits(RecordBatchHeader.Size + RecordBatchBuilder.MaxRecordSize(CommitKey.Length, MarkerValue.Length), next))
                return false;
            using var filler = new RecordBatchBuilder { BaseOffset = NextOffset, LastOffsetOverride = next - 1, IsControl = withMarker };
            filler.BaseSequence = BaseSequence;
            // With the timestamp of the previous batch, the marker affects neither retention nor searches by time.
            if (withMarker)
                filler.AppendAt(next - 1, _timestamp, CommitKey, MarkerValue);
            NextOffset = filler.Build(_buffer).NextOffset;
        }
        return true;
    }

    private void AddFirstRecords(RecordBatch batch, long endOffset)
    {
        using var builder = new RecordBatchBuilder
        {
            BaseOffset = batch.Header.BaseOffset,
            Compression = batch.Header.Compression,
            LogAppendTimeMs = batch.Header.IsLogAppendTime ? batch.Header.MaxTimestamp : null,
        };
        foreach (var record in batch.Records(FetchedData.MaxDecompressedBatchBytes))
        {
            if (record.Offset < endOffset)
                builder.AppendAt(record);
        }
        if (builder.Count > 0)
            OnAdded(builder.Build(_buffer));
    }

    private void OnAdded(in RecordBatchHeader header)
    {
        NextOffset = header.NextOffset;
        _timestamp = header.MaxTimestamp;
    }

    // The broker appends a request to one segment, whose offsets must fit into 32 bits.
    private bool Fits(int bytes, long nextOffset) =>
        _buffer.Length == 0 || (_buffer.Length + bytes <= maxBytes && nextOffset - _firstOffset <= int.MaxValue);
}
