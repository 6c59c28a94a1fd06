using System.Diagnostics.CodeAnalysis;
using Platform.Streams.State;

namespace Platform.Streams;

/// <summary>Reads the committed rows of a store in the partitions that this instance runs. It is thread-safe.</summary>
public sealed class StoreView<TKey, TValue>
{
    private readonly StateStore<TKey, TValue> _store;
    private readonly Func<IEnumerable<IByteStore>> _partitions;

    internal StoreView(StateStore<TKey, TValue> store, Func<IEnumerable<IByteStore>> partitions)
    {
        _store = store;
        _partitions = partitions;
    }

    /// <summary>Looks up the value of a key.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        foreach (var record in Find(key is IWindowedKey<TKey> windowed ? windowed.OnlyThisWindow() : key))
        {
            value = record.Value;
            return true;
        }
        value = default;
        return false;
    }

    /// <summary>Lists all rows, partition by partition. Commits during the enumeration may be visible.</summary>
    public IEnumerable<StreamRecord<TKey, TValue>> All() => _partitions().SelectMany(partition => _store.Read(partition).All());

    internal IEnumerable<StreamRecord<TKey, TValue>> Find(TKey key) => _partitions().SelectMany(partition => _store.Read(partition).Find(key));
}

/// <summary>Queries of windowed stores.</summary>
public static class WindowedStoreView
{
    /// <summary>Lists the windows of a key that start between two times, inclusively.</summary>
    public static IEnumerable<StreamRecord<Windowed<TKey>, TValue>> Fetch<TKey, TValue>(
        this StoreView<Windowed<TKey>, TValue> store, TKey key, DateTimeOffset from, DateTimeOffset to) =>
        store.Find(new(key, from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds()));
}
