using Platform.Backup.Format;
using Platform.Client.Metadata;

namespace Platform.Backup.Creating;

/// <summary>Reads one cut of a cluster: everything except its records.</summary>
internal sealed class ClusterSnapshot(AdminClient admin, BackupOptions options, IBackupProgress progress)
{
    private static readonly TimeSpan CommitWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CommitPollInterval = TimeSpan.FromMilliseconds(20);

    private Dictionary<string, int> _listedPartitions = [];

    /// <summary>The parts of the cut that could not be read.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The selected topics, including those that a broker then reported as unknown.</summary>
    public List<(string Name, Uuid Id)> Selected { get; } = [];

    public async Task<List<SourceTopic>> ReadTopicsAsync(CancellationToken cancellation)
    {
        var listed = await admin.ListTopicsAsync(includeInternal: false, cancellation);
        var catalog = await ReadCatalogAsync(listed, cancellation);
        var all = listed.Where(topic => !IsLocal(topic.Name)).ToList();
        _listedPartitions = all.ToDictionary(topic => topic.Name, topic => topic.Partitions.Count);
        if (options.Scope.FindUnmatched(all.Select(topic => topic.Name)) is { } pattern)
            throw new BackupException($"no topic matches '{pattern}'; 'platform topics list' shows the existing topics");
        // Only a warning: a scheduled backup must not start to fail when an excluded topic is deleted.
        if (options.Scope.FindUnusedExclusion(all.Select(topic => topic.Name)) is { } unused)
            progress.Warn($"--exclude '{unused}' matches no topic");
        if (options.RequiresSchemasTopic && !all.Exists(topic => topic.Name == options.SchemasTopic))
            throw new BackupException($"the topic {options.SchemasTopic} of --schemas-topic does not exist; 'platform topics list' shows the existing topics");
        var chosen = all.Where(topic => options.Scope.IncludesTopic(topic.Name, options.SchemasTopic)).ToList();
        if (!options.Scope.HasChosenTopics)
            LeaveOutDeclared(chosen, catalog);
        var configs = await admin.TopicConfigsAsync(chosen.Select(topic => topic.Name), cancellation);
        var topics = new List<SourceTopic>();
        foreach (var topic in chosen)
        {
            KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
            if (!configs.TryGetValue(topic.Name, out var own))
            {
                Selected.Add((topic.Name, topic.Id));
                continue;
            }
            if (own.ValueOf(ClusterQueries.RestoreIdConfig).Length > 0)
            {
                Missing.Add($"topic {topic.Name}, because its restore has not finished (finish it, or use --exclude)");
                continue;
            }
            Selected.Add((topic.Name, topic.Id));
            // A partition has additional replicas during a reassignment.
            var replicationFactor = topic.Partitions.Min(partition => partition.Replicas.Count);
            topics.Add(new SourceTopic(topic.Name, topic.Id, topic.Partitions.Count, replicationFactor, own)
            {
                DeclaredKind = catalog.DeclaredKindOf(topic.Name),
            });
        }
        return topics;
    }

    /// <summary>
    /// Returns the manifest without its topics, and the offsets to copy. Topics that no longer exist are removed from
    /// <paramref name="topics"/>.
    /// </summary>
    public async Task<(Manifest Manifest, Dictionary<TopicPartition, PartitionRange> Ranges)> ReadCutAsync(
        int number, string clusterId, List<SourceTopic> topics, CancellationToken cancellation)
    {
        // In this order, no group is before the records that it has purged, or beyond the end of the backup.
        var starts = await ReadOffsetsAsync(topics, _ => true, OffsetSpec.Earliest, cancellation);
        var manifest = await ReadManifestAsync(number, clusterId, topics, cancellation);
        await AwaitCommitsAsync(cancellation);
        var reader = new CutReader(
            selects => ReadOffsetsAsync(topics, selects, OffsetSpec.Latest, cancellation),
            () => AwaitCommitsAsync(cancellation), Missing);
        var ranges = await reader.ReadAsync(topics, starts, options.SchemasTopic);
        return (manifest, ranges);
    }

    /// <summary>
    /// The topics that were created, or got more partitions, since <see cref="ReadTopicsAsync"/>. The progress in the
    /// cut can cover their records.
    /// </summary>
    public async Task<List<string>> FindAddedAsync(List<SourceTopic> topics, CancellationToken cancellation)
    {
        if (!topics.Exists(topic => topic.HasProgress))
            return [];
        var current = await admin.ListTopicsAsync(includeInternal: false, cancellation);
        var added = current.Where(topic => topic.Partitions.Count > _listedPartitions.GetValueOrDefault(topic.Name))
            .Select(topic => topic.Name).Where(name => !IsLocal(name));
        return [.. added.Where(name => options.Scope.IncludesTopic(name, options.SchemasTopic))];
    }

    private static bool IsLocal(string topic) => ServiceCatalog.Defaults.KindOf(topic)?.Role == TopicRole.Local;

    private async Task<ServiceCatalog> ReadCatalogAsync(
        IReadOnlyList<TopicMetadata> topics, CancellationToken cancellation)
    {
        var reader = new CatalogReader(admin);
        var catalog = await reader.ReadAsync(topics, cancellation);
        if (reader.Failure is { } failure)
        {
            progress.Warn($"cannot read the topic {TopicKinds.Catalog.DefaultName}, so service topics with configured "
                + $"names are copied like any other: {failure}");
        }
        return catalog;
    }

    // Any principal that may write the catalog can declare a topic, so each omission is reported, and --topic overrides it.
    private void LeaveOutDeclared(List<TopicMetadata> chosen, ServiceCatalog catalog)
    {
        foreach (var topic in chosen.ToList())
        {
            var kind = catalog.DeclaredKindOf(topic.Name);
            if (kind is null || (kind.Role != TopicRole.Local && kind != TopicKinds.DashboardHistory))
                continue;
            chosen.Remove(topic);
            progress.Warn($"topic {topic.Name} is left out, because {kind.Owner} has declared it as its {kind.Id} "
                + "topic, which no recovery needs. To back it up, select it with --topic");
        }
    }

    private async Task<Manifest> ReadManifestAsync(
        int number, string clusterId, List<SourceTopic> topics, CancellationToken cancellation)
    {
        var acls = await ReadPartAsync(ClusterPart.Acls, "acls", async () => await admin.AclsAsync(cancellation) ?? []);
        var quotas = await ReadPartAsync(ClusterPart.Quotas, "quotas", () => admin.DescribeClientQuotasAsync(cancellation: cancellation));
        var users = await ReadPartAsync(ClusterPart.Users, "users", () => admin.DescribeScramUsersAsync(cancellation));
        var keys = await ReadPartAsync(
            ClusterPart.Users, "users", () => ApiKeyListing.ReadAsync(admin, owner: null, cancellation));
        var keyOwners = keys.Select(key => key.Owner).Except(ServiceAccount.All.Select(one => one.User)).ToList();
        var configs = options.Scope.Includes(ClusterPart.ClusterConfigs) && !options.Scope.HasChosenTopics
            ? await new ClusterConfigs(admin, progress).ReadAsync(cancellation)
            : null;
        var time = admin.Cluster.Options.TimeProvider.GetUtcNow();
        var groups = await ReadPartAsync(ClusterPart.GroupOffsets, "group-offsets",
            () => new GroupSnapshot(admin, options.Scope, progress, Missing).ReadAsync(topics, cancellation));
        return new Manifest(number, clusterId, time, options.SchemasTopic, Topics: [], groups, acls,
            [.. quotas.Select(quota => new QuotaEntry(quota.Entity, quota.Values))], [.. users.Select(user => user.Name)])
        {
            Selection = options.Selection,
            ClusterConfigs = configs,
            ApiKeyOwners = keyOwners.Count == 0 ? null : keyOwners,
        };
    }

    private async Task<Dictionary<TopicPartition, long>> ReadOffsetsAsync(
        List<SourceTopic> topics, Func<SourceTopic, bool> selects, OffsetSpec spec, CancellationToken cancellation)
    {
        var partitions = topics.Where(selects).SelectMany(topic => topic.Partitions);
        var results = await admin.ListOffsetsAsync(partitions, spec, cancellation);
        foreach (var (partition, result) in results)
        {
            if (result.Error != ErrorCode.UnknownTopicOrPartition && result.Error.IsRetriable())
                throw new PartitionUnavailableException(partition, result.Error.Describe());
            if (result.Error != ErrorCode.UnknownTopicOrPartition)
                KafkaException.ThrowIfError(result.Error, $"offsets of {partition}");
            else
                topics.RemoveAll(topic => topic.Name == partition.Topic);
        }
        return results.ToDictionary(result => result.Key, result => result.Value.Offset);
    }

    // A transaction's group offsets can become visible before its other markers are written. Its records must not be missing from the backup.
    private async Task AwaitCommitsAsync(CancellationToken cancellation)
    {
        // The backup is already incomplete, so another timeout would gain nothing.
        if (Missing.Count > 0)
            return;
        var time = admin.Cluster.Options.TimeProvider;
        var started = time.GetTimestamp();
        var committing = await CommittingAsync(cancellation);
        while (committing.Count > 0)
        {
            if (time.GetElapsedTime(started) > CommitWait)
            {
                Missing.Add($"a part of the transaction of {committing.First()}, whose commit does not complete");
                return;
            }
            await Task.Delay(CommitPollInterval, time, cancellation);
            committing.IntersectWith(await CommittingAsync(cancellation));
        }
    }

    private async Task<HashSet<string>> CommittingAsync(CancellationToken cancellation)
    {
        try
        {
            return await new Coordinators(admin, progress.Warn).ListCommittingAsync(cancellation);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            Missing.Add($"the last transactions of an unavailable coordinator ({error.Message.TrimEnd('.')})");
            return [];
        }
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
}
