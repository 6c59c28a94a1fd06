using Microsoft.Extensions.Logging;

namespace Platform.Dashboard.Live;

internal static partial class ClusterMonitorLog
{
    [LoggerMessage(LogLevel.Error, "Sampling the cluster failed; the dashboard will retry")]
    public static partial void RoundFailed(this ILogger logger, Exception failure);

    [LoggerMessage(LogLevel.Warning, "The dashboard cannot persist its state because the topic {Topic} is unavailable: {Failure}")]
    public static partial void ConsoleTopicFailed(this ILogger logger, string topic, string failure);

    [LoggerMessage(LogLevel.Warning, "Skipping the unreadable record {Key} in the dashboard's topic: {Failure}")]
    public static partial void ConsoleRecordUnreadable(this ILogger logger, string key, string failure);

    [LoggerMessage(LogLevel.Error, "An alert was not delivered to {Host}: {Failure}. Check --alert-webhook. The alert is still listed on the Alerts page")]
    public static partial void AlertLost(this ILogger logger, string host, string failure);
}
