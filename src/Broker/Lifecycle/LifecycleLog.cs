namespace Platform.Broker.Lifecycle;

/// <summary>What starting, living and stopping say in the log.</summary>
internal static partial class LifecycleLog
{
    [LoggerMessage(LogLevel.Error, "The background task '{Task}' failed and will be retried")]
    public static partial void MaintenanceFailed(this ILogger logger, Exception error, string task);

    [LoggerMessage(LogLevel.Information, "Process limits: {Files} file descriptors (ulimit -n), "
        + "of which {ForConnections} are for connections and {ForLogs} for logs; {Memory} MB of memory; {Processors} CPU cores")]
    public static partial void Limits(this ILogger logger, int files, int forConnections, int forLogs, long memory, int processors);

    [LoggerMessage(LogLevel.Warning, "The value of {Name} in this node's properties has no effect, because the cluster stores a different one. "
        + "To change it, run: platform configs alter --broker {Broker} --set {Name}=VALUE")]
    public static partial void ConfigOverridden(this ILogger logger, string name, string broker);

    [LoggerMessage(LogLevel.Information, "Loading logs: {Opened} of {Found} loaded")]
    public static partial void LoadingLogs(this ILogger logger, int opened, int found);

    [LoggerMessage(LogLevel.Information, "Logs loaded: {Logs}. Log directories without a clean shutdown: {Unclean}. "
        + "Batches checked: {Batches}, bytes truncated: {BytesTruncated}, segments with rebuilt indexes: {Indexes}")]
    public static partial void LogsLoaded(
        this ILogger logger, int logs, int unclean, int batches, long bytesTruncated, int indexes);

    [LoggerMessage(LogLevel.Information,
        "Broker {Broker} is registering; this requires a running majority of controller.quorum.voters")]
    public static partial void Registering(this ILogger logger, int broker);

    [LoggerMessage(LogLevel.Information, "Broker {Broker} registered in epoch {Epoch}")]
    public static partial void Registered(this ILogger logger, int broker, long epoch);

    [LoggerMessage(LogLevel.Information, "Broker {Broker} is unfenced and ready for clients")]
    public static partial void Unfenced(this ILogger logger, int broker);

    [LoggerMessage(LogLevel.Warning, "The heartbeat of broker {Broker} failed and will be retried: {Reason}")]
    public static partial void HeartbeatFailed(this ILogger logger, int broker, string reason);

    [LoggerMessage(LogLevel.Critical, "The log directory {Directory} failed and is offline")]
    public static partial void LogDirectoryOffline(this ILogger logger, Exception error, string directory);

    [LoggerMessage(LogLevel.Error, "The log directory {Directory} is stalled: a disk call exceeded platform.log.dir.stall.timeout.ms. "
        + "Its partitions move to healthy in-sync replicas where there are any. Check the disk")]
    public static partial void LogDirectoryStalled(this ILogger logger, string directory);

    [LoggerMessage(LogLevel.Warning, "The shutdown waits for the log directory {Directory}, which does not respond. "
        + "If the process exits first, its logs are recovered at the next start")]
    public static partial void ShutdownWaitsForLogDirectory(this ILogger logger, string directory);

    [LoggerMessage(LogLevel.Information, "The log directory {Directory} responds again, and counts as recovered after {Seconds} s without a stall")]
    public static partial void LogDirectoryResponds(this ILogger logger, string directory, double seconds);

    [LoggerMessage(LogLevel.Information, "The log directory {Directory} has recovered. The broker takes its leaderships back")]
    public static partial void LogDirectoryRecovered(this ILogger logger, string directory);

    [LoggerMessage(LogLevel.Error, "The disk of log directory {Directory} is full, so producers get KAFKA_STORAGE_ERROR and retry: {Problem}. "
        + "Free disk space, delete topics, or lower their retention.ms or retention.bytes. Appends resume automatically when space is available")]
    public static partial void LogDirectoryFull(this ILogger logger, string directory, string problem);

    [LoggerMessage(LogLevel.Information, "The log directory {Directory} has free space again")]
    public static partial void LogDirectoryHasSpace(this ILogger logger, string directory);

    [LoggerMessage(LogLevel.Error, "Clients get KAFKA_STORAGE_ERROR and retry until file descriptors are free again. {Problem}")]
    public static partial void OutOfDescriptors(this ILogger logger, string problem);

    [LoggerMessage(LogLevel.Information, "{Partition}: compacted from offset {FirstDirtyOffset} to {EndOffset}; "
        + "kept {RecordsKept} of {RecordsRead} records and {BytesWritten} of {BytesRead} bytes")]
    public static partial void Cleaned(this ILogger logger, TopicPartition partition, long firstDirtyOffset,
        long endOffset, long recordsRead, long recordsKept, long bytesRead, long bytesWritten);

    [LoggerMessage(LogLevel.Error, "{Partition}: the log cleaner skips this log until the next start")]
    public static partial void Uncleanable(this ILogger logger, Exception error, TopicPartition partition);

    [LoggerMessage(LogLevel.Warning,
        "Broker {Broker} is stopping, although the controller did not confirm the controlled shutdown within {Seconds} s")]
    public static partial void LeavingUnheard(this ILogger logger, int broker, double seconds);

    [LoggerMessage(LogLevel.Error, "{Partition}: the batch at offset {Offset}, position {Position} of {File}, is corrupt: {Problem}. "
        + "To restore it from another replica, stop the broker, move the partition's directory out of the log directory, and restart the broker")]
    public static partial void CorruptBatch(
        this ILogger logger, TopicPartition partition, long offset, string file, int position, string problem);

    [LoggerMessage(LogLevel.Warning, "Broker {BrokerId}: another process is registered with this id. Waiting until its session expires, "
        + "which is normal after a crash. To run two nodes, give each its own node.id and log.dirs")]
    public static partial void DuplicateId(this ILogger logger, int brokerId);

    [LoggerMessage(LogLevel.Warning, "Deleted topic {Topic} was purged early and cannot be undeleted: {Directory} has only {Bytes} bytes free "
        + "(platform.topic.undelete.min.free.bytes)")]
    public static partial void DeletedTopicPurged(this ILogger logger, string topic, string directory, long bytes);

    [LoggerMessage(LogLevel.Warning, "Deleted topic {Topic} was purged early and cannot be undeleted: {Reason}")]
    public static partial void DeletedTopicPurgedForNode(this ILogger logger, string topic, string reason);

    [LoggerMessage(LogLevel.Error, "Controller {NodeId} is not registered: {Reason}")]
    public static partial void ControllerNotRegistered(this ILogger logger, int nodeId, string reason);
}
