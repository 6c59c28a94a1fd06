using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams;

/// <summary>A table of which each instance has a complete copy. It is loaded before processing starts, and updated regardless of timestamps.</summary>
public sealed class GlobalKTable<TKey, TValue>
{
    private readonly Codec<TKey> _keys;
    private readonly Codec<TValue> _values;

    internal GlobalKTable(string topic, Codec<TKey> keys, Codec<TValue> values)
    {
        Topic = topic;
        _keys = keys;
        _values = values;
    }

    internal string Topic { get; }

    internal Optional<TValue> Find(IByteStore store, TKey? key) =>
        key is not null && store.Get(_keys.Write(key)) is { } value ? Optional<TValue>.Of(_values.Read(value)) : default;
}
