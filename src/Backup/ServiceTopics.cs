namespace Platform.Backup;

/// <summary>Recognizes by their default names the topics that servers such as Connect and SQL create.</summary>
internal static class ServiceTopics
{
    /// <summary>Follows the application id, which is also the group id.</summary>
    public const string TaskPositionsSuffix = "-task-positions-changelog";

    /// <summary>The <c>console.topic</c> of <c>platform dev</c>, the compose file and the Helm chart.</summary>
    public const string Dashboard = "_dashboard";

    public const string DashboardHistory = $"{Dashboard}-history";

    public static bool Contains(string topic) =>
        topic.StartsWith('_') || topic.EndsWith("ksql_processing_log", StringComparison.Ordinal);

    /// <summary>Whether a running server starts queries or connectors when it reads the topic's records.</summary>
    public static bool StartsWork(string topic) =>
        topic == "_connect-configs" || BackupScope.Matches("_confluent-ksql-*_platform_commands", topic);

    /// <summary>Whether a restore may fill the topic if it exists but has never had a record.</summary>
    public static bool MayBeFilled(string topic) => StartsWork(topic)
        || topic is "_connect-offsets" or "_connect-status"
        || topic.EndsWith("ksql_processing_log", StringComparison.Ordinal);
}
