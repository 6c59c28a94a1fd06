namespace Platform.Sql.Engine;

/// <summary>The topics and groups of a service. They have ksqlDB's prefix, so its ACLs apply.</summary>
internal static class ServiceNames
{
    /// <summary>The name differs from that of ksqlDB's command topic, because the format does.</summary>
    public static string CommandTopic(string serviceId) => $"{Prefix(serviceId)}_platform_commands";

    public static string ServerGroup(string serviceId) => $"{Prefix(serviceId)}_platform_servers";

    public static string ProcessingLog(string serviceId) => $"{serviceId}ksql_processing_log";

    /// <summary>A generated query id ends with the sequence number. A chosen one gets it appended, so that reusing the id starts a new group.</summary>
    public static string ApplicationId(string serviceId, string queryId, long sequence) =>
        $"{Prefix(serviceId)}query_{queryId}{(queryId.EndsWith($"_{sequence}", StringComparison.Ordinal) ? "" : $"_{sequence}")}";

    private static string Prefix(string serviceId) => $"_confluent-ksql-{serviceId}";
}
