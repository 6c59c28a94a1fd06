using Platform.Backup.Stores;

namespace Platform.Backup.Restoring;

/// <summary>Creates the topics of a restore, loads their records, and opens them to producers.</summary>
internal sealed class TopicRestore(AdminClient admin, IBackupStore store, List<TopicPlan> plans, IBackupProgress progress)
{
    private const int ConcurrentPartitions = 8;

    public async Task CreateAsync(IEnumerable<TopicPlan> missing, CancellationToken cancellation)
    {
        foreach (var chunk in missing.Chunk(ClusterQueries.TopicsPerRequest))
            await admin.CreateTopicsAsync(chunk.Select(plan => plan.ToNewTopic()), cancellation: cancellation).ThrowIfAnyFailed();
    }

    /// <summary>Marks an existing, unused topic as part of this restore.</summary>
    public async Task ClaimAsync(TopicPlan plan, CancellationToken cancellation)
    {
        await AlterAsync([plan], AlterConfig.Set(ClusterQueries.RestoreIdConfig, plan.RestoreId), cancellation);
        if (await new TargetChecks(admin, progress).IsUnusedAsync(plan, cancellation))
            return;
        await AlterAsync([plan], AlterConfig.Delete(ClusterQueries.RestoreIdConfig), cancellation);
        throw new BackupException($"topic {plan.Name} has just received a record. Use --exclude, or an empty cluster");
    }

    public async Task LoadAsync(List<TopicPlan> part, CommittedRecords committed, CancellationToken cancellation)
    {
        if (part.Count == 0)
            return;
        var scans = new Dictionary<TopicPartition, PartitionScan>();
        foreach (var plan in part)
        {
            foreach (var (index, scan) in plan.Scans.Index())
                scans[new TopicPartition(plan.Name, index)] = scan;
        }
        // Until every broker knows the new topics, these requests fail with retriable errors.
        var topicIds = await admin.Cluster.RetryAsync(TopicIdsAsync, cancellation);
        var positions = await admin.Cluster.RetryAsync(token => admin.OffsetsAsync(scans.Keys, OffsetSpec.Latest, token), cancellation);
        progress.Begin("restoring", scans.Sum(scan => PartitionLoad.FilesFrom(scan.Value, positions[scan.Key]).Sum(file => file.Bytes)));
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentPartitions, CancellationToken = cancellation };
        await Parallel.ForEachAsync(scans, concurrency, async (scan, token) =>
        {
            using var load = new PartitionLoad(new PartitionLeader(admin, scan.Key, topicIds[scan.Key.Topic]), scan.Value, committed, progress);
            await load.RunAsync(store, positions[scan.Key], token);
        });
        var starts = scans.Where(scan => scan.Value.Entry.StartOffset > 0).ToDictionary(scan => scan.Key, scan => scan.Value.Entry.StartOffset);
        foreach (var (partition, result) in await admin.DeleteRecordsAsync(starts, cancellation))
            KafkaException.ThrowIfError(result.Error, $"log start offset of {partition}");
    }

    /// <summary>One request for all topics, so that an interruption does not leave some finished and others not.</summary>
    public Task FinishAsync(CancellationToken cancellation) =>
        AlterAsync(plans, AlterConfig.Delete(ClusterQueries.RestoreIdConfig), cancellation);

    private async Task AlterAsync(List<TopicPlan> topics, AlterConfig config, CancellationToken cancellation)
    {
        IReadOnlyList<AlterConfig> change = [config];
        var changes = topics.ToDictionary(plan => ConfigResource.Topic(plan.Name), _ => change);
        await admin.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
    }

    private async Task<Dictionary<string, Uuid>> TopicIdsAsync(CancellationToken cancellation)
    {
        var topics = await admin.DescribeTopicsAsync(plans.Select(plan => plan.Name), cancellation);
        foreach (var topic in topics)
            KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
        return topics.ToDictionary(topic => topic.Name, topic => topic.Id);
    }
}
