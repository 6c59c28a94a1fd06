using Platform.Streams.Dsl;
using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>A table whose rows are grouped by a new key. An update removes the old row from its group, and adds the new row to its group.</summary>
public sealed class KGroupedTable<TKey, TValue>
{
    private const byte HasOld = 1;
    private const byte HasNew = 2;

    private readonly KStream<TKey, Change<TValue>> _changes;

    private KGroupedTable(KStream<TKey, Change<TValue>> changes) => _changes = changes;

    /// <summary>Counts the rows of each group. A group without rows has the count 0.</summary>
    public KTable<TKey, long> Count() => Aggregate(static () => 0L, static (count, _) => count + 1, static (count, _) => count - 1);

    /// <summary>Folds the rows of each group.</summary>
    public KTable<TKey, TAggregate> Aggregate<TAggregate>(
        Func<TAggregate> seed, Func<TAggregate, TValue, TAggregate> add, Func<TAggregate, TValue, TAggregate> subtract)
    {
        var aggregator = Aggregator<TValue, TAggregate>.From(seed, add) with { Subtract = subtract };
        return KTable<TKey, TAggregate>.Stored(
            _changes.Topology, "table-aggregate", _changes.Step, _changes.KeySerde, table => (in record) => table.Reaggregate(record, aggregator));
    }

    internal static KGroupedTable<TKey, TValue> Of<TSourceKey, TSource>(
        KStream<TSourceKey, Change<TSource>> source, Func<TSourceKey, TSource, TKey> keyOf, Func<TSourceKey, TSource, TValue> valueOf, ISerde<TKey> keySerde)
    {
        var topology = source.Topology;
        var topic = topology.Plan.RepartitionTopic(topology.Plan.NewName("grouped", source.Step));
        var keys = Codec<TKey>.Of(keySerde, topic.Name, isKey: true);

        (byte[]? KeyBytes, TKey Key, Optional<TValue> Value) Group(TSourceKey sourceKey, Optional<TSource> row) =>
            row.HasValue && keyOf(sourceKey, row.Value) is { } key ? (keys.Write(key), key, Optional<TValue>.Of(valueOf(sourceKey, row.Value))) : default;

        var regrouped = source.Rekey<TKey, Change<TValue>>("group", keySerde, (in record, output) =>
        {
            var old = Group(record.Key, record.Value.Old);
            var current = Group(record.Key, record.Value.New);
            var staysInGroup = old.KeyBytes is not null && current.KeyBytes is not null && ByteKeys.Comparer.Equals(old.KeyBytes, current.KeyBytes);
            if (old.KeyBytes is not null && !staysInGroup)
                output.Forward(record.With(old.Key, new Change<TValue>(old.Value, default)));
            if (current.KeyBytes is not null)
                output.Forward(record.With(current.Key, new Change<TValue>(staysInGroup ? old.Value : default, current.Value)));
        });
        var values = Codec<TValue>.Of(topology.InternalSerdeOf<TValue>(), topic.Name, isKey: false);
        var changes = new Codec<Change<TValue>>(change => Write(change, values), data => Read(data!.Value, values));
        return new(new(topology, topology.Plan.AddRepartition(regrouped.Step, topic, keys, changes), keySerde));
    }

    private static byte[] Write(Change<TValue> change, Codec<TValue> values) =>
    [
        (byte)((change.Old.HasValue ? HasOld : 0) | (change.New.HasValue ? HasNew : 0)),
        .. change.Old.HasValue ? ByteKeys.Delimit(values.Write(change.Old.Value)) : [],
        .. change.New.HasValue ? values.Write(change.New.Value) : [],
    ];

    private static Change<TValue> Read(ReadOnlyMemory<byte> data, Codec<TValue> values)
    {
        var flags = data.Span[0];
        var rest = data[1..];
        var old = (flags & HasOld) == 0 ? default : Optional<TValue>.Of(values.Read(ByteKeys.TakeDelimited(ref rest)));
        return new(old, (flags & HasNew) == 0 ? default : Optional<TValue>.Of(values.Read(rest)));
    }
}
