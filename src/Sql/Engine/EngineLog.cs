namespace Platform.Sql.Engine;

internal static partial class EngineLog
{
    [LoggerMessage(LogLevel.Warning, "The SQL server could not {Action}: {Reason}")]
    public static partial void BackgroundFailure(this ILogger logger, string action, string reason);

    [LoggerMessage(LogLevel.Error, "{Reason}")]
    public static partial void CommandTopicDamaged(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "The query {QueryId} may have wrong results: {Reason}")]
    public static partial void KeysMisplaced(this ILogger logger, string queryId, string reason);

    [LoggerMessage(LogLevel.Error, "The query {QueryId} has failed, and is restarted in {Seconds} seconds: {Reason}")]
    public static partial void QueryFailed(this ILogger logger, string queryId, double seconds, string reason);
}
