using Platform.Sql.Types;

namespace Platform.Sql.Functions;

/// <summary>
/// EARLIEST_BY_OFFSET and LATEST_BY_OFFSET. The state is an array of [sequence number, value], oldest first. Only a merge of sessions needs the
/// sequence numbers, because the order of two sessions in time says nothing about the order in which their records arrived.
/// </summary>
internal static class OffsetAggregates
{
    private static long s_lastSequence;

    public static SqlFunction[] All =>
    [
        Declare("EARLIEST_BY_OFFSET", "Returns the first value, or the first n values, in offset order. Nulls are ignored by default.", keepsLatest: false),
        Declare("LATEST_BY_OFFSET", "Returns the last value, or the last n values, in offset order. Nulls are ignored by default.", keepsLatest: true),
    ];

    private static SqlFunction Declare(string name, string description, bool keepsLatest) => new SqlFunction(name, description)
        .Aggregate("value T, ignore_nulls BOOLEAN? -> T", call => Bind(call, keepsLatest, size: 1) with { Result = Single })
        .Aggregate("value T, n INT, ignore_nulls BOOLEAN? -> ARRAY<T>", call => Bind(call, keepsLatest, call.Size(1)));

    private static BoundAggregate Bind(CallSite call, bool keepsLatest, int size)
    {
        var evaluate = call.Arguments[0].Evaluate;
        var last = call.Arguments.Count - 1;
        var ignoresNulls = last == 0 || call.Arguments[last].Type != SqlType.Boolean || call.Literal(last).AsBoolean();
        Value Trim(Value[] entries)
        {
            if (entries.Length <= size)
                return Value.FromArray(entries);
            return Value.FromArray(keepsLatest ? entries[^size..] : entries[..size]);
        }

        Value Add(Value state, Value[] row)
        {
            var entries = state.AsArray().Span;
            if (!keepsLatest && entries.Length == size)
                return state;
            var value = evaluate(row);
            if (value.IsNull && ignoresNulls)
                return state;
            var sequence = NextSequence(call.Settings.Clock, entries.IsEmpty ? 0 : SequenceOf(entries[^1]));
            return Trim([.. entries, Value.FromArray(sequence, value)]);
        }

        Value Merge(Value left, Value right)
        {
            Value[] entries = [.. left.AsArray().Span, .. right.AsArray().Span];
            return Trim([.. entries.OrderBy(SequenceOf)]);
        }

        Value Insert(Value state, Value[] row)
        {
            var value = evaluate(row);
            if (value.IsNull && ignoresNulls)
                return state;
            var entry = Value.FromArray(call.Settings.RowSequence!(), value);
            return Merge(state, Value.FromArray(entry));
        }

        Func<Value, Value[], Value> add = call.Settings.RowSequence is null ? Add : Insert;
        return new BoundAggregate(call.ResultType, Value.FromArray(), add, Merge)
        {
            Result = state => Value.FromArray(Array.ConvertAll(state.AsArray().ToArray(), ValueOf)),
        };
    }

    // Sequence numbers follow the clock, so that they also increase across restarts and when a task moves to another node.
    private static long NextSequence(TimeProvider clock, long previous)
    {
        var earliest = Math.Max(clock.GetUtcNow().UtcTicks, previous + 1);
        while (true)
        {
            var last = Volatile.Read(ref s_lastSequence);
            var next = Math.Max(last + 1, earliest);
            if (Interlocked.CompareExchange(ref s_lastSequence, next, last) == last)
                return next;
        }
    }

    private static Value Single(Value state) => state.AsArray().Span is [var entry] ? ValueOf(entry) : Value.Null;

    private static long SequenceOf(Value entry) => entry.AsArray().Span[0].AsInt64();

    private static Value ValueOf(Value entry) => entry.AsArray().Span[1];
}
