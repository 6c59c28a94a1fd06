using Platform.Sql.Values;

namespace Platform.Sql.Functions;

internal static class ConditionalFunctions
{
    public static SqlFunction[] All =>
    [
        new SqlFunction("COALESCE", "Returns the first argument that is not null.").Bound("first T, more T... -> T", FirstPresent),
        new SqlFunction("IFNULL", "Returns the value, or the fallback if the value is null.").Bound("value T, fallback T? -> T", FirstPresent),
        new SqlFunction("NULLIF", "Returns null if both arguments are equal, and the first one otherwise.")
            .Nullable("value T, other T -> T", x => x[0] == x[1] ? Value.Null : x[0]),
        new SqlFunction("AS_VALUE", "Copies a key column into the value of the record.").Bound("column T -> T", FirstPresent),
    ];

    private static TypedExpression FirstPresent(CallSite call)
    {
        var candidates = call.Arguments.Select(argument => argument.Evaluate).ToArray();
        return new TypedExpression(call.ResultType, row =>
        {
            foreach (var candidate in candidates)
            {
                if (candidate(row) is { IsNull: false } value)
                    return value;
            }
            return Value.Null;
        });
    }
}
