using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports persistent SQL queries that an error has stopped.</summary>
internal static class FailedQueryRule
{
    public const string Id = "query-failed";

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot) =>
        (snapshot.Services.Queries?.Items ?? []).Select(ProblemOf).OfType<Finding>();

    public static Finding? ProblemOf(QueryFacts query)
    {
        if (query.State != QueryFacts.Error)
            return null;
        return new Finding(Id, HealthLevel.Degraded, $"SQL query {query.Id} has failed.",
            "Read the error on the query's page, or with EXPLAIN. It says how to continue.",
            ClusterPath.SqlQuery(query.Id))
        { Subject = query.Id };
    }
}
