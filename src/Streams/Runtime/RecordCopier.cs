using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Streams.Records;

namespace Platform.Streams.Runtime;

/// <summary>
/// Copies fetched records out of their pooled response. Many records share one small array, because an array for each
/// record would slow every garbage collection, and a large one for each fetch would cause a full collection.
/// </summary>
internal sealed class RecordCopier
{
    /// <summary>Well below the threshold of the large object heap.</summary>
    private const int ChunkBytes = 32 << 10;

    /// <summary>Larger content gets an array of its own, so that little of a chunk is wasted.</summary>
    private const int MaxSharedBytes = ChunkBytes / 8;

    /// <summary>The unused rest of the current chunk. Chunks are never reused, so a copy stays valid.</summary>
    private Memory<byte> _free;

    public RawRecord Copy(in ConsumeResult record)
    {
        var headers = record.Headers.Count == 0 ? [] : record.Headers.ToArray();
        for (var index = 0; index < headers.Length; index++)
            headers[index] = new RecordHeader(headers[index].Key, Copy(headers[index].Value));
        return new RawRecord(
            record.TopicPartition, record.Offset, record.Timestamp, Copy(record.Key), Copy(record.Value), headers);
    }

    private ReadOnlyMemory<byte>? Copy(ReadOnlyMemory<byte>? content)
    {
        if (content is not { } bytes)
            return null;
        if (bytes.Length > MaxSharedBytes)
            return new ReadOnlyMemory<byte>(bytes.ToArray());
        if (bytes.Length > _free.Length)
            _free = GC.AllocateUninitializedArray<byte>(ChunkBytes);
        var copy = _free[..bytes.Length];
        bytes.CopyTo(copy);
        _free = _free[bytes.Length..];
        return copy;
    }
}
