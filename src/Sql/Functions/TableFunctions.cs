using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>Functions that return several rows. A signature shows the type of one row, and the implementation returns an array of them.</summary>
internal static class TableFunctions
{
    /// <summary>Each item doubles the rows of CUBE_EXPLODE.</summary>
    private const int MaxCubeItems = 15;

    public static SqlFunction[] All =>
    [
        new SqlFunction("EXPLODE", "Returns one row for each item of an array.", FunctionKind.Table)
            .Nullable("items ARRAY<T> -> T", x => x[0].IsNull ? Value.FromArray() : x[0]),
        new SqlFunction("CUBE_EXPLODE", "Returns one row for each way of replacing items of an array with null.", FunctionKind.Table)
            .Nullable("items ARRAY<T> -> ARRAY<T>", x => x[0].IsNull ? Value.FromArray() : Cube(x[0].AsArray().Span)),
    ];

    private static Value Cube(ReadOnlySpan<Value> items)
    {
        var present = items.Length - items.Count(Value.Null);
        if (present > MaxCubeItems)
            throw new EvaluationException($"The array has {present} items that are not null, but the limit is {MaxCubeItems}.");
        var rows = new Value[1 << present];
        EvaluationLimits.CheckItems((long)rows.Length * items.Length);
        for (var combination = 0; combination < rows.Length; combination++)
        {
            var row = items.ToArray();
            var bit = present;
            foreach (ref var item in row.AsSpan())
            {
                if (!item.IsNull && int.IsEvenInteger(combination >> --bit))
                    item = Value.Null;
            }
            rows[combination] = Value.FromArray(row);
        }
        return Value.FromArray(rows);
    }
}
