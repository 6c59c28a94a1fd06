using Platform.Protocol.Records;

namespace Platform.Streams.Records;

/// <summary>An input record before it is deserialized.</summary>
internal readonly record struct RawRecord(
    TopicPartition TopicPartition, long Offset, long Timestamp, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value, ReadOnlyMemory<RecordHeader> Headers)
{
    private const int OverheadBytes = 128;

    /// <summary>An estimate of the memory that the record occupies while it is queued.</summary>
    public int Size
    {
        get
        {
            var size = OverheadBytes + (Key?.Length ?? 0) + (Value?.Length ?? 0);
            foreach (var header in Headers.Span)
                size += OverheadBytes + (header.Value?.Length ?? 0);
            return size;
        }
    }
}
