namespace Platform.Streams.State;

/// <summary>Reads the committed rows of one partition of a table.</summary>
internal interface IStoreReader<TKey, TValue>
{
    /// <summary>Finds the row of a key. For a windowed key, it finds the key's windows that start between the given start and end.</summary>
    IEnumerable<StreamRecord<TKey, TValue>> Find(TKey key);

    IEnumerable<StreamRecord<TKey, TValue>> All();
}

internal sealed class StoreReader<TKey, TValue>(
    Func<TKey, IEnumerable<StreamRecord<TKey, TValue>>> find, Func<IEnumerable<StreamRecord<TKey, TValue>>> all) : IStoreReader<TKey, TValue>
{
    public static StoreReader<TKey, TValue> Of(KeyValueStore<TKey, TValue> store) => new(
        key => store.Find(key) is { Value.HasValue: true } row ? [new(key, row.Value.Value, row.Timestamp)] : [],
        () => store.Scan([]));

    public IEnumerable<StreamRecord<TKey, TValue>> Find(TKey key) => find(key);

    public IEnumerable<StreamRecord<TKey, TValue>> All() => all();
}
