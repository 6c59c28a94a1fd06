using Microsoft.Extensions.Logging;

namespace Platform.Streams.Runtime;

internal static partial class StreamsLog
{
    [LoggerMessage(LogLevel.Warning, "Skipped the record at offset {Offset} of {Partition} ({Total} in total): {Reason}")]
    public static partial void RecordSkipped(this ILogger logger, long offset, TopicPartition partition, long total, string reason);

    [LoggerMessage(LogLevel.Warning, "{Application} continues from its last commit in {BackoffMs} ms. {Consequence} Cause: {Reason}")]
    public static partial void Recovering(this ILogger logger, string application, long backoffMs, string consequence, string reason);

    [LoggerMessage(LogLevel.Warning, "{Application} lacks the DESCRIBE_CONFIGS permission on the topic {Topic}, so it cannot check results before sending.")]
    public static partial void LimitsUnknown(this ILogger logger, string application, string topic);

    [LoggerMessage(LogLevel.Warning, "The configs of the group {Group} were not changed: {Reason}")]
    public static partial void GroupConfigsRejected(this ILogger logger, string group, string reason);

    [LoggerMessage(LogLevel.Warning, "{Application}: {Warning}")]
    public static partial void PositionWarning(this ILogger logger, string application, string warning);

    [LoggerMessage(LogLevel.Information, "{Application} uses a classic consumer group without standby tasks, because the cluster has no streams groups.")]
    public static partial void UsingClassicGroup(this ILogger logger, string application);

    [LoggerMessage(LogLevel.Debug, "{Application} could not {Action}: {Reason}")]
    public static partial void CleanupFailed(this ILogger logger, string application, string action, string reason);
}
