namespace Platform.Operations.Monitoring;

/// <summary>The conventions in the ids of consumer groups.</summary>
internal static class GroupIds
{
    private const string QueryMarker = "query_";
    private const string SchemaRegistryGroup = "schema-registry";

    /// <summary>Like topics, groups that start with _ are internal. The group of a query is the user's own.</summary>
    public static bool IsInternal(string groupId) =>
        groupId == SchemaRegistryGroup || (groupId.StartsWith('_') && QueryOf(groupId) is null);

    /// <summary>The part of a persistent query's group id that names the query; null for other groups.</summary>
    public static string? QueryOf(string groupId)
    {
        if (!Operations.Explanations.Lag.ServiceGroups.IsOfSqlServer(groupId))
            return null;
        var marker = groupId.IndexOf(QueryMarker, StringComparison.Ordinal);
        return marker < 0 ? null : groupId[(marker + QueryMarker.Length)..];
    }
}
