using Platform.Storage.Logs;
using Platform.Storage.Manager;
using Replica = Platform.Protocol.Messages.DescribeDeletedReplicasResponse.Replica;

namespace Platform.Broker.Lifecycle;

/// <summary>
/// Retains, restores and purges this broker's logs of deleted topics as the metadata requires (ADR 32). The replica publisher calls it under
/// its lock; only <see cref="Describe"/> may be called from any thread.
/// </summary>
internal sealed class DeletedReplicas(int brokerId, LogManager logs, TimeProvider time)
{
    // Replicas that were assigned and deleted within one metadata delta. They have no log, and have not missed any committed record.
    private readonly HashSet<(Uuid TopicId, int Partition)> _neverCreated = [];
    private bool _hasStarted;

    /// <summary>Retains the logs of deleted topics. The broker has stopped hosting them.</summary>
    /// <param name="delta">The change.</param>
    /// <param name="lineage">The topics after the change.</param>
    /// <param name="removed">Replicas of the topics that the change deletes recoverably, and whether each was hosted.</param>
    public void Retain(MetadataDelta delta, TopicLineage lineage, List<(TopicIdPartition Id, bool WasHosted)> removed)
    {
        if (!_hasStarted)
        {
            _hasStarted = true;
            RetainAfterStart(delta, lineage);
            return;
        }
        foreach (var replicas in removed.GroupBy(static replica => replica.WasHosted))
            logs.Retain([.. replicas.Select(replica => LogOf(replica.Id)).OfType<UnifiedLog>()], isComplete: replicas.Key);
        if (delta.DeletedTopics.HasChanges)
            TrackNeverCreated(delta);
    }

    /// <summary>Restores the logs of many undeleted partitions at once, which writes the checkpoints only once.</summary>
    public void TryRestoreAll(MetadataImage image, IEnumerable<LocalReplica> replicas)
    {
        if (logs.Retained.IsEmpty)
            return;
        try
        {
            Restore(image, replicas.Select(static replica => replica.Partition));
        }
        catch (IOException)
        {
            // Each partition is retried when it takes its role, which reports the error.
            return;
        }
    }

    /// <summary>Restores the log of a partition if it is retained. This must precede hosting, which would create an empty log.</summary>
    public void Restore(MetadataImage image, TopicIdPartition id)
    {
        if (!logs.Retained.IsEmpty)
            Restore(image, [id]);
    }

    /// <summary>Purges the retained logs that no undelete can use any more.</summary>
    public void PurgeUnused(MetadataDelta delta, TopicLineage lineage)
    {
        // Recoverable deletions and elections are frequent, and leave every retained log in use.
        var mayBeUnused = delta.Image.Offset < 0 || delta.DeletedTopics.Removed.Any() || delta.PermanentlyDeleted(lineage).Any();
        if (!mayBeUnused)
            return;
        foreach (var log in logs.Retained.All())
        {
            var topic = lineage.Find(log.TopicId);
            var isReplica = topic?.Partition(log.Partition)?.Replicas.Contains(brokerId) == true;
            var isSuperseded = isReplica && LogOf(new TopicIdPartition(topic!.Id, new TopicPartition(topic.Name, log.Partition))) is not null;
            if (!isReplica || isSuperseded)
                logs.Retained.Purge(log);
        }
    }

    /// <summary>Reports this broker's replicas of a deleted topic.</summary>
    public DescribeDeletedReplicasResponse.DeletedTopic Describe(DeletedTopic deleted)
    {
        var report = new DescribeDeletedReplicasResponse.DeletedTopic { TopicId = deleted.Topic.Id, DeletionOffset = deleted.DeletionOffset };
        var areAllOnline = logs.Directories.All(static directory => directory.Failure is null);
        foreach (var number in OwnPartitions(deleted.Topic))
        {
            if (logs.Retained.Find(deleted.Topic.AllIds, number) is { } log)
                report.Replicas.Add(ToReplica(log));
            else if (WasNeverCreated(deleted.Topic.Id, number))
                report.Replicas.Add(new Replica { PartitionIndex = number, HasLog = true, IsComplete = true, LastEpoch = -1 });
            else if (areAllOnline)
                report.Replicas.Add(new Replica { PartitionIndex = number, HasLog = false, LastEpoch = -1 });
        }
        return report;
    }

    private static Replica ToReplica(RetainedLog log) => new()
    {
        PartitionIndex = log.Partition,
        HasLog = true,
        IsComplete = log.IsComplete,
        DirectoryId = log.Directory.Id,
        LastEpoch = log.LastEpoch,
        LogStartOffset = log.LogStartOffset,
        LogEndOffset = log.LogEndOffset,
        SizeBytes = log.SizeInBytes,
        OpenTransactions = [.. log.OpenTransactions.Select(static open => new DescribeDeletedReplicasResponse.OpenTransaction
        {
            ProducerId = open.ProducerId,
            ProducerEpoch = open.ProducerEpoch,
            FirstOffset = open.FirstOffset,
        })],
    };

    // While the broker was down, a topic may have been deleted, and perhaps undeleted under another name. The first delta contains all live topics.
    private void RetainAfterStart(MetadataDelta delta, TopicLineage lineage)
    {
        var deleted = logs.Namesakes.Concat(logs.Logs).Where(log => log.LogDirectory.Failure is null
            && log.TopicId != Uuid.Zero && !delta.Topics.Changes.ContainsKey(log.TopicId) && lineage.Find(log.TopicId) is not null);
        logs.Retain([.. deleted], isComplete: false);
        foreach (var log in logs.Logs.Where(log => log.TopicId == Uuid.Zero && log.LogDirectory.Failure is null && IsContested(log, lineage)))
            logs.MarkStray(log);
    }

    // A power cut can leave a new log without its topic id. If several topics have had its name, its records may be of any of them.
    private bool IsContested(UnifiedLog log, TopicLineage lineage)
    {
        var (name, number) = log.TopicPartition;
        var live = lineage.Image.Topics.Find(name);
        return lineage.Image.DeletedTopics.Named(name).Any() || (live is not null && logs.Retained.Find(live.AllIds, number) is not null);
    }

    private void Restore(MetadataImage image, IEnumerable<TopicIdPartition> partitions)
    {
        var retained = new List<(RetainedLog, TopicIdPartition)>();
        foreach (var id in partitions.Where(id => LogOf(id) is null))
        {
            if (logs.Retained.Find(image.Topics.Find(id.TopicId)!.AllIds, id.Partition) is { } log)
                retained.Add((log, id));
        }
        logs.Restore(retained, time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    private UnifiedLog? LogOf(TopicIdPartition id) => logs.Get(id.TopicPartition) is { } log && log.TopicId == id.TopicId ? log : null;

    private void TrackNeverCreated(MetadataDelta delta)
    {
        lock (_neverCreated)
        {
            foreach (var topic in delta.DeletedTopics.Removed.Select(static deleted => deleted.Topic))
                _neverCreated.ExceptWith(OwnPartitions(topic).Select(number => (topic.Id, number)));
            foreach (var topic in delta.DeletedTopics.Added.Select(static deleted => deleted.Topic).Where(static topic => topic.FormerIds.Count == 0))
            {
                var known = delta.Image.Topics.Find(topic.Id);
                _neverCreated.UnionWith(OwnPartitions(topic).Where(number => known?.Partition(number) is null).Select(number => (topic.Id, number)));
            }
        }
    }

    private bool WasNeverCreated(Uuid topicId, int partition)
    {
        lock (_neverCreated)
            return _neverCreated.Contains((topicId, partition));
    }

    private IEnumerable<int> OwnPartitions(TopicImage topic) =>
        Enumerable.Range(0, topic.Partitions.Count).Where(number => topic.Partitions[number].Replicas.Contains(brokerId));
}
