namespace Platform.Broker.Sharing;

/// <summary>What share groups have to tell an operator.</summary>
internal static partial class SharingLog
{
    [LoggerMessage(LogLevel.Warning,
        "Records {First} to {Last} of {Partition} were archived by group {Group} without being written to a dead-letter queue: {Reason}")]
    public static partial void NoDeadLetterQueue(this ILogger logger, long first, long last, TopicPartition partition, string group, string reason);

    [LoggerMessage(LogLevel.Warning,
        "Records {First} to {Last} of {Partition}, archived by group {Group}, are waiting to be written to the dead-letter queue {Queue}: {Reason}")]
    public static partial void DeadLettersWait(
        this ILogger logger, long first, long last, TopicPartition partition, string group, string queue, string reason);
}
