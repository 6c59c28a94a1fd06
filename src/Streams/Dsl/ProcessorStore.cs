using System.Diagnostics.CodeAnalysis;
using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams;

/// <summary>One task's partition of a key-value store. Its changes are committed together with the task's results and offsets.</summary>
public sealed class ProcessorStore<TKey, TValue>
{
    private readonly KeyValueStore<TKey, TValue> _rows;
    private readonly Func<long> _timestamp;

    internal ProcessorStore(KeyValueStore<TKey, TValue> rows, Func<long> timestamp)
    {
        _rows = rows;
        _timestamp = timestamp;
    }

    /// <summary>Looks up the value of a key.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var found = _rows.Values.Copy(_rows.Find(key).Value);
        value = found.Value;
        return found.HasValue;
    }

    /// <summary>Sets the value of a key. Null deletes the key.</summary>
    public void Put(TKey key, TValue value) =>
        _rows.Set(_rows.Find(key), Optional<TValue>.Of(_rows.Values.Copy(value)), _timestamp());

    /// <summary>Deletes a key.</summary>
    public void Delete(TKey key) => _rows.Set(_rows.Find(key), default, _timestamp());

    /// <summary>Lists the rows in the order of their serialized keys, each with the timestamp of its last change. The store may change meanwhile.</summary>
    public IEnumerable<StreamRecord<TKey, TValue>> All() =>
        _rows.Scan([]).Select(row => row.WithValue(_rows.Values.Copy(row.Value)));
}
