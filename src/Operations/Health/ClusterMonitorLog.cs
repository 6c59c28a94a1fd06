using Microsoft.Extensions.Logging;

namespace Platform.Operations.Health;

internal static partial class ClusterMonitorLog
{
    [LoggerMessage(LogLevel.Error, "Sampling the cluster failed; the dashboard will retry")]
    public static partial void RoundFailed(this ILogger logger, Exception failure);

    [LoggerMessage(LogLevel.Warning, "The dashboard cannot persist its state because the topic {Topic} is unavailable: {Failure}")]
    public static partial void ConsoleTopicFailed(this ILogger logger, string topic, string failure);

    [LoggerMessage(LogLevel.Warning, "Skipping the unreadable record {Key} in the dashboard's topic: {Failure}")]
    public static partial void ConsoleRecordUnreadable(this ILogger logger, string key, string failure);

    [LoggerMessage(LogLevel.Error,
        "An alert was not delivered to {Host}: {Failure}. Check --alert-webhook. The dashboard keeps retrying")]
    public static partial void AlertNotDelivered(this ILogger logger, string host, string failure);

    [LoggerMessage(LogLevel.Warning, "The record {Key} is too large for the dashboard's topic, and is not stored")]
    public static partial void ConsoleRecordTooLarge(this ILogger logger, string key);
}
