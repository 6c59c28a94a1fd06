namespace Platform.Broker.Coordination;

internal static partial class CoordinatorLog
{
    [LoggerMessage(LogLevel.Information,
        "{Partition}: coordinator loaded its log (records: {Records}, leader epoch: {LeaderEpoch}, time: {Elapsed})")]
    public static partial void Loaded(
        this ILogger logger, TopicPartition partition, int leaderEpoch, long records, TimeSpan elapsed);

    [LoggerMessage(LogLevel.Error,
        "{Partition}: coordinator failed to load its log in epoch {LeaderEpoch} and is unavailable until a retry succeeds")]
    public static partial void LoadFailed(
        this ILogger logger, Exception error, TopicPartition partition, int leaderEpoch);

    [LoggerMessage(LogLevel.Warning,
        "{Partition}: skipped the record at offset {Offset}, whose type is from a newer release")]
    public static partial void UnknownRecord(this ILogger logger, TopicPartition partition, long offset);

    [LoggerMessage(LogLevel.Warning,
        "{Partition}: coordinator cannot append in epoch {LeaderEpoch}: {Error}; clients are asked to retry")]
    public static partial void AppendFailed(
        this ILogger logger, TopicPartition partition, int leaderEpoch, ErrorCode error);

    [LoggerMessage(LogLevel.Information, "{Topic} was created with replication factor {Replicas}; use kafka-reassign-partitions to change it")]
    public static partial void CreatedInternalTopic(this ILogger logger, string topic, int replicas);

    [LoggerMessage(LogLevel.Warning, "{Topic} cannot be created yet, so clients that need it are waiting: "
        + "its replication factor is {Replicas}, but the number of registered brokers is {Brokers}. Start more brokers, or lower the factor")]
    public static partial void TooFewBrokers(this ILogger logger, string topic, int replicas, int brokers);

    [LoggerMessage(LogLevel.Error, "{Partition}: a coordinator operation failed unexpectedly")]
    public static partial void OperationFailed(this ILogger logger, Exception error, TopicPartition partition);

    [LoggerMessage(LogLevel.Error, "Failed to write the transaction markers of {TransactionalId}; they are retried at the next start")]
    public static partial void MarkersFailed(this ILogger logger, Exception error, string transactionalId);

    [LoggerMessage(LogLevel.Information, "Transaction markers for broker {BrokerId} are delayed: {Reason}")]
    public static partial void MarkersDelayed(this ILogger logger, int brokerId, string reason);

    [LoggerMessage(LogLevel.Warning, "{Topic}-{Partition} rejected a transaction marker of {TransactionalId}: {Error}")]
    public static partial void MarkerRefused(
        this ILogger logger, string transactionalId, string topic, int partition, ErrorCode error);
}
