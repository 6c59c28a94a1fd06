namespace Platform.Streams.State;

/// <summary>A store for topologies that run without a broker.</summary>
internal sealed class MemoryByteStore : IByteStore
{
    private readonly SortedSet<byte[]> _keys = new(ByteKeys.Comparer);
    private readonly Dictionary<byte[], byte[]> _values = new(ByteKeys.Comparer);

    public int Count => _values.Count;

    public byte[]? Get(ReadOnlySpan<byte> key) => _values.GetValueOrDefault(key.ToArray());

    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(byte[] from, byte[] to)
    {
        if (ByteKeys.Comparer.Compare(from, to) >= 0)
            return [];
        return [.. _keys.GetViewBetween(from, to).Where(key => !ByteKeys.Comparer.Equals(key, to)).Select(key => KeyValuePair.Create(key, _values[key]))];
    }

    public void Apply(IReadOnlyList<StoreWrite> writes)
    {
        foreach (var (key, value) in writes)
        {
            if (value is null)
            {
                _keys.Remove(key);
                _values.Remove(key);
                continue;
            }
            _keys.Add(key);
            _values[key] = value;
        }
    }
}
