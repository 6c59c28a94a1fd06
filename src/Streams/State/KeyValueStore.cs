using Platform.Streams.Records;

namespace Platform.Streams.State;

/// <summary>One timestamped value for each key.</summary>
internal sealed class KeyValueStore<TKey, TValue> : ICachedSection
{
    private readonly IByteStore _store;
    private readonly byte _section;
    private readonly Codec<TKey> _keys;
    private readonly RowCodec<TValue> _values;
    private readonly Dictionary<byte[], Row> _rows = new(ByteKeys.Comparer);
    private readonly List<Row> _dirty = [];

    /// <summary>The keys of the dirty rows. Most stores are never scanned, so the first scan creates it.</summary>
    private SortedSet<byte[]>? _dirtyKeys;

    public KeyValueStore(OperatorState state, byte section, Codec<TKey> keys, Codec<TValue> values)
    {
        _store = state.Store;
        _section = section;
        _keys = keys;
        _values = new RowCodec<TValue>(values);
        Values = values;
        state.Add(this);
    }

    public Codec<TValue> Values { get; }

    /// <summary>Called at a commit for each row that has changed, in the order of the first changes.</summary>
    public Action<Row>? OnFlush { get; set; }

    public long CachedBytes => _rows.Count * _values.CachedBytesPerRow;

    public int PendingUpdates => OnFlush is null ? 0 : _dirty.Count;

    /// <summary>Returns the row of a key, which has no value if the key is unknown.</summary>
    public Row Find(TKey key)
    {
        var bytes = _keys.Write(key);
        if (!_rows.TryGetValue(bytes, out var row))
        {
            row = new Row(key, bytes);
            if (_store.Get([_section, .. bytes]) is { } stored)
                row.Load(stored, _values);
            _rows.Add(bytes, row);
        }
        row.IsRecent = true;
        return row;
    }

    public void Set(Row row, Optional<TValue> value, long timestamp)
    {
        if (!row.Set(value, timestamp))
            return;
        _dirty.Add(row);
        _dirtyKeys?.Add(row.KeyBytes);
    }

    /// <summary>Lists the rows whose serialized keys start with <paramref name="prefix"/>, in key order. The store may change meanwhile.</summary>
    public IEnumerable<StreamRecord<TKey, TValue>> Scan(byte[] prefix)
    {
        byte[] from = [_section, .. prefix];
        var changed = new Queue<Row>(DirtyKeysFrom(prefix).TakeWhile(key => key.AsSpan().StartsWith(prefix)).Select(key => _rows[key]));
        foreach (var row in Merge(_store.Scan(from, ByteKeys.EndOf(from)), changed))
        {
            if (row.Value.HasValue)
                yield return new(row.Key, row.Value.Value, row.Timestamp);
        }
    }

    public void Flush(List<StoreWrite> writes)
    {
        foreach (var row in _dirty)
        {
            OnFlush?.Invoke(row);
            if (row.Value.HasValue || row.Committed.HasValue)
                writes.Add(new([_section, .. row.KeyBytes], _values.Write(row)));
            row.MarkCommitted();
        }
        _dirty.Clear();
        _dirtyKeys?.Clear();
    }

    public void Evict(bool all)
    {
        foreach (var (key, row) in _rows)
        {
            if (all || !row.IsRecent)
                _rows.Remove(key);
            row.IsRecent = false;
        }
    }

    private SortedSet<byte[]> DirtyKeysFrom(byte[] first)
    {
        _dirtyKeys ??= new(_dirty.Select(static row => row.KeyBytes), ByteKeys.Comparer);
        if (_dirtyKeys.Max is not { } last || ByteKeys.Comparer.Compare(first, last) > 0)
            return new(ByteKeys.Comparer);
        return _dirtyKeys.GetViewBetween(first, last);
    }

    private IEnumerable<Row> Merge(IEnumerable<KeyValuePair<byte[], byte[]>> stored, Queue<Row> changed)
    {
        foreach (var (storedKey, value) in stored)
        {
            var key = storedKey[1..];
            while (changed.TryPeek(out var next) && ByteKeys.Comparer.Compare(next.KeyBytes, key) <= 0)
            {
                changed.Dequeue();
                if (!ByteKeys.Comparer.Equals(next.KeyBytes, key))
                    yield return next;
            }
            if (!_rows.TryGetValue(key, out var row))
            {
                row = new Row(_keys.Read(key), key);
                row.Load(value, _values);
            }
            yield return row;
        }
        foreach (var row in changed)
            yield return row;
    }

    internal sealed class Row(TKey key, byte[] keyBytes) : CachedRow<TValue>
    {
        public TKey Key => key;

        public byte[] KeyBytes => keyBytes;

        public bool IsRecent { get; set; }
    }
}
