using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

internal static class MapFunctions
{
    public static SqlFunction[] All =>
    [
        new SqlFunction("AS_MAP", "Creates a map from an array of keys and an array of values.")
            .Strict("keys ARRAY<STRING>, values ARRAY<V> -> MAP<STRING, V>", x => Zip(x[0].AsArray().Span, x[1].AsArray().Span)),
        new SqlFunction("MAP_KEYS", "Returns the keys of a map.")
            .Strict("map MAP<K, V> -> ARRAY<K>", x => Value.FromArray(Array.ConvertAll(MapOrder.Entries(x[0]), entry => entry.Key))),
        new SqlFunction("MAP_VALUES", "Returns the values of a map.")
            .Strict("map MAP<K, V> -> ARRAY<V>", x => Value.FromArray(Array.ConvertAll(MapOrder.Entries(x[0]), entry => entry.Value))),
        new SqlFunction("MAP_UNION", "Merges two maps. The second one wins for keys that are in both.")
            .Nullable("left MAP<K, V>, right MAP<K, V> -> MAP<K, V>", x => Union(x[0], x[1])),
        new SqlFunction("ENTRIES", "Returns the entries of a map as structs with the fields K and V, optionally sorted by key.")
            .Bound("map MAP<STRING, V>, sorted BOOLEAN -> ARRAY<STRUCT>", BindEntries),
    ];

    private static Value Zip(ReadOnlySpan<Value> keys, ReadOnlySpan<Value> values)
    {
        var entries = new OrderedDictionary<Value, Value>();
        for (var index = 0; index < Math.Min(keys.Length, values.Length); index++)
            entries[keys[index]] = values[index];
        return Value.FromMap([.. entries]);
    }

    private static Value Union(Value left, Value right)
    {
        if (left.IsNull || right.IsNull)
            return left.IsNull ? right : left;
        var entries = new OrderedDictionary<Value, Value>();
        foreach (var (key, value) in left.AsMap().Span)
            entries[key] = value;
        foreach (var (key, value) in right.AsMap().Span)
            entries[key] = value;
        EvaluationLimits.CheckItems(entries.Count);
        return Value.FromMap([.. entries]);
    }

    private static TypedExpression BindEntries(CallSite call)
    {
        var entryType = SqlType.Struct(new SqlField("K", SqlType.String), new SqlField("V", call.Arguments[0].Type.Item!));
        return call.Returning(SqlType.Array(entryType)).Strict(arguments =>
        {
            var entries = MapOrder.Entries(arguments[0]);
            if (arguments[1].AsBoolean())
                Array.Sort(entries, (left, right) => ValueOrder.Compare(left.Key, right.Key));
            return Value.FromArray(Array.ConvertAll(entries, entry => Value.FromArray(entry.Key, entry.Value)));
        });
    }
}
