using System.Buffers.Binary;

namespace Platform.Storage.Producers;

/// <summary>
/// The format of <c>.snapshot</c> files, version 1: int16 version, uint32 CRC-32C of all that follows, int32 count, and
/// for each producer its id int64, epoch int16, last sequence int32, last offset int64, offset delta of the last batch
/// int32, timestamp int64, coordinator epoch int32 and first offset of the open transaction int64 (-1 for none).
/// </summary>
/// <remarks>A producer has an entry for each batch that is remembered, the last one at the end. Kafka writes only that, and takes
/// it where there are several: after a start it does not recognise older batches that are sent again, and the producer, told of a
/// gap, writes them once more under another id.</remarks>
internal static class ProducerSnapshot
{
    private const short Version = 1;
    private const int HeaderBytes = 10;
    private const int CrcPosition = 2;
    private const int CountPosition = 6;
    private const int EntryBytes = 46;

    internal static byte[] Encode(IReadOnlyCollection<ProducerStateEntry> producers)
    {
        var count = producers.Sum(static producer => Math.Max(1, producer.Count));
        var bytes = new byte[HeaderBytes + count * EntryBytes];
        BinaryPrimitives.WriteInt16BigEndian(bytes, Version);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(CountPosition), count);
        var position = HeaderBytes;
        foreach (var producer in producers)
        {
            for (var batch = 0; batch < producer.Count - 1; batch++, position += EntryBytes)
                EncodeEntry(bytes.AsSpan(position), producer, producer[batch], ProducerStateEntry.NoTransaction);
            var last = producer.IsEmpty ? new BatchMetadata(-1, -1, -1, 0, -1) : producer.Last;
            EncodeEntry(bytes.AsSpan(position), producer,
                last with { Timestamp = producer.LastTimestamp }, producer.CurrentTxnFirstOffset);
            position += EntryBytes;
        }
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(CrcPosition), Crc32C.Compute(bytes.AsSpan(CountPosition)));
        return bytes;
    }

    /// <exception cref="CorruptLogException">The file is torn or of another version.</exception>
    internal static List<ProducerStateEntry> Decode(string path, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
            throw new CorruptLogException(path, $"{bytes.Length} bytes are too few for a producer snapshot");
        var version = BinaryPrimitives.ReadInt16BigEndian(bytes);
        if (version != Version)
            throw new CorruptLogException(path, $"version {version} is not supported; expected {Version}");
        var count = BinaryPrimitives.ReadInt32BigEndian(bytes[CountPosition..]);
        if (count < 0 || bytes.Length != HeaderBytes + (long)count * EntryBytes)
            throw new CorruptLogException(path, $"{count} entries do not fit {bytes.Length} bytes");
        var crc = BinaryPrimitives.ReadUInt32BigEndian(bytes[CrcPosition..]);
        var actual = Crc32C.Compute(bytes[CountPosition..]);
        if (crc != actual)
            throw new CorruptLogException(path, $"CRC {actual:x8}, expected {crc:x8}");

        var producers = new List<ProducerStateEntry>(count);
        for (var i = 0; i < count; i++)
        {
            var entry = bytes.Slice(HeaderBytes + i * EntryBytes, EntryBytes);
            var producerId = BinaryPrimitives.ReadInt64BigEndian(entry);
            if (producers.Count == 0 || producers[^1].ProducerId != producerId)
                producers.Add(new ProducerStateEntry(producerId));
            DecodeEntry(entry, producers[^1]);
        }
        return producers;
    }

    private static void EncodeEntry(Span<byte> to, ProducerStateEntry producer, in BatchMetadata batch, long transactionOffset)
    {
        BinaryPrimitives.WriteInt64BigEndian(to, producer.ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(to[8..], producer.Epoch);
        BinaryPrimitives.WriteInt32BigEndian(to[10..], batch.LastSequence);
        BinaryPrimitives.WriteInt64BigEndian(to[14..], batch.LastOffset);
        BinaryPrimitives.WriteInt32BigEndian(to[22..], batch.OffsetDelta);
        BinaryPrimitives.WriteInt64BigEndian(to[26..], batch.Timestamp);
        BinaryPrimitives.WriteInt32BigEndian(to[34..], producer.CoordinatorEpoch);
        BinaryPrimitives.WriteInt64BigEndian(to[38..], transactionOffset);
    }

    private static void DecodeEntry(ReadOnlySpan<byte> from, ProducerStateEntry producer)
    {
        var lastSequence = BinaryPrimitives.ReadInt32BigEndian(from[10..]);
        var lastOffset = BinaryPrimitives.ReadInt64BigEndian(from[14..]);
        var delta = BinaryPrimitives.ReadInt32BigEndian(from[22..]);
        var timestamp = BinaryPrimitives.ReadInt64BigEndian(from[26..]);
        producer.CoordinatorEpoch = BinaryPrimitives.ReadInt32BigEndian(from[34..]);
        producer.CurrentTxnFirstOffset = BinaryPrimitives.ReadInt64BigEndian(from[38..]);
        producer.LastTimestamp = timestamp;
        producer.SetEpoch(BinaryPrimitives.ReadInt16BigEndian(from[8..]));
        if (lastOffset >= 0 && lastSequence >= 0)
        {
            // The wrap at 2^31 counts backwards too.
            var firstSequence = RecordBatchHeader.AddSequence(lastSequence, -delta);
            producer.Add(new BatchMetadata(firstSequence, lastSequence, lastOffset, delta, timestamp));
        }
    }
}
