using Platform.Streams.Dsl;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>A stateless step: it forwards any number of results for one record.</summary>
internal delegate void RecordTransform<TKey, TValue, TNewKey, TResult>(in StreamRecord<TKey, TValue> record, Outlet<TNewKey, TResult> output);

/// <summary>An unbounded sequence of events. Each method adds a step to the topology.</summary>
public sealed partial class KStream<TKey, TValue>
{
    internal KStream(Topology topology, Step<TKey, TValue> step, ISerde<TKey> keySerde, bool needsRepartition = false)
    {
        Topology = topology;
        Step = step;
        KeySerde = keySerde;
        NeedsRepartition = needsRepartition;
    }

    internal Topology Topology { get; }

    internal Step<TKey, TValue> Step { get; }

    /// <summary>The serde by whose bytes the stream is partitioned. Stores and repartition topics use it too.</summary>
    internal ISerde<TKey> KeySerde { get; }

    /// <summary>Whether the key has changed since the records were partitioned.</summary>
    internal bool NeedsRepartition { get; }

    private TopologyPlan Plan => Topology.Plan;

    /// <summary>Keeps the records whose values fit a condition.</summary>
    public KStream<TKey, TValue> Where(Func<TValue, bool> condition) => Where((_, value) => condition(value));

    /// <summary>Keeps the records that fit a condition.</summary>
    public KStream<TKey, TValue> Where(Func<TKey, TValue, bool> condition) => Transform<TValue>("filter", (in record, output) =>
    {
        if (condition(record.Key, record.Value))
            output.Forward(record);
    });

    /// <summary>Replaces each value.</summary>
    public KStream<TKey, TResult> Select<TResult>(Func<TValue, TResult> selector) => Select((_, value) => selector(value));

    /// <summary>Replaces each value with a function of the key and the value.</summary>
    public KStream<TKey, TResult> Select<TResult>(Func<TKey, TValue, TResult> selector) => Transform<TResult>("map", (in record, output) =>
        output.Forward(record.HasPlaceholder ? record.AsTombstone<TResult>() : record.WithValue(selector(record.Key, record.Value))));

    /// <summary>Replaces each value with any number of values.</summary>
    public KStream<TKey, TResult> SelectMany<TResult>(Func<TValue, IEnumerable<TResult>> selector) => Transform<TResult>("flat-map", (in record, output) =>
    {
        if (record.HasPlaceholder)
            return;
        foreach (var value in selector(record.Value))
            output.Forward(record.WithValue(value));
    });

    /// <summary>Replaces each key. A later aggregation or join repartitions the stream.</summary>
    public KStream<TNewKey, TValue> SelectKey<TNewKey>(Func<TKey, TValue, TNewKey> selector, ISerde<TNewKey>? keySerde = null) => Rekey<TNewKey, TValue>(
        "select key", keySerde ?? Topology.SerdeOf<TNewKey>(), (in record, output) =>
            output.Forward(record.WithKey(selector(record.Key, record.Value))));

    /// <summary>Calls an action for each record. After a failure it can see a record again, even with exactly-once processing.</summary>
    public KStream<TKey, TValue> Peek(Action<TKey, TValue> action) => Transform<TValue>("peek", (in record, output) =>
    {
        action(record.Key, record.Value);
        output.Forward(record);
    });

    /// <summary>Sends each record to the stream of the first condition that it fits. The last stream gets the remaining records.</summary>
    /// <returns>One stream more than there are conditions.</returns>
    public IReadOnlyList<KStream<TKey, TValue>> Branch(params Func<TKey, TValue, bool>[] conditions)
    {
        var split = Plan.Add(new Step("branch", Step));
        var branches = Enumerable.Range(1, conditions.Length + 1).Select(number => Plan.Add(new Step<TKey, TValue>($"branch {number}", split))).ToList();
        split.Connect = task =>
        {
            var outlets = branches.ConvertAll(task.OutletOf);
            task.OutletOf(Step).Add((in record) =>
            {
                var index = 0;
                while (index < conditions.Length && !conditions[index](record.Key, record.Value))
                    index++;
                outlets[index].Forward(record);
            });
        };
        return branches.ConvertAll(branch => new KStream<TKey, TValue>(Topology, branch, KeySerde, NeedsRepartition));
    }

    /// <summary>Combines the records of two streams.</summary>
    public KStream<TKey, TValue> Merge(KStream<TKey, TValue> other)
    {
        var step = Plan.Add(new Step<TKey, TValue>("merge", Step, other.Step));
        step.Connect = task =>
        {
            task.OutletOf(Step).Add(task.OutletOf(step).Forward);
            task.OutletOf(other.Step).Add(task.OutletOf(step).Forward);
        };
        // Different topics may have different partition counts, which would split the records of a key between tasks.
        return new(Topology, step, KeySerde, NeedsRepartition || other.NeedsRepartition || step.Inputs.Count > 1);
    }

    /// <summary>Names the stores and internal topics of the following steps after <paramref name="name"/> instead of the source topics.</summary>
    public KStream<TKey, TValue> Named(string name)
    {
        var step = Plan.Add(new Step<TKey, TValue>($"name {name}", Step) { Lineage = Topology.CheckName(name, nameof(name)) });
        step.Connect = task => task.OutletOf(Step).Add(task.OutletOf(step).Forward);
        return new(Topology, step, KeySerde, NeedsRepartition);
    }

    /// <summary>Partitions the stream by its key through an internal topic.</summary>
    /// <param name="partitions">The partition count. The default is that of the source, or of the topic that the stream is joined with.</param>
    public KStream<TKey, TValue> Repartition(int? partitions = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(partitions ?? 1, 1, nameof(partitions));
        return RepartitionWith(KeySerde, partitions);
    }

    /// <summary>Groups the records by their key for an aggregation, which ignores null keys and values.</summary>
    public KGroupedStream<TKey, TValue> GroupByKey() =>
        new(NeedsRepartition ? WithoutTombstones().Where(static (key, _) => key is not null).Repartition() : this);

    /// <summary>Groups the records by a new key, through a repartition topic.</summary>
    public KGroupedStream<TNewKey, TValue> GroupBy<TNewKey>(Func<TValue, TNewKey> selector, ISerde<TNewKey>? keySerde = null) =>
        WithoutTombstones().SelectKey((_, value) => selector(value), keySerde).GroupByKey();

    /// <summary>Treats each record as an update of its key, and a null value as a deletion. Records without a key are ignored.</summary>
    public KTable<TKey, TValue> ToTable()
    {
        var changes = Partitioned(KeySerde).Transform<Change<TValue>>("to table", static (in record, output) =>
        {
            if (record.Key is not null)
                output.Forward(record.WithValue(new Change<TValue>(default, record.IsTombstone ? default : Optional<TValue>.Of(record.Value))));
        });
        return new(Topology, changes.Step, KeySerde);
    }

    /// <summary>Writes the records to a topic.</summary>
    public void To(string topic, ISerde<TKey>? keySerde = null, ISerde<TValue>? valueSerde = null)
    {
        keySerde ??= KeySerde;
        Plan.AddSink(Step, new TopicUse(Topology.CheckName(topic, nameof(topic))), Codec<TKey>.Of(keySerde, topic, isKey: true),
            Codec<TValue>.Of(valueSerde ?? Topology.SerdeOf<TValue>(), topic, isKey: false), keySerde.WindowBytes());
    }

    /// <summary>Adds a stateless step that keeps the key.</summary>
    internal KStream<TKey, TResult> Transform<TResult>(string description, RecordTransform<TKey, TValue, TKey, TResult> transform) =>
        Rekey(description, KeySerde, transform, keepsPartitioning: true);

    /// <summary>Adds a stateless step that changes the key. With <paramref name="keepsPartitioning"/>, equal new keys are already in one partition.</summary>
    internal KStream<TNewKey, TResult> Rekey<TNewKey, TResult>(
        string description, ISerde<TNewKey> keySerde, RecordTransform<TKey, TValue, TNewKey, TResult> transform, bool keepsPartitioning = false)
    {
        var step = Plan.Add(new Step<TNewKey, TResult>(description, Step));
        step.Connect = task =>
        {
            var output = task.OutletOf(step);
            task.OutletOf(Step).Add((in record) => transform(record, output));
        };
        return new(Topology, step, keySerde, NeedsRepartition || !keepsPartitioning);
    }

    internal KStream<TKey, TValue> RepartitionWith(ISerde<TKey> keySerde, int? partitions = null)
    {
        var topic = Plan.RepartitionTopic(Plan.NewName("keyed", Step), partitions);
        var values = Codec<TValue>.Of(Topology.InternalSerdeOf<TValue>(), topic.Name, isKey: false);
        return new(Topology, Plan.AddRepartition(Step, topic, Codec<TKey>.Of(keySerde, topic.Name, isKey: true), values, keySerde.WindowBytes()), keySerde);
    }

    private KStream<TKey, TValue> WithoutTombstones() => Transform<TValue>("filter", static (in record, output) =>
    {
        if (!record.IsTombstone)
            output.Forward(record);
    });

    private KStream<TKey, TValue> Partitioned(ISerde<TKey> keySerde) => NeedsRepartition ? RepartitionWith(keySerde) : this;
}
