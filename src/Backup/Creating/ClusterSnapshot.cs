using System.Collections.Concurrent;
using Platform.Backup.Format;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup.Creating;

/// <summary>Reads everything of a cluster except its records.</summary>
internal sealed class ClusterSnapshot(AdminClient admin, BackupOptions options, IBackupProgress progress)
{
    private const int ConcurrentGroups = 8;

    // These describe the remote segments, the live consumers, and the producer and topic ids of one cluster, so they would be wrong in another one.
    private static readonly string[] ClusterBoundTopics =
        ["__remote_log_metadata", "_rest_consumer_instances", "_rest_idempotency_keys", OffsetHistoryTopic.Name];
    private static readonly TimeSpan CommitWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CommitPollInterval = TimeSpan.FromMilliseconds(20);

    public async Task<List<SourceTopic>> ReadTopicsAsync(CancellationToken cancellation)
    {
        var all = (await admin.ListTopicsAsync(includeInternal: false, cancellation)).Where(topic => !ClusterBoundTopics.Contains(topic.Name)).ToList();
        if (options.Scope.FindUnmatched(all.Select(topic => topic.Name)) is { } pattern)
            throw new BackupException($"no topic matches '{pattern}'; 'platform topics list' shows the existing topics");
        // Only a warning: a scheduled backup must not start to fail when an excluded topic is deleted.
        if (options.Scope.FindUnusedExclusion(all.Select(topic => topic.Name)) is { } unused)
            progress.Warn($"--exclude '{unused}' matches no topic");
        if (options.RequiresSchemasTopic && !all.Exists(topic => topic.Name == options.SchemasTopic))
            throw new BackupException($"the topic {options.SchemasTopic} of --schemas-topic does not exist; 'platform topics list' shows the existing topics");
        var chosen = all.Where(topic => options.Scope.IncludesTopic(topic.Name, options.SchemasTopic)).ToList();
        var configs = await admin.TopicConfigsAsync(chosen.Select(topic => topic.Name), cancellation);
        var topics = new List<SourceTopic>();
        foreach (var topic in chosen)
        {
            KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
            if (!configs.TryGetValue(topic.Name, out var own))
            {
                WarnOfDeletion(topic.Name);
                continue;
            }
            if (own.ValueOf(ClusterQueries.RestoreIdConfig).Length > 0)
            {
                progress.Warn($"topic {topic.Name} is left out, because its restore has not finished");
                continue;
            }
            // A partition has additional replicas during a reassignment.
            var replicationFactor = topic.Partitions.Min(partition => partition.Replicas.Count);
            topics.Add(new SourceTopic(topic.Name, topic.Id, topic.Partitions.Count, replicationFactor, own));
        }
        return topics;
    }

    /// <summary>Returns the manifest without its topics. Call it before <see cref="ReadRangesAsync"/>, so that no group is ahead of the records.</summary>
    public async Task<Manifest> ReadManifestAsync(int number, string clusterId, List<SourceTopic> topics, CancellationToken cancellation)
    {
        var acls = await ReadPartAsync(ClusterPart.Acls, "acls", async () => await admin.AclsAsync(cancellation) ?? []);
        var quotas = await ReadPartAsync(ClusterPart.Quotas, "quotas", () => admin.DescribeClientQuotasAsync(cancellation: cancellation));
        var users = await ReadPartAsync(ClusterPart.Users, "users", () => admin.DescribeScramUsersAsync(cancellation));
        var time = admin.Cluster.Options.TimeProvider.GetUtcNow();
        var groups = await ReadPartAsync(ClusterPart.GroupOffsets, "group-offsets", () => ReadGroupsAsync(topics, cancellation));
        return new Manifest(number, clusterId, time, options.SchemasTopic, Topics: [], groups, acls,
            [.. quotas.Select(quota => new QuotaEntry(quota.Entity, quota.Values))], [.. users.Select(user => user.Name)])
        {
            Selection = options.Selection,
        };
    }

    /// <summary>The end offsets are read twice: a transaction that is committed in any partition at the first reading has written all its
    /// records before the second one starts. Topics that no longer exist are removed from <paramref name="topics"/>.</summary>
    public async Task<Dictionary<TopicPartition, PartitionRange>> ReadRangesAsync(List<SourceTopic> topics, CancellationToken cancellation)
    {
        await AwaitCommitsAsync(cancellation);
        var starts = await ReadOffsetsAsync(topics, OffsetSpec.Earliest, cancellation);
        var commits = await ReadOffsetsAsync(topics, OffsetSpec.Latest, cancellation);
        var ends = await ReadOffsetsAsync(topics, OffsetSpec.Latest, cancellation);
        return topics.SelectMany(topic => topic.Partitions)
            .ToDictionary(partition => partition, partition => new PartitionRange(starts[partition], commits[partition], ends[partition]));
    }

    private async Task<Dictionary<TopicPartition, long>> ReadOffsetsAsync(List<SourceTopic> topics, OffsetSpec spec, CancellationToken cancellation)
    {
        var results = await admin.ListOffsetsAsync(topics.SelectMany(topic => topic.Partitions), spec, cancellation);
        foreach (var (partition, result) in results)
        {
            if (result.Error != ErrorCode.UnknownTopicOrPartition && result.Error.IsRetriable())
                throw new PartitionUnavailableException(partition, result.Error.Describe());
            if (result.Error != ErrorCode.UnknownTopicOrPartition)
                KafkaException.ThrowIfError(result.Error, $"offsets of {partition}");
            else if (topics.RemoveAll(topic => topic.Name == partition.Topic) > 0)
                WarnOfDeletion(partition.Topic);
        }
        return results.ToDictionary(result => result.Key, result => result.Value.Offset);
    }

    private void WarnOfDeletion(string topic) => progress.Warn($"topic {topic} is left out, because it was deleted while the backup started");

    // A transaction's group offsets can become visible before its other markers are written. Its records must not be missing from the backup.
    private async Task AwaitCommitsAsync(CancellationToken cancellation)
    {
        var time = admin.Cluster.Options.TimeProvider;
        var started = time.GetTimestamp();
        var committing = await CommittingAsync(cancellation);
        while (committing.Count > 0)
        {
            if (time.GetElapsedTime(started) > CommitWait)
            {
                progress.Warn($"transactional id {committing.First()} has not completed its commit; the backup can contain only a part of its transaction");
                return;
            }
            await Task.Delay(CommitPollInterval, time, cancellation);
            committing.IntersectWith(await CommittingAsync(cancellation));
        }
    }

    private async Task<HashSet<string>> CommittingAsync(CancellationToken cancellation)
    {
        var connection = await admin.Cluster.ConnectAsync(Destination.Any, cancellation: cancellation);
        if (!connection.Versions.Supports(ApiKey.ListTransactions))
            return [];
        var listed = await admin.ListTransactionsAsync(new TransactionFilter(States: ["PrepareCommit"]), cancellation);
        return [.. listed.Select(transaction => transaction.TransactionalId)];
    }

    private async Task<IReadOnlyList<T>> ReadPartAsync<T>(ClusterPart part, string name, Func<Task<IReadOnlyList<T>>> read)
    {
        try
        {
            return options.Scope.Includes(part) ? await read() : [];
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            throw new BackupException($"{error.Message}. Grant the permission, or leave this part out with --without {name}", error);
        }
    }

    private async Task<IReadOnlyList<GroupEntry>> ReadGroupsAsync(List<SourceTopic> topics, CancellationToken cancellation)
    {
        var partitions = topics.SelectMany(topic => topic.Partitions).ToHashSet();
        var groups = new ConcurrentBag<GroupEntry>();
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentGroups, CancellationToken = cancellation };
        await Parallel.ForEachAsync(await admin.ListGroupsAsync(cancellation), concurrency, async (group, token) =>
        {
            var isShareGroup = group.ProtocolType == GroupDescription.Share;
            var offsets = (await ReadGroupOffsetsAsync(group.GroupId, isShareGroup, token))
                .Where(offset => offset.Offset >= 0 && partitions.Contains(new TopicPartition(offset.Topic, offset.Partition))).ToList();
            if (offsets.Count == 0)
                return;
            var configs = isShareGroup
                ? await new ShareGroupConfigs(admin, progress).ReadAsync(group.GroupId, token)
                : null;
            groups.Add(new GroupEntry(group.GroupId, isShareGroup, offsets, configs));
        });
        return [.. groups.OrderBy(group => group.Id, StringComparer.Ordinal)];
    }

    private async Task<IEnumerable<OffsetEntry>> ReadGroupOffsetsAsync(string groupId, bool isShareGroup, CancellationToken cancellation)
    {
        try
        {
            if (isShareGroup)
                return await ReadShareOffsetsAsync(groupId, cancellation);
            var offsets = await admin.ListGroupOffsetsAsync(groupId, requireStable: false, cancellation);
            return offsets.Select(offset => new OffsetEntry(offset.Key.Topic, offset.Key.Partition, offset.Value.Offset, offset.Value.Metadata));
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            return [];
        }
    }

    // The admin client derives a position from the lag. Only the start offset guarantees that no unacknowledged record is skipped.
    private Task<IEnumerable<OffsetEntry>> ReadShareOffsetsAsync(string groupId, CancellationToken cancellation)
    {
        var coordinator = Destination.GroupCoordinator(groupId);
        var request = new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = groupId, Topics = null }] };
        return admin.Cluster.RetryAsync(async token =>
        {
            var group = (await admin.Cluster.SendAsync(request, coordinator, default, token)).Groups[0];
            KafkaException.ThrowIfError(group.ErrorCode, $"share group {groupId}");
            foreach (var partition in group.Topics.SelectMany(topic => topic.Partitions))
                KafkaException.ThrowIfError(partition.ErrorCode, $"share group {groupId}");
            return group.Topics.SelectMany(topic =>
                topic.Partitions.Select(partition => new OffsetEntry(topic.TopicName, partition.PartitionIndex, partition.StartOffset, null)));
        }, cancellation, _ => admin.Cluster.ForgetCoordinator(coordinator));
    }
}
