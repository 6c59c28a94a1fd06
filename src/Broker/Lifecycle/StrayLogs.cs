using Platform.Broker.Replication;
using Platform.Storage.Logs;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>Logs whose partitions were deleted or moved away while this node was down. Kafka's rule: they are renamed, so that
/// nothing hosts them and nothing is lost, and an operator may look at them and delete them.</summary>
internal static class StrayLogs
{
    /// <summary>Sets them aside.</summary>
    /// <param name="brokerId">This broker.</param>
    /// <param name="logs">Its logs.</param>
    /// <param name="image">Metadata that is at least as new as every log: with older metadata, new logs look stray.</param>
    /// <param name="tasks">Runs the renames.</param>
    /// <param name="logger">Is told of each.</param>
    public static void SetAside(int brokerId, LogManager logs, MetadataImage image, ReplicaTasks tasks, ILogger logger)
    {
        // Namesakes first: one that is left takes the place of a log that is set aside.
        foreach (var log in logs.Namesakes.Concat(logs.Logs)
            .Where(log => log.LogDirectory.Failure is null && (IsStray(log, brokerId, image) || IsReplaced(log, logs, brokerId, image))).ToList())
        {
            tasks.Add(ReplicaTaskKind.Removal, [ReplicaKey.ByName(log.TopicPartition)],
                () => log.LogDirectory, () => MarkStray(log, logs, logger));
        }
    }

    private static void MarkStray(UnifiedLog log, LogManager logs, ILogger logger)
    {
        var path = log.DirectoryPath;
        try
        {
            if (logs.MarkStray(log))
                logger.StrayLog(log.TopicPartition, log.TopicId, path, log.DirectoryPath);
        }
        catch (IOException error)
        {
            logger.RoleFailed(error, log.TopicPartition);
        }
    }

    // While its directory was away the partition was copied into another one.
    private static bool IsReplaced(UnifiedLog log, LogManager logs, int brokerId, MetadataImage image) =>
        logs.Get(log.TopicPartition) is { } current && current != log && current.TopicId == log.TopicId
        && image.Topics.Find(log.TopicId)?.Partition(log.TopicPartition.Partition)?.DirectoryOf(brokerId) == current.LogDirectory.Id;

    private static bool IsStray(UnifiedLog log, int brokerId, MetadataImage image)
    {
        // The log of the metadata is no partition of it.
        if (log.TopicPartition.Topic == InternalTopics.ClusterMetadata)
            return false;
        var topic = log.TopicId == Uuid.Zero
            ? image.Topics.Find(log.TopicPartition.Topic)
            : image.Topics.Find(log.TopicId);
        return topic?.Partition(log.TopicPartition.Partition)?.Replicas.Contains(brokerId) != true;
    }
}
