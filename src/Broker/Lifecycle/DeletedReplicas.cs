using Platform.Storage.Logs;
using Platform.Storage.Manager;
using Replica = Platform.Protocol.Messages.DescribeDeletedReplicasResponse.Replica;

namespace Platform.Broker.Lifecycle;

/// <summary>
/// Retains, restores and purges this broker's logs of deleted topics as the metadata requires (ADR 32). The replica publisher calls it under
/// its lock; the file work runs as tasks. Any thread may call <see cref="IsSettled"/> and <see cref="Describe"/>.
/// </summary>
internal sealed class DeletedReplicas(
    int brokerId, LogManager logs, ReplicaDirectories directories, ReplicaTasks tasks, TimeProvider time)
{
    // Replicas that were assigned and deleted within one metadata delta. They have no log, and have not missed any committed record.
    private readonly HashSet<(Uuid TopicId, int Partition)> _neverCreated = [];
    private bool _hasStarted;

    // The latest topics while a retained log may be unused; otherwise null.
    private TopicLineage? _purgeBy;

    /// <summary>Deletes the log of a replica that no undelete can use, by default after file.delete.delay.ms.</summary>
    public void Delete(RemovedReplica replica, bool withoutDelay) =>
        tasks.Add(ReplicaTaskKind.Removal, replica.Keys, () => directories.Locate(replica.Id.TopicPartition), () =>
        {
            if (replica.WasHosted)
                logs.Delete(replica.Id.TopicPartition, time.GetUtcNow().ToUnixTimeMilliseconds(), withoutDelay);
        });

    /// <summary>Retains the logs of deleted topics. The broker has stopped hosting them.</summary>
    /// <param name="delta">The change.</param>
    /// <param name="lineage">The topics after the change.</param>
    /// <param name="removed">Replicas of the topics that the change deletes recoverably.</param>
    public void Retain(MetadataDelta delta, TopicLineage lineage, List<RemovedReplica> removed)
    {
        // Recoverable deletions and elections are frequent, and leave every retained log in use.
        var mayBeUnused = !_hasStarted || delta.DeletedTopics.Removed.Any() || delta.PermanentlyDeleted(lineage).Any();
        if (mayBeUnused || _purgeBy is not null)
            _purgeBy = lineage;
        if (!_hasStarted)
        {
            _hasStarted = true;
            RetainAfterStart(delta, lineage);
            return;
        }
        // The logs of a directory share one flush. The directory of a log that is still being created is not known.
        foreach (var group in removed.GroupBy(replica => LogOf(replica.Id)?.LogDirectory))
        {
            foreach (var replicas in group.Chunk(group.Key is null ? 1 : removed.Count))
            {
                tasks.Add(ReplicaTaskKind.Removal, [.. replicas.SelectMany(static replica => replica.Keys)],
                    () => directories.Locate(replicas[0].Id.TopicPartition), () => Retain(replicas));
            }
        }
        if (delta.DeletedTopics.HasChanges)
            TrackNeverCreated(delta);
    }

    /// <summary>Restores the logs of many undeleted partitions at once, which writes the checkpoints only once.</summary>
    public void RestoreAll(MetadataImage image, IEnumerable<LocalReplica> replicas)
    {
        if (logs.Retained.IsEmpty)
            return;
        var groups = replicas.Select(static replica => replica.Partition).GroupBy(id => FindRetained(image, id)?.Directory);
        foreach (var group in groups.Where(static group => group.Key is not null))
        {
            var keys = group.SelectMany(id => ReplicaKey.AllOf(id.TopicPartition, image.Topics.Find(id.TopicId)));
            tasks.Add(ReplicaTaskKind.Creation, [.. keys], () => group.Key!, () => TryRestore(image, group));
        }
    }

    private void TryRestore(MetadataImage image, IEnumerable<TopicIdPartition> partitions)
    {
        try
        {
            Restore(image, partitions);
        }
        catch (IOException)
        {
            // Each partition is retried when it takes its role, which reports the error.
            return;
        }
    }

    /// <summary>Restores the log of a partition if it is retained. A task calls it before hosting, which would create an empty log.</summary>
    public void Restore(MetadataImage image, TopicIdPartition id)
    {
        if (!logs.Retained.IsEmpty)
            Restore(image, [id]);
    }

    /// <summary>Purges the retained logs that no undelete can use any more.</summary>
    public void PurgeUnused()
    {
        if (_purgeBy is not { } lineage)
            return;
        // An unfinished task may still retain or restore a log, so a later call must look again.
        if (tasks.IsIdle)
            _purgeBy = null;
        foreach (var log in logs.Retained.All())
        {
            var key = ReplicaKey.ById(log.TopicId, log.Partition);
            if (tasks.IsPending(key))
                continue;
            var topic = lineage.Find(log.TopicId);
            var isReplica = topic?.Partition(log.Partition)?.Replicas.Contains(brokerId) == true;
            var isSuperseded = isReplica && LogOf(new TopicIdPartition(topic!.Id, new TopicPartition(topic.Name, log.Partition))) is not null;
            if ((!isReplica || isSuperseded) && logs.Retained.MarkPurged(log))
                tasks.Add(ReplicaTaskKind.Removal, [key], () => log.Directory, () => logs.Retained.DeletePurged(log));
        }
    }

    /// <summary>False while logs of the topic are still being retained. A report would describe them as lost.</summary>
    public bool IsSettled(DeletedTopic deleted) => !OwnPartitions(deleted.Topic)
        .Any(number => deleted.Topic.AllIds.Any(id => tasks.IsPending(ReplicaKey.ById(id, number))));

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
        foreach (var group in deleted.GroupBy(static log => log.LogDirectory))
        {
            var keys = group.SelectMany(log => ReplicaKey.AllOf(log.TopicPartition, lineage.Find(log.TopicId)));
            tasks.Add(ReplicaTaskKind.Removal, [.. keys], () => group.Key, () => logs.Retain([.. group], isComplete: false));
        }
        foreach (var log in logs.Logs.Where(static log => log.TopicId == Uuid.Zero && log.LogDirectory.Failure is null))
        {
            var keys = ReplicaKey.AllOf(log.TopicPartition, lineage.Image.Topics.Find(log.TopicPartition.Topic));
            tasks.Add(ReplicaTaskKind.Removal, keys, () => log.LogDirectory, () =>
            {
                if (IsContested(log, lineage))
                    logs.MarkStray(log);
            });
        }
    }

    private void Retain(RemovedReplica[] removed)
    {
        foreach (var replicas in removed.GroupBy(static replica => replica.WasHosted))
            logs.Retain([.. replicas.Select(replica => LogOf(replica.Id)).OfType<UnifiedLog>()], isComplete: replicas.Key);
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
        foreach (var id in partitions)
        {
            if (FindRetained(image, id) is { } log)
                retained.Add((log, id));
        }
        logs.Restore(retained, time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    private RetainedLog? FindRetained(MetadataImage image, TopicIdPartition id) =>
        LogOf(id) is null ? logs.Retained.Find(image.Topics.Find(id.TopicId)!.AllIds, id.Partition) : null;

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
