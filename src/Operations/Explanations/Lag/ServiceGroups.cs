using Platform.Operations.Services;

namespace Platform.Operations.Explanations.Lag;

/// <summary>Recognizes the consumer groups of sink connectors and SQL queries by their default ids.</summary>
public static class ServiceGroups
{
    /// <summary>The name of the sink connector; null for other groups.</summary>
    public static string? SinkOf(string groupId) =>
        groupId.StartsWith(GroupKind.SinkPrefix, StringComparison.Ordinal)
            ? groupId[GroupKind.SinkPrefix.Length..]
            : null;

    /// <summary>Whether a SQL server has named the group.</summary>
    public static bool IsOfSqlServer(string groupId) =>
        groupId.StartsWith(GroupKind.SqlPrefix, StringComparison.Ordinal);
}
