using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>A stream that is partitioned by its key and ready for an aggregation.</summary>
public sealed class KGroupedStream<TKey, TValue>
{
    private readonly KStream<TKey, TValue> _stream;

    internal KGroupedStream(KStream<TKey, TValue> stream) => _stream = stream;

    /// <summary>Counts the records of each key.</summary>
    public KTable<TKey, long> Count() => Aggregate(static () => 0L, static (count, _) => count + 1);

    /// <summary>Combines the values of each key.</summary>
    public KTable<TKey, TValue> Reduce(Func<TValue, TValue, TValue> combine) => AggregateWith(Reducer(combine));

    /// <summary>Folds the values of each key. A null result deletes the key.</summary>
    public KTable<TKey, TAggregate> Aggregate<TAggregate>(Func<TAggregate> seed, Func<TAggregate, TValue, TAggregate> add) =>
        AggregateWith(Aggregator<TValue, TAggregate>.From(seed, add));

    /// <summary>Divides time into windows of one size, counted from 1970 in UTC.</summary>
    /// <param name="size">The length of a window.</param>
    /// <param name="grace">How long after its end a window still accepts records.</param>
    public WindowedStream<TKey, TValue> Tumbling(TimeSpan size, TimeSpan grace) => Hopping(size, size, grace);

    /// <summary>Uses overlapping windows that start at multiples of <paramref name="advance"/>.</summary>
    public WindowedStream<TKey, TValue> Hopping(TimeSpan size, TimeSpan advance, TimeSpan grace)
    {
        var windows = Define(WindowKind.Hopping, size, grace, nameof(size)) with { Advance = WindowDefinition.Milliseconds(advance, 1, nameof(advance)) };
        if (windows.Advance > windows.Size || windows.Size / windows.Advance > WindowDefinition.MaxWindowsPerRecord)
            throw new ArgumentOutOfRangeException(nameof(advance), $"The size must be 1 to {WindowDefinition.MaxWindowsPerRecord} times the advance.");
        return WindowedBy(windows);
    }

    /// <summary>Uses one window for each distinct set of records that are at most <paramref name="difference"/> apart.</summary>
    public WindowedStream<TKey, TValue> Sliding(TimeSpan difference, TimeSpan grace) =>
        WindowedBy(Define(WindowKind.Sliding, difference, grace, nameof(difference)));

    /// <summary>Groups the records of a key into sessions, which end after <paramref name="gap"/> without a record.</summary>
    public WindowedStream<TKey, TValue> Session(TimeSpan gap, TimeSpan grace) => WindowedBy(Define(WindowKind.Session, gap, grace, nameof(gap)));

    internal static Aggregator<TValue, TValue> Reducer(Func<TValue, TValue, TValue> combine) =>
        new((aggregate, value) => aggregate.HasValue ? combine(aggregate.Value, value) : value) { Merge = combine };

    internal WindowedStream<TKey, TValue> WindowedBy(WindowDefinition windows) => new(_stream, windows);

    internal KTable<TKey, TAggregate> AggregateWith<TAggregate>(Aggregator<TValue, TAggregate> aggregator) => KTable<TKey, TAggregate>.Stored(
        _stream.Topology, "aggregate", _stream.Step, _stream.KeySerde, table => (in record) => table.Aggregate(record, aggregator));

    private static WindowDefinition Define(WindowKind kind, TimeSpan size, TimeSpan grace, string name) =>
        new(kind, WindowDefinition.Milliseconds(size, 1, name), WindowDefinition.Milliseconds(grace, 0, nameof(grace)));
}
