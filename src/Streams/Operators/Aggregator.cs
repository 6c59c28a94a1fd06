using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The functions of an aggregation. They may change the aggregates that they get.</summary>
/// <param name="Add">Adds a value to the aggregate, which is missing for the first value.</param>
internal sealed record Aggregator<TValue, TAggregate>(Func<Optional<TAggregate>, TValue, TAggregate> Add)
{
    /// <summary>Combines an earlier session with a later one.</summary>
    public Func<TAggregate, TAggregate, TAggregate>? Merge { get; init; }

    /// <summary>Removes a row of a table from the aggregate.</summary>
    public Func<TAggregate, TValue, TAggregate>? Subtract { get; init; }

    public static Aggregator<TValue, TAggregate> From(Func<TAggregate> seed, Func<TAggregate, TValue, TAggregate> add) =>
        new((aggregate, value) => add(aggregate.HasValue ? aggregate.Value : seed(), value));

    /// <summary>The first aggregate is copied, because a reducer returns its input, which other steps share.</summary>
    public Optional<TAggregate> Apply(Optional<TAggregate> aggregate, TValue value, Codec<TAggregate> codec)
    {
        var result = Optional<TAggregate>.Of(Add(aggregate, value));
        return aggregate.HasValue ? result : codec.Copy(result);
    }
}
