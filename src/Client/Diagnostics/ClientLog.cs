using Microsoft.Extensions.Logging;

namespace Platform.Client.Diagnostics;

/// <summary>Every log message of the client. None contains a secret.</summary>
/// <remarks>No method has a logging type in its signature, so a program without a logger does not need Microsoft.Extensions.Logging at run time.</remarks>
internal sealed partial class ClientLog(ILoggerFactory factory)
{
    private readonly ILogger _logger = factory.CreateLogger(KafkaTelemetry.Name);

    public ILoggerFactory Factory { get; } = factory;

    [LoggerMessage(1, LogLevel.Warning, "Cannot connect to {Host}:{Port}: {Reason}")]
    public partial void ConnectionFailed(string host, int port, string reason);

    [LoggerMessage(2, LogLevel.Information, "Connected to {Host}:{Port} after {Failures} failed attempts")]
    public partial void Reconnected(string host, int port, int failures);

    [LoggerMessage(10, LogLevel.Debug, "Retrying a batch for {Partition}: {Reason}")]
    public partial void RetryingBatch(TopicPartition partition, string reason);

    [LoggerMessage(11, LogLevel.Error, "Failed to deliver {Records} records to {Partition}")]
    public partial void DeliveryFailed(Exception error, int records, TopicPartition partition);

    [LoggerMessage(12, LogLevel.Error, "A delivery callback for {Partition} threw an exception")]
    public partial void CallbackFailed(Exception error, TopicPartition partition);

    [LoggerMessage(20, LogLevel.Information, "Group {GroupId} assigned the partitions {Partitions}")]
    public partial void PartitionsAssigned(string? groupId, IEnumerable<TopicPartition> partitions);

    [LoggerMessage(21, LogLevel.Information, "Group {GroupId} revoked the partitions {Partitions}")]
    public partial void PartitionsRevoked(string? groupId, IEnumerable<TopicPartition> partitions);

    [LoggerMessage(22, LogLevel.Warning,
        "The consumer was removed from group {GroupId} and lost the partitions {Partitions}. Check max.poll.interval.ms and session.timeout.ms")]
    public partial void PartitionsLost(string? groupId, IEnumerable<TopicPartition> partitions);

    [LoggerMessage(23, LogLevel.Warning, "An automatic offset commit of group {GroupId} failed. Records may be delivered again")]
    public partial void AutoCommitFailed(Exception error, string? groupId);

    [LoggerMessage(24, LogLevel.Information, "The pattern {Pattern} matches the topics [{Topics}]")]
    public partial void PatternMatched(string pattern, IEnumerable<string> topics);

    [LoggerMessage(30, LogLevel.Warning, "Attempt {Attempt} to process offset {Offset} of {Partition} failed. Retrying in {BackoffMs} ms")]
    public partial void RetryingRecord(Exception error, int attempt, long offset, TopicPartition partition, int backoffMs);

    [LoggerMessage(31, LogLevel.Error, "Skipped offset {Offset} of {Partition}")]
    public partial void RecordSkipped(Exception error, long offset, TopicPartition partition);

    [LoggerMessage(32, LogLevel.Error, "Sent offset {Offset} of {Partition} to the dead-letter topic {Topic}")]
    public partial void RecordDeadLettered(Exception error, long offset, TopicPartition partition, string topic);

    [LoggerMessage(33, LogLevel.Critical,
        "Stopping at offset {Offset} of {Partition}: {Reason}. Fix the cause, reset the group's offset, or set {Option} to Skip or DeadLetter")]
    public partial void StoppingAtRecord(long offset, TopicPartition partition, string reason, string option);

    [LoggerMessage(34, LogLevel.Warning, "A poll of group {GroupId} failed and will be retried")]
    public partial void PollFailed(Exception error, string? groupId);

    [LoggerMessage(35, LogLevel.Critical, "The consumer of group {GroupId} failed, and stops the host")]
    public partial void StoppingHost(Exception error, string? groupId);
}
