using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>The latest value of each key, as a stream of updates and deletions. Each method adds a step to the topology.</summary>
/// <remarks>The functions of a table's steps are also applied to old values and to query results, so they must be deterministic.</remarks>
public sealed partial class KTable<TKey, TValue>
{
    private KTable<TKey, TValue>? _materialized;

    internal KTable(Topology topology, Step<TKey, Change<TValue>> step, ISerde<TKey> keySerde)
    {
        Topology = topology;
        Step = step;
        KeySerde = keySerde;
    }

    internal Topology Topology { get; }

    internal Step<TKey, Change<TValue>> Step { get; }

    internal ISerde<TKey> KeySerde { get; }

    /// <summary>Whether each change has the previous value of its key.</summary>
    internal bool HasOldValues { get; init; }

    /// <summary>A store from which the rows can be computed, if there is one.</summary>
    internal StateStore<TKey, TValue>? Store { get; init; }

    /// <summary>The updates with their old values, for steps that need both.</summary>
    internal KStream<TKey, Change<TValue>> Changes => new(Topology, Step, KeySerde);

    private TopologyPlan Plan => Topology.Plan;

    /// <summary>Keeps the rows whose values fit a condition. A row that stops fitting is deleted.</summary>
    public KTable<TKey, TValue> Where(Func<TValue, bool> condition) => Where((_, value) => condition(value));

    /// <summary>Keeps the rows that fit a condition. A row that stops fitting is deleted.</summary>
    public KTable<TKey, TValue> Where(Func<TKey, TValue, bool> condition)
    {
        var source = HasOldValues ? this : Materialized();
        var changes = source.Changes.Transform<Change<TValue>>("filter", (in record, output) =>
        {
            var (old, value) = record.Value;
            var change = new Change<TValue>(
                old.HasValue && condition(record.Key, old.Value) ? old : default, value.HasValue && condition(record.Key, value.Value) ? value : default);
            if (change.Old.HasValue || change.New.HasValue)
                output.Forward(record.WithValue(change));
        });
        return new(Topology, changes.Step, KeySerde)
        {
            HasOldValues = true,
            Store = source.Store?.Map(static (TKey key) => key, rows => rows.Where(row => condition(row.Key, row.Value))),
        };
    }

    /// <summary>Replaces each value. A null result deletes the row.</summary>
    public KTable<TKey, TResult> Select<TResult>(Func<TValue, TResult> selector) => Select((_, value) => selector(value));

    /// <summary>Replaces each value with a function of the key and the value. A null result deletes the row.</summary>
    public KTable<TKey, TResult> Select<TResult>(Func<TKey, TValue, TResult> selector) => Convert(KeySerde, static key => key, static key => key, selector);

    /// <summary>Groups the rows by a new key, through a repartition topic. Rows with a null key are ignored.</summary>
    public KGroupedTable<TNewKey, TValue> GroupBy<TNewKey>(Func<TValue, TNewKey> selector, ISerde<TNewKey>? keySerde = null) =>
        GroupBy((_, value) => selector(value), static (_, value) => value, keySerde ?? Topology.SerdeOf<TNewKey>());

    /// <summary>Converts the updates to a stream. A deletion becomes a tombstone.</summary>
    public KStream<TKey, TValue?> ToStream() => Changes.Transform<TValue?>("to stream", static (in record, output) =>
        output.Forward(record.Value.New.HasValue ? record.WithValue<TValue?>(record.Value.New.Value) : record.AsTombstone<TValue?>()));

    /// <summary>Writes the updates to a topic, and a tombstone for each deletion.</summary>
    public void To(string topic, ISerde<TKey>? keySerde = null, ISerde<TValue>? valueSerde = null) => ToStream().To(topic, keySerde, valueSerde!);

    /// <summary>Makes the table available to interactive queries. An aggregation is read from its own store.</summary>
    public StateStore<TKey, TValue> Materialize() => Store ?? Materialized().Store!;

    /// <summary>Adds a step that owns a store with the rows of the resulting table.</summary>
    internal static KTable<TKey, TValue> Stored<TInput>(
        Topology topology, string kind, Step<TKey, TInput> input, ISerde<TKey> keySerde, Func<TableWriter<TKey, TValue>, RecordHandler<TKey, TInput>> handlerOf)
    {
        var name = topology.Plan.NewName(kind, input);
        var keys = topology.KeyCodec(keySerde, name);
        var values = topology.ValueCodec<TValue>(name);
        var step = topology.Plan.Add(new Step<TKey, Change<TValue>>(kind, input) { StateName = name });
        step.Connect = task => task.OutletOf(input).Add(handlerOf(new TableWriter<TKey, TValue>(task.ContextOf(step), keys, values, task.OutletOf(step))));
        var windowBytes = Dsl.TopicSteps.WindowBytes(keySerde);
        return new(topology, step, keySerde)
        {
            HasOldValues = true,
            Store = new(name, state => TableWriter<TKey, TValue>.Reader(state, keys, values), key => keys.Write(key)[..^windowBytes]),
        };
    }

    /// <summary>The same table after a step that stores its rows.</summary>
    internal KTable<TKey, TValue> Materialized() => _materialized ??= Stored(Topology, "table", Step, KeySerde, static table => table.Materialize);

    /// <summary>Replaces the values, and converts the keys one to one without moving them between partitions.</summary>
    internal KTable<TNewKey, TResult> Convert<TNewKey, TResult>(
        ISerde<TNewKey> keySerde, Func<TKey, TNewKey> toNewKey, Func<TNewKey, TKey> toOldKey, Func<TKey, TValue, TResult> selector)
    {
        Optional<TResult> Map(TKey key, Optional<TValue> value) => value.HasValue ? Optional<TResult>.Of(selector(key, value.Value)) : default;

        var changes = Changes.Rekey<TNewKey, Change<TResult>>("map", keySerde, (in record, output) => output.Forward(
            record.With(toNewKey(record.Key), new Change<TResult>(Map(record.Key, record.Value.Old), Map(record.Key, record.Value.New)))));
        return new(Topology, changes.Step, keySerde)
        {
            HasOldValues = HasOldValues,
            Store = Store?.Map(toOldKey, rows => rows
                .Select(row => row.With(toNewKey(row.Key), selector(row.Key, row.Value))).Where(static row => row.Value is not null)),
        };
    }

    internal KGroupedTable<TNewKey, TResult> GroupBy<TNewKey, TResult>(
        Func<TKey, TValue, TNewKey> keyOf, Func<TKey, TValue, TResult> valueOf, ISerde<TNewKey> keySerde) =>
        KGroupedTable<TNewKey, TResult>.Of((HasOldValues ? this : Materialized()).Changes, keyOf, valueOf, keySerde);
}
