using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>Identifies a store of a topology, for custom processors and interactive queries.</summary>
public abstract class StateStore
{
    private protected StateStore(string name) => Name = name;

    /// <summary>The name of the store, which is part of the name of its changelog topic.</summary>
    public string Name { get; }

    /// <summary>The step that owns a store of custom processors. Null for the store of a table, which is read-only.</summary>
    internal Step? ProcessorStep { get; init; }
}

/// <summary>Identifies a store with the types of its keys and values.</summary>
public sealed class StateStore<TKey, TValue> : StateStore
{
    private const byte RowsSection = 0;

    private readonly Func<OperatorState, IStoreReader<TKey, TValue>> _read;

    internal StateStore(string name, Func<OperatorState, IStoreReader<TKey, TValue>> read, Func<TKey, byte[]> partitionKey)
        : base(name)
    {
        _read = read;
        PartitionKey = partitionKey;
    }

    /// <summary>The bytes whose hash is the partition of a key.</summary>
    internal Func<TKey, byte[]> PartitionKey { get; }

    internal static StateStore<TKey, TValue> ForProcessors(TopologyPlan plan, string name, Codec<TKey> keys, Codec<TValue> values)
    {
        var step = plan.Add(new Step("store") { StateName = name, Lineage = name });
        step.Connect = task => task.PartOf(step, () => new KeyValueStore<TKey, TValue>(task.ContextOf(step).State, RowsSection, keys, values));
        return new(name, state => StoreReader<TKey, TValue>.Of(new(state, RowsSection, keys, values)), keys.Write) { ProcessorStep = step };
    }

    /// <summary>Opens one partition of the store for one query.</summary>
    internal IStoreReader<TKey, TValue> Read(IByteStore store) => _read(new OperatorState(Name, store));

    /// <summary>Applies stateless steps to the rows when they are read, which saves a second store.</summary>
    internal StateStore<TNewKey, TResult> Map<TNewKey, TResult>(
        Func<TNewKey, TKey> toStoredKey, Func<IEnumerable<StreamRecord<TKey, TValue>>, IEnumerable<StreamRecord<TNewKey, TResult>>> map) => new(
        Name,
        state =>
        {
            var reader = _read(state);
            return new StoreReader<TNewKey, TResult>(key => map(reader.Find(toStoredKey(key))), () => map(reader.All()));
        },
        key => PartitionKey(toStoredKey(key)));
}
