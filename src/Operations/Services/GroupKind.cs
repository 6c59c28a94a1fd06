namespace Platform.Operations.Services;

/// <summary>The declaration of a group in which the servers of a service find each other. Its owner needs Read.</summary>
/// <param name="Id">Stored in the catalog's topic, so it never changes.</param>
/// <param name="Owner">The service.</param>
/// <param name="NameConfig">The config that gives the group another id, or null.</param>
/// <param name="Names">The default ids, in which * matches any text.</param>
internal sealed record GroupKind(string Id, string Owner, string? NameConfig, params string[] Names)
{
    /// <summary>Starts the id of a sink connector's group, which is the user's own.</summary>
    public const string SinkPrefix = "connect-";

    /// <summary>Starts the ids of all groups of ksqlDB and of Platform's SQL server.</summary>
    public const string SqlPrefix = "_confluent-ksql-";

    /// <summary>Follows the service id in the group of a persistent query, which is the user's own.</summary>
    public const string QueryMarker = "query_";

    public static readonly GroupKind Registry = new("registry", TopicKinds.Schemas.Owner, null, "schema-registry");

    public static readonly GroupKind ConnectWorkers =
        new("connect-workers", TopicKinds.ConnectConfigs.Owner, "group.id", "_connect", "connect");

    public static readonly GroupKind SqlServers =
        new("sql-servers", TopicKinds.SqlCommands.Owner, "ksql.service.id", $"{SqlPrefix}*_platform_servers");

    public static readonly IReadOnlyList<GroupKind> All = [Registry, ConnectWorkers, SqlServers];

    public string DefaultName => Names[0];

    /// <summary>The prefix of the groups and topics of a service's queries; null for another topic.</summary>
    public static string? QueryPrefixOf(string commandTopic)
    {
        var suffix = TopicKinds.SqlCommands.DefaultName.Split('*')[1];
        var isCommandTopic = commandTopic.StartsWith(SqlPrefix, StringComparison.Ordinal)
            && commandTopic.EndsWith(suffix, StringComparison.Ordinal);
        return isCommandTopic ? commandTopic[..^suffix.Length] + QueryMarker : null;
    }

    /// <summary>The part of a persistent query's group id that names the query; null for other groups.</summary>
    public static string? QueryOf(string groupId)
    {
        if (!groupId.StartsWith(SqlPrefix, StringComparison.Ordinal))
            return null;
        var marker = groupId.IndexOf(QueryMarker, StringComparison.Ordinal);
        return marker < 0 ? null : groupId[(marker + QueryMarker.Length)..];
    }
}
