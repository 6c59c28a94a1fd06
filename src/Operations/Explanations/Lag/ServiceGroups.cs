namespace Platform.Operations.Explanations.Lag;

/// <summary>Recognizes the consumer groups of sink connectors and SQL queries by their default ids.</summary>
public static class ServiceGroups
{
    private const string SinkPrefix = "connect-";

    /// <summary>Both ksqlDB and Platform's SQL server use this prefix.</summary>
    private const string SqlPrefix = "_confluent-ksql-";

    /// <summary>The name of the sink connector; null for other groups.</summary>
    public static string? SinkOf(string groupId) =>
        groupId.StartsWith(SinkPrefix, StringComparison.Ordinal) ? groupId[SinkPrefix.Length..] : null;

    /// <summary>Whether a SQL server has named the group.</summary>
    public static bool IsOfSqlServer(string groupId) => groupId.StartsWith(SqlPrefix, StringComparison.Ordinal);
}
