using Platform.Storage.Tiering;

namespace Platform.Broker.Tiering;

/// <summary>What tiered storage says in the log.</summary>
internal static partial class TieringLog
{
    [LoggerMessage(LogLevel.Warning, "__remote_log_metadata cannot be read at the moment, retrying: {Reason}")]
    public static partial void MetadataNotRead(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Error, "{Metadata} at offset {Offset} is skipped: {Problem}")]
    public static partial void MetadataMalformed(
        this ILogger logger, TopicPartition metadata, long offset, string problem);

    [LoggerMessage(LogLevel.Information,
        "{Metadata} at offset {Offset} is not a valid state transition for {Partition} and is ignored: another broker changed the state first")]
    public static partial void MetadataContradicts(
        this ILogger logger, TopicPartition metadata, long offset, TopicPartition partition);

    [LoggerMessage(LogLevel.Information,
        "{Partition}: copied segment {StartOffset} to {EndOffset}, {Bytes} bytes, to remote storage")]
    public static partial void Copied(
        this ILogger logger, TopicPartition partition, long startOffset, long endOffset, int bytes);

    [LoggerMessage(LogLevel.Warning,
        "{Partition}: {Task} failed {Failures} times in a row, retrying in {DelayMs} ms. Local segments are kept until they are in remote storage: {Reason}")]
    public static partial void TaskFailed(
        this ILogger logger, TopicPartition partition, string task, int failures, long delayMs, string reason);

    [LoggerMessage(LogLevel.Information, "{Partition}: {Task} succeeded after {Failures} failures")]
    public static partial void TaskWorksAgain(this ILogger logger, TopicPartition partition, string task, int failures);

    [LoggerMessage(LogLevel.Warning,
        "{Partition}: the failed upload of segment {StartOffset} could not be removed from remote storage yet, retrying later: {Reason}")]
    public static partial void LeftoverStays(
        this ILogger logger, TopicPartition partition, long startOffset, string reason);

    [LoggerMessage(LogLevel.Information,
        "{Partition}: deleted segment {StartOffset} to {EndOffset} from remote storage ({Reason})")]
    public static partial void Deleted(this ILogger logger, TopicPartition partition, long startOffset, long endOffset,
        RemoteDeletionReason reason);

    [LoggerMessage(LogLevel.Information, "{Partition}: deleted all {Count} segments from remote storage")]
    public static partial void AllDeleted(this ILogger logger, TopicPartition partition, int count);

    [LoggerMessage(LogLevel.Warning, "{Partition}: reading offset {Offset} from remote storage failed: {Reason}")]
    public static partial void ReadFailed(this ILogger logger, TopicPartition partition, long offset, string reason);

    [LoggerMessage(LogLevel.Error,
        "{Partition}: offset {Offset} is neither on local disk nor in remote storage, although the log start offset is {LogStartOffset}")]
    public static partial void NotFound(
        this ILogger logger, TopicPartition partition, long offset, long logStartOffset);

    [LoggerMessage(LogLevel.Error, "{Partition}: the remote storage backend returned {Bytes} bytes of custom metadata, "
        + "more than remote.log.metadata.custom.metadata.max.bytes ({Limit}). Uploads are stopped until the next leader change")]
    public static partial void CustomMetadataTooLarge(
        this ILogger logger, TopicPartition partition, int bytes, int limit);

    [LoggerMessage(LogLevel.Warning,
        "{Partition}: leader-epoch-checkpoint was corrupt; the leader epochs before offset {LocalStart} were restored from remote storage")]
    public static partial void EpochsRestored(this ILogger logger, TopicPartition partition, long localStart);

    [LoggerMessage(LogLevel.Information, "{Partition}: the local log starts at offset {LocalStart}; "
        + "leader epochs and producer state were restored from remote storage, where the log starts at {LogStart}")]
    public static partial void Rebuilt(this ILogger logger, TopicPartition partition, long localStart, long logStart);

    [LoggerMessage(LogLevel.Error, "Topic {Topic} has remote.storage.enable=true, but remote.log.storage.system.enable "
        + "is false on this broker. The broker neither uploads the topic's segments nor applies retention to them. Set "
        + "remote.log.storage.system.enable=true as on the other nodes, and restart this broker")]
    public static partial void TieredTopicNotServed(this ILogger logger, string topic);
}
