using System.Collections.Frozen;

namespace Platform.Sql.Functions;

/// <summary>All built-in functions.</summary>
internal static class FunctionCatalog
{
    /// <summary>The functions, ordered by name.</summary>
    public static IReadOnlyList<SqlFunction> All { get; } =
    [
        .. new (string Category, SqlFunction[] Functions)[]
        {
            ("AGGREGATE", [.. NumericAggregates.All, .. CollectingAggregates.All, .. OffsetAggregates.All, DistinctCount.Function]),
            ("TABLE", TableFunctions.All),
            ("MATHEMATICAL", NumberFunctions.All),
            ("STRING", [.. TextFunctions.All, .. MaskFunctions.All, .. EncodingFunctions.All]),
            ("REGULAR EXPRESSION", RegexFunctions.All),
            ("JSON", JsonFunctions.All),
            ("URL", UrlFunctions.All),
            ("ARRAY", ArrayFunctions.All),
            ("MAP", MapFunctions.All),
            ("LAMBDA", LambdaFunctions.All),
            ("DATE / TIME", TimeFunctions.All),
            ("CONDITIONAL", ConditionalFunctions.All),
        }
        .SelectMany(family => family.Functions.Select(function => function with { Category = family.Category }))
        .OrderBy(function => function.Name, StringComparer.Ordinal),
    ];

    private static FrozenDictionary<string, SqlFunction> ByName { get; } = All.ToFrozenDictionary(function => function.Name, StringComparer.OrdinalIgnoreCase);

    public static SqlFunction? Find(string name) => ByName.GetValueOrDefault(name);

    public static FunctionKind? KindOf(string name) => Find(name)?.Kind;

    /// <summary>Whether the first argument is a time unit such as DAYS, which looks like a column.</summary>
    public static bool TakesTimeUnit(string name) => Find(name)?.Overloads[0].Signature.Parameters is [{ Type.Name: "UNIT" }, ..];
}
