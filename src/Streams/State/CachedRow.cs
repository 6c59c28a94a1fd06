using System.Buffers.Binary;
using Platform.Streams.Records;

namespace Platform.Streams.State;

/// <summary>A deserialized entry of a store, with the value that it had at the last commit.</summary>
internal class CachedRow<TValue>
{
    public Optional<TValue> Value { get; private set; }

    public Optional<TValue> Committed { get; private set; }

    public long Timestamp { get; private set; } = -1;

    public bool IsDirty { get; private set; }

    public void Load(byte[] stored, RowCodec<TValue> codec)
    {
        Timestamp = ByteKeys.NumberAt(stored, 0);
        Value = Committed = codec.Read(stored);
    }

    /// <summary>Returns true for the first change since the last commit.</summary>
    public bool Set(Optional<TValue> value, long timestamp)
    {
        var wasClean = !IsDirty;
        Value = value;
        Timestamp = timestamp;
        IsDirty = true;
        return wasClean;
    }

    public void MarkCommitted()
    {
        Committed = Value;
        IsDirty = false;
    }
}

/// <summary>Stores a value after its timestamp, and estimates the memory of a cached row from the sizes that it sees.</summary>
internal sealed class RowCodec<TValue>(Codec<TValue> values)
{
    private const int RowOverheadBytes = 200;

    /// <summary>Objects take about this many times the size of their serialized form.</summary>
    private const int Expansion = 3;

    private double _averageBytes = 64;

    public long CachedBytesPerRow => RowOverheadBytes + (long)(Expansion * _averageBytes);

    public byte[]? Write(CachedRow<TValue> row)
    {
        if (!row.Value.HasValue)
            return null;
        var value = values.Write(row.Value.Value);
        var stored = new byte[sizeof(long) + value.Length];
        BinaryPrimitives.WriteInt64BigEndian(stored, row.Timestamp);
        value.CopyTo(stored, sizeof(long));
        Observe(value.Length);
        return stored;
    }

    public Optional<TValue> Read(byte[] stored)
    {
        Observe(stored.Length - sizeof(long));
        return Optional<TValue>.Of(values.Read(stored.AsMemory(sizeof(long))));
    }

    private void Observe(int bytes) => _averageBytes += (bytes - _averageBytes) / 16;
}
