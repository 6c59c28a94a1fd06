using Platform.Cluster.Replication;

namespace Platform.Broker.Replication;

/// <summary>What replication says in the log.</summary>
internal static partial class ReplicationLog
{
    [LoggerMessage(LogLevel.Warning, "The controller did not respond to ISR changes ({Count}), which will be retried: {Reason}")]
    public static partial void IsrChangesFailed(this ILogger logger, int count, string reason);

    [LoggerMessage(LogLevel.Information, "The ISR of {Partitions} changed to [{Isr}]")]
    public static partial void IsrChanged(this ILogger logger, string partitions, string isr);

    [LoggerMessage(LogLevel.Information, "The controller did not confirm [{Isr}] as the ISR of {Partitions}: {Error}")]
    public static partial void IsrNotConfirmed(this ILogger logger, string partitions, string isr, ErrorCode error);

    [LoggerMessage(LogLevel.Debug,
        "{Partition} in epoch {LeaderEpoch}: the ISR change is {Outcome} ({Error})")]
    public static partial void IsrChangeAnswered(
        this ILogger logger, TopicPartition partition, int leaderEpoch, IsrOutcome outcome, ErrorCode error);

    [LoggerMessage(LogLevel.Error, "{Partition} failed to apply the response to its ISR change")]
    public static partial void IsrAnswerFailed(this ILogger logger, Exception error, TopicPartition partition);

    [LoggerMessage(LogLevel.Error, "{Partition} failed to become leader or follower")]
    public static partial void RoleFailed(this ILogger logger, Exception error, TopicPartition partition);

    [LoggerMessage(LogLevel.Warning,
        "{Partition} of topic id {TopicId} is no longer assigned to this broker: {Path} was renamed to {Stray}. Delete it if its records are not needed")]
    public static partial void StrayLog(
        this ILogger logger, TopicPartition partition, Uuid topicId, string path, string stray);

    [LoggerMessage(LogLevel.Warning, "{Partition} contains records of epoch {Latest}, "
        + "but the metadata has only reached broker {Leader} as the leader of epoch {Epoch}. Replication waits for newer metadata")]
    public static partial void MetadataIsOfThePast(
        this ILogger logger, TopicPartition partition, int latest, int leader, int epoch);

    [LoggerMessage(LogLevel.Information, "{Partition} became leader or follower after retrying for {Seconds:0} s")]
    public static partial void RoleTaken(this ILogger logger, TopicPartition partition, double seconds);

    [LoggerMessage(LogLevel.Information, "{Partition} is moving from {From} to {To}, with {Lag} records to copy")]
    public static partial void MoveBegan(this ILogger logger, TopicPartition partition, string from, string to, long lag);

    [LoggerMessage(LogLevel.Information, "{Partition} has moved from {From} to {To}: {Bytes} bytes in {Seconds:0.0} s")]
    public static partial void MoveEnded(
        this ILogger logger, TopicPartition partition, string from, string to, long bytes, double seconds);

    [LoggerMessage(LogLevel.Information, "The move of {Partition} to {To} was cancelled: {Reason}")]
    public static partial void MoveCancelled(this ILogger logger, TopicPartition partition, string to, string reason);

    [LoggerMessage(LogLevel.Warning, "{Partition} cannot be moved from {From} to {To} at the moment: {Reason}")]
    public static partial void MoveFailed(
        this ILogger logger, TopicPartition partition, string from, string to, string reason);

    [LoggerMessage(LogLevel.Information, "Starting fetcher {Fetcher} for broker {Leader}")]
    public static partial void FetcherStarted(this ILogger logger, int leader, int fetcher);

    [LoggerMessage(LogLevel.Warning, "Cannot fetch from broker {Leader}, retrying in {BackoffMs} ms: {Reason}")]
    public static partial void LeaderUnreachable(this ILogger logger, int leader, int backoffMs, string reason);

    [LoggerMessage(LogLevel.Error, "Fetcher {Fetcher} for broker {Leader} failed and resumes in {BackoffMs} ms")]
    public static partial void FetcherFailed(
        this ILogger logger, Exception error, int leader, int fetcher, int backoffMs);

    [LoggerMessage(LogLevel.Information,
        "{Partition} cannot be fetched from broker {Leader} in epoch {Epoch}, retrying: {Reason}")]
    public static partial void PartitionNotFetched(
        this ILogger logger, TopicPartition partition, int leader, int epoch, string reason);

    [LoggerMessage(LogLevel.Error, "{Partition} failed to process the fetch response of broker {Leader}, and retries in {BackoffMs} ms")]
    public static partial void PartitionFetchFailed(
        this ILogger logger, Exception error, TopicPartition partition, int leader, int backoffMs);

    [LoggerMessage(LogLevel.Information,
        "{Partition} is truncated from {End} to {Offset}, where it diverges from broker {Leader} in epoch {Epoch}")]
    public static partial void Truncating(
        this ILogger logger, TopicPartition partition, long end, long offset, int leader, int epoch);

    [LoggerMessage(LogLevel.Warning,
        "{Partition} is truncated to {Offset}, below its high watermark {HighWatermark}: "
        + "committed records are lost, for example after an unclean leader election")]
    public static partial void TruncatingCommitted(
        this ILogger logger, TopicPartition partition, long offset, long highWatermark);

    [LoggerMessage(LogLevel.Information, "{Partition} is fully truncated and restarts at {Offset}, the log start offset of broker {Leader}")]
    public static partial void StartingOver(this ILogger logger, TopicPartition partition, long offset, int leader);

    [LoggerMessage(LogLevel.Warning, "{Partition} is fully truncated and replicated again, because broker {Leader} has "
        + "compacted tombstones or transaction markers below offset {Offset} that this replica may lack")]
    public static partial void CopyingAgain(this ILogger logger, TopicPartition partition, int leader, long offset);

    [LoggerMessage(LogLevel.Information, "Reported log directory assignments ({Count}) to the controller")]
    public static partial void Assigned(this ILogger logger, int count);

    [LoggerMessage(LogLevel.Warning, "Failed to report log directory assignments ({Count}) to the controller: {Reason}")]
    public static partial void AssignmentsFailed(this ILogger logger, int count, string reason);
}
