namespace Platform.Streams.State;

/// <summary>A change of a store, which is also a record of its changelog. A null value deletes the key.</summary>
internal readonly record struct StoreWrite(byte[] Key, byte[]? Value);

/// <summary>The committed state of one operator in one task, ordered by key.</summary>
internal interface IByteStore
{
    byte[]? Get(ReadOnlySpan<byte> key);

    /// <summary>Lists the entries from <paramref name="from"/> up to, but not including, <paramref name="to"/>.</summary>
    IEnumerable<KeyValuePair<byte[], byte[]>> Scan(byte[] from, byte[] to);

    /// <summary>Applies all writes atomically.</summary>
    void Apply(IReadOnlyList<StoreWrite> writes);
}
