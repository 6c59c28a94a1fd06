using Platform.Operations.Services;

namespace Platform.Sql.Engine;

/// <summary>The topics and groups of a service. They have ksqlDB's prefix, so its ACLs apply.</summary>
internal static class ServiceNames
{
    public static string CommandTopic(string serviceId) => TopicKinds.SqlCommands.NameFor(serviceId);

    public static string ServerGroup(string serviceId) =>
        GroupKind.SqlServers.DefaultName.Replace("*", serviceId, StringComparison.Ordinal);

    public static string ProcessingLog(string serviceId) => TopicKinds.ProcessingLog.NameFor(serviceId);

    /// <summary>A generated query id ends with the sequence number. A chosen one gets it appended, so that reusing the id starts a new group.</summary>
    public static string ApplicationId(string serviceId, string queryId, long sequence) =>
        $"{GroupKind.SqlPrefix}{serviceId}{GroupKind.QueryMarker}{queryId}"
        + (queryId.EndsWith($"_{sequence}", StringComparison.Ordinal) ? "" : $"_{sequence}");
}
