using System.Text;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

internal static class ArrayFunctions
{
    private const string TwoArrays = "left ARRAY<T>, right ARRAY<T> -> ARRAY<T>";

    public static SqlFunction[] All =>
    [
        new SqlFunction("ARRAY_LENGTH", "Returns the number of items in an array.").Strict("items ARRAY<ANY> -> INT", x => x[0].AsArray().Length),
        new SqlFunction("ARRAY_DISTINCT", "Removes duplicates from an array, and keeps the order.")
            .Strict("items ARRAY<T> -> ARRAY<T>", x => Distinct(x[0].AsArray().Span, _ => true)),
        Extreme("ARRAY_MAX", "Returns the largest item that is not null.", 1),
        Extreme("ARRAY_MIN", "Returns the smallest item that is not null.", -1),
        new SqlFunction("ARRAY_SORT", "Sorts an array in the direction 'ASC' (the default) or 'DESC'. Nulls come last.")
            .Bound("items ARRAY<PRIMITIVE>, direction STRING? -> ARRAY<PRIMITIVE>", call => call.Returning(call.Arguments[0].Type).Strict(Sort)),
        new SqlFunction("ARRAY_JOIN", "Joins the items of an array into a string. The default delimiter is a comma.")
            .Nullable("items ARRAY<PRIMITIVE>, delimiter STRING? -> STRING", Join),
        new SqlFunction("ARRAY_CONTAINS", "Returns whether an array contains a value.")
            .Nullable("items ARRAY<T>, value T -> BOOLEAN", x => !x[0].IsNull && x[0].AsArray().Span.Contains(x[1])),
        new SqlFunction("ARRAY_REMOVE", "Removes all items that equal a value.").Nullable("items ARRAY<T>, value T -> ARRAY<T>", Remove),
        new SqlFunction("ARRAY_CONCAT", "Concatenates two arrays. If one is null, returns the other.").Nullable(TwoArrays, x => Concatenate(x[0], x[1])),
        new SqlFunction("ARRAY_UNION", "Returns the distinct items of both arrays.")
            .Strict(TwoArrays, x => Distinct(Concatenate(x[0], x[1]).AsArray().Span, _ => true)),
        new SqlFunction("ARRAY_EXCEPT", "Returns the distinct items of the first array that are not in the second.")
            .Strict(TwoArrays, x => SelectByMembership(x[0], x[1], isMember: false)),
        new SqlFunction("ARRAY_INTERSECT", "Returns the distinct items that are in both arrays.")
            .Strict(TwoArrays, x => SelectByMembership(x[0], x[1], isMember: true)),
        new SqlFunction("SLICE", "Returns the items between two positions, which count from 1 and are both included.")
            .Nullable("items ARRAY<T>, from INT, to INT -> ARRAY<T>", Slice),
        new SqlFunction("GENERATE_SERIES", "Returns the numbers from start to end. The default step is 1 or -1.")
            .ForEach("INT BIGINT", (function, type) => function.Strict($"start {type}, end {type}, step INT? -> ARRAY<{type}>", Series)),
    ];

    public static Value Distinct(ReadOnlySpan<Value> items, Func<Value, bool> isWanted)
    {
        var seen = new HashSet<Value>();
        var result = new List<Value>();
        foreach (var item in items)
        {
            if (isWanted(item) && seen.Add(item))
                result.Add(item);
        }
        return Value.FromArray([.. result]);
    }

    private static SqlFunction Extreme(string name, string description, int sign) => new SqlFunction(name, description).Bound(
        "items ARRAY<PRIMITIVE> -> PRIMITIVE",
        call => call.Returning(call.Arguments[0].Type.Item!).Strict(arguments =>
        {
            var best = Value.Null;
            foreach (var item in arguments[0].AsArray().Span)
                best = NumericAggregates.Extreme(best, item, sign);
            return best;
        }));

    private static Value Sort(ReadOnlySpan<Value> arguments)
    {
        var direction = arguments.Length > 1 ? arguments[1].AsString().ToUpperInvariant() : "ASC";
        if (direction is not ("ASC" or "ASCENDING" or "DESC" or "DESCENDING"))
            throw new EvaluationException("The direction must be 'ASC' or 'DESC'.");
        var items = arguments[0].AsArray().ToArray();
        Array.Sort(items, ValueOrder.Comparer);
        Array.Reverse(items);
        if (direction[0] == 'A')
            Array.Reverse(items, 0, Array.FindLastIndex(items, item => !item.IsNull) + 1);
        return Value.FromArray(items);
    }

    private static Value Join(ReadOnlySpan<Value> arguments)
    {
        if (arguments[0].IsNull)
            return Value.Null;
        var delimiter = ",";
        if (arguments.Length > 1)
            delimiter = arguments[1].IsNull ? "" : arguments[1].AsString();
        var text = new StringBuilder();
        var before = "";
        foreach (var item in arguments[0].AsArray().Span)
        {
            text.Append(before).Append(SqlValueText.OfPrimitive(item));
            before = delimiter;
            EvaluationLimits.CheckLength(text.Length);
        }
        return text.ToString();
    }

    private static Value Remove(ReadOnlySpan<Value> arguments)
    {
        var unwanted = arguments[1];
        return arguments[0].IsNull ? Value.Null : Value.FromArray(Array.FindAll(arguments[0].AsArray().ToArray(), item => item != unwanted));
    }

    private static Value Concatenate(Value left, Value right)
    {
        if (left.IsNull || right.IsNull)
            return left.IsNull ? right : left;
        EvaluationLimits.CheckItems((long)left.AsArray().Length + right.AsArray().Length);
        return Value.FromArray([.. left.AsArray().Span, .. right.AsArray().Span]);
    }

    private static Value SelectByMembership(Value items, Value others, bool isMember)
    {
        HashSet<Value> members = [.. others.AsArray().Span];
        return Distinct(items.AsArray().Span, item => members.Contains(item) == isMember);
    }

    private static Value Slice(ReadOnlySpan<Value> arguments)
    {
        if (arguments[0].IsNull)
            return Value.Null;
        var items = arguments[0].AsArray();
        var start = arguments[1].IsNull ? 0 : arguments[1].AsInt64() - 1;
        var end = arguments[2].IsNull ? items.Length : arguments[2].AsInt64();
        return start < 0 || start > end || end > items.Length ? Value.Null : Value.FromArray(items[(int)start..(int)end].ToArray());
    }

    private static Value Series(ReadOnlySpan<Value> arguments)
    {
        var start = arguments[0].AsInt64();
        var distance = (Int128)arguments[1].AsInt64() - start;
        var step = distance < 0 ? -1L : 1L;
        if (arguments.Length > 2)
            step = arguments[2].AsInt64();
        if (step == 0 || distance * step < 0)
            throw new EvaluationException("The step must not be zero, and must lead from the start to the end.");
        var count = long.CreateSaturating((distance / step) + 1);
        EvaluationLimits.CheckItems(count);
        var items = new Value[count];
        for (var index = 0; index < items.Length; index++)
            items[index] = start + (index * step);
        return Value.FromArray(items);
    }
}
