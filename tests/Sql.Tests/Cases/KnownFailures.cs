namespace Platform.Sql.Tests.Cases;

/// <summary>The applicable published cases that fail, by file and name, with the reason.</summary>
internal static class KnownFailures
{
    public static IReadOnlyDictionary<string, string> Reasons { get; } = new Dictionary<string, string>
    {
        ["rest-query-validation-tests/pull-queries-with-headers.json\tselect * against CST table with headers"] =
            "ksqlDB's header lists the columns in another order than its rows have them.",
        ["rest-query-validation-tests/scalable-push-queries.json\tnon-windowed stream with nulls"] =
            "ksqlDB's shared push queries lose records without a key, which its other push queries send.",
        ["rest-query-validation-tests/pull-queries-against-streams.json\terror on ORDER BY"] =
            "Intentional difference: a SELECT without EMIT may have ORDER BY.",
    };
}
