using Platform.Streams.Records;

namespace Platform.Streams.Operators;

/// <summary>The functions of an aggregation. They return new values, because downstream operators may still hold the old ones.</summary>
/// <param name="Add">Adds a value to the aggregate, which is missing for the first value.</param>
internal sealed record Aggregator<TValue, TAggregate>(Func<Optional<TAggregate>, TValue, TAggregate> Add)
{
    /// <summary>Combines an earlier session with a later one.</summary>
    public Func<TAggregate, TAggregate, TAggregate>? Merge { get; init; }

    /// <summary>Removes a row of a table from the aggregate.</summary>
    public Func<TAggregate, TValue, TAggregate>? Subtract { get; init; }

    public static Aggregator<TValue, TAggregate> From(Func<TAggregate> seed, Func<TAggregate, TValue, TAggregate> add) =>
        new((aggregate, value) => add(aggregate.HasValue ? aggregate.Value : seed(), value));

    public Optional<TAggregate> Apply(Optional<TAggregate> aggregate, TValue value) => Optional<TAggregate>.Of(Add(aggregate, value));
}
