namespace Platform.Api.RestProxy.Queues;

internal static partial class QueueLogMessages
{
    [LoggerMessage(LogLevel.Error,
        "The record at offset {Offset} of {Topic} cannot be read, so this proxy serves no queues. Upgrade it")]
    public static partial void QueueCommandUnreadable(this ILogger logger, Exception error, string topic, long offset);

    [LoggerMessage(LogLevel.Warning, "Old records of the topic {Topic} could not be deleted; retrying: {Cause}")]
    public static partial void QueueSnapshotFailed(this ILogger logger, string topic, string cause);

    [LoggerMessage(LogLevel.Warning, "Queue {Queue} could not write dead letters; retrying: {Cause}")]
    public static partial void DeadLettersFailed(this ILogger logger, string queue, string cause);

    [LoggerMessage(LogLevel.Warning, "Offsets {First} to {Last} of {Partition} were deleted before queue {Queue} "
        + "received them. Raise the topic's retention, or add workers")]
    public static partial void BacklogDeleted(
        this ILogger logger, string queue, TopicPartition partition, long first, long last);

    [LoggerMessage(LogLevel.Warning,
        "Queue {Queue} could not report whether offset {Offset} of {Partition} was deleted unread: {Cause}")]
    public static partial void BacklogUnchecked(
        this ILogger logger, string queue, TopicPartition partition, long offset, string cause);

    [LoggerMessage(LogLevel.Warning, "The webhook of queue {Queue} is {State}: {Cause}")]
    public static partial void WebhookStopped(this ILogger logger, string queue, string state, string? cause);
}
