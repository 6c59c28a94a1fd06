using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Restoring;

/// <summary>One run of <c>platform backup restore</c>. It writes only after all checks have passed, and each write can be repeated.</summary>
internal sealed class RestoreRun(AdminClient admin, IBackupStore store, RestoreOptions options, IBackupProgress progress)
{
    private const int ConcurrentScans = 4;
    private const int ConcurrentGroups = 8;
    private const int AclsPerRequest = 1_000;

    private readonly BackupScope _scope = options.Scope;
    private long? _untilMs = options.UntilMs;

    public async Task<RestoreResult> RunAsync(CancellationToken cancellation)
    {
        var manifest = await new BackupSelector(new BackupCatalog(store), options, progress).SelectAsync(cancellation);
        var checks = new TargetChecks(admin, progress);
        var services = new ServiceRestore(admin, manifest, progress);
        var all = await PlanAsync(manifest, checks, services, cancellation);
        var existing = await checks.RestoreIdsAsync(all, cancellation);
        var unused = await checks.FindUnusedAsync(all, existing, cancellation);
        TargetChecks.CheckNames(all.Except(unused), existing);
        var merged = all.Find(plan => plan.IsSchemas && existing.GetValueOrDefault(plan.Name) == "");
        var plans = all.FindAll(plan => plan != merged);
        var missing = plans.FindAll(plan => !existing.ContainsKey(plan.Name));
        var defaults = await MissingClusterConfigsAsync(manifest, all, cancellation);
        var retentions = await checks.CheckCreationAsync(missing, defaults, cancellation);
        var acls = _scope.Includes(ClusterPart.Acls) ? RestoredMetadata.Acls(manifest, plans, _scope.HasChosenTopics) : [];
        await checks.CheckAuthorizerAsync(acls, cancellation);
        var keptGroups = await checks.CheckGroupsAsync(Groups(manifest, plans), plans, existing, cancellation);
        var quotas = await MissingQuotasAsync(manifest, cancellation);
        var users = await MissingUsersAsync(manifest, cancellation);
        await WarnOfMissingKeysAsync(manifest, cancellation);

        var committed = await VerifyAsync(all, cancellation);
        CheckCompaction(manifest, missing);
        var groups = Groups(manifest, plans).ExceptBy(keptGroups, group => group.Id).ToList();
        var schemas = merged is null ? null : new SchemaMerge(admin, merged, _scope, progress);
        if (schemas is not null)
            await schemas.PrepareAsync(store, committed, cancellation);
        Warn(manifest, missing, retentions);
        WarnOfRepeatedTransactions(groups, plans);
        await new SourceConnectorCheck(store, manifest, progress).RunAsync(all, cancellation);

        var restored = plans.Select(ResultOf);
        var result = new RestoreResult(manifest.Number, [.. restored], groups.Count, all.Exists(plan => plan.IsSchemas), acls.Count, quotas.Count, users);
        if (options.IsDryRun)
            return result;
        try
        {
            if (schemas is not null)
                await schemas.ApplyAsync(cancellation);
            var topics = new TopicRestore(admin, store, plans, progress);
            foreach (var plan in unused)
                await topics.ClaimAsync(plan, cancellation);
            await services.RestrictCopiesAsync(plans, cancellation);
            await topics.CreateAsync(missing, cancellation);
            await LoadAsync(topics, plans, committed, groups, cancellation);
            await new ClusterConfigs(admin, progress).WriteAsync(defaults, cancellation);
            // After the records, because a quota or an ACL can also restrict this client.
            await WriteAccessAsync(quotas, acls, cancellation);
            await services.HandOverAsync(plans, cancellation);
            await topics.FinishAsync(cancellation);
        }
        catch (Exception error) when (error is KafkaException or IOException)
        {
            throw new BackupException($"{error.Message.TrimEnd('.')}. The restore is unfinished; repeat the command to continue", error);
        }
        return result with { Services = await services.FinishAsync(cancellation) };
    }

    private static RestoredTopic ResultOf(TopicPlan plan) => new(
        plan.Name, plan.Source.Name, plan.Scans.Count, plan.ReplicationFactor,
        plan.Source.Files().Sum(file => file.Bytes));

    // A running server must find the whole state of a query or a connector when it reads its definition.
    private async Task LoadAsync(TopicRestore topics, List<TopicPlan> plans, CommittedRecords committed,
        List<GroupEntry> groups, CancellationToken cancellation)
    {
        var definitions = plans.FindAll(plan => plan.Kind is { StartsWork: true });
        await topics.LoadAsync([.. plans.Except(definitions)], committed, cancellation);
        await WriteGroupsAsync(groups, cancellation);
        await topics.LoadAsync(definitions, committed, cancellation);
    }

    private async Task<List<TopicPlan>> PlanAsync(
        Manifest manifest, TargetChecks checks, ServiceRestore services, CancellationToken cancellation)
    {
        var brokers = await checks.CheckBrokersAsync(cancellation);
        var plans = TopicPlan.For(manifest, options, brokers);
        var restoreIds = await checks.RestoreIdsAsync(plans, cancellation);
        if (options.UntilAge is not null && plans.Max(plan => plan.UntilMsOf(restoreIds.GetValueOrDefault(plan.Name, ""))) is { } untilMs)
        {
            var until = DateTimeOffset.FromUnixTimeMilliseconds(untilMs);
            progress.Warn($"continuing the interrupted restore, in which --until {options.UntilAge} meant {until:u}");
            _untilMs = untilMs;
            plans = TopicPlan.For(manifest, options with { UntilMs = untilMs }, brokers);
        }
        // If the operator has asked for a service's topic by name, it is an error like any existing topic.
        var inUse = plans.FindAll(plan => restoreIds.GetValueOrDefault(plan.Name) == ""
            && !_scope.Topics.Contains(plan.Source.Name));
        var unused = await checks.FindUnusedAsync(inUse, restoreIds, cancellation);
        return services.Divert(plans, [.. inUse.Except(unused)]);
    }

    private List<GroupEntry> Groups(Manifest manifest, List<TopicPlan> plans) =>
        _scope.Includes(ClusterPart.GroupOffsets)
            ? RestoredMetadata.Groups(manifest, plans, _scope.HasChosenTopics)
            : [];

    private async Task<Dictionary<string, string>> MissingClusterConfigsAsync(
        Manifest manifest, List<TopicPlan> plans, CancellationToken cancellation)
    {
        if (_scope.HasChosenTopics || !_scope.Includes(ClusterPart.ClusterConfigs))
            return [];
        var topics = plans.Select(plan => plan.Name);
        return await new ClusterConfigs(admin, progress).PlanAsync(manifest.ClusterConfigs, topics, cancellation);
    }

    private async Task<List<QuotaEntry>> MissingQuotasAsync(Manifest manifest, CancellationToken cancellation)
    {
        if (_scope.HasChosenTopics || !_scope.Includes(ClusterPart.Quotas) || manifest.Quotas.Count == 0)
            return [];
        return RestoredMetadata.Quotas(manifest, await admin.DescribeClientQuotasAsync(cancellation: cancellation));
    }

    private async Task<List<string>> MissingUsersAsync(Manifest manifest, CancellationToken cancellation)
    {
        if (_scope.HasChosenTopics || !_scope.Includes(ClusterPart.Users) || manifest.Users.Count == 0)
            return [];
        return [.. manifest.Users.Except((await admin.DescribeScramUsersAsync(cancellation)).Select(user => user.Name))];
    }

    private async Task WarnOfMissingKeysAsync(Manifest manifest, CancellationToken cancellation)
    {
        if (_scope.HasChosenTopics || !_scope.Includes(ClusterPart.Users) || manifest.ApiKeyOwners is null)
            return;
        var existing = await ApiKeyListing.ReadAsync(admin, owner: null, cancellation);
        if (manifest.ApiKeyOwners.Except(existing.Select(key => key.Owner)).ToList() is [_, ..] owners)
        {
            progress.Warn("a backup contains no API keys. Run 'platform api-keys create NAME' for: "
                + string.Join(", ", owners));
        }
    }

    private async Task<CommittedRecords> VerifyAsync(List<TopicPlan> plans, CancellationToken cancellation)
    {
        var scans = plans.SelectMany(plan => plan.Scans).ToList();
        progress.Begin("verifying", plans.SelectMany(plan => plan.Source.Files()).Sum(file => file.Bytes));
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentScans, CancellationToken = cancellation };
        await Parallel.ForEachAsync(scans, concurrency, async (scan, token) =>
        {
            foreach (var file in scan.Entry.Files)
                await RecordFileReader.ReadAsync(store, file, batches => Scan(scan, batches), token);
        });
        return new CommittedRecords(scans);
    }

    private ValueTask Scan(PartitionScan scan, ReadOnlyMemory<byte> batches)
    {
        foreach (var batch in RecordBatches.In(batches))
            scan.Add(batch);
        progress.Advance(batches.Length, batches.Length);
        return ValueTask.CompletedTask;
    }

    // The backup does not show when a record was compacted, so only the user can choose.
    private void CheckCompaction(Manifest manifest, List<TopicPlan> plans)
    {
        var affected = plans.FindAll(plan => plan.Source.IsCompacted() && plan.Scans.Any(scan => scan.MayLackKeys));
        if (affected.Count == 0)
            return;
        var problem = $"backup {manifest.Number} can lack keys that were updated after the time of --until, because "
            + $"compaction has removed older records of {TargetChecks.Join(affected.ConvertAll(plan => plan.Name))}. "
            + "A backup from before that time has all keys, with older values";
        if (options.Number is null && _scope.HasChosenTopics)
            throw new BackupException($"{problem}. Choose one with --backup");
        progress.Warn(problem);
    }

    // The log does not show which group's offsets a transaction has committed.
    private void WarnOfRepeatedTransactions(List<GroupEntry> groups, List<TopicPlan> plans)
    {
        if (!plans.Exists(plan => plan.Scans.Any(scan => scan.HasTransactions)))
            return;
        var topics = plans.Select(plan => plan.Name).ToHashSet();
        var running = groups.FindAll(group => group is { HadMembers: true, IsShareGroup: false }
            && !topics.Contains(TopicKinds.TaskPositions.NameFor(group.Id)));
        if (running.Count == 0)
            return;
        progress.Warn("these groups were consuming during the backup, and can read some records again: "
            + $"{TargetChecks.Join(running.ConvertAll(group => group.Id))}. If one belongs to an exactly-once "
            + "application, check its last results for duplicates, and stop it for future backups");
    }

    private void Warn(Manifest manifest, List<TopicPlan> plans, Dictionary<string, long> retentions)
    {
        if (_scope.FindUnusedExclusion(manifest.Topics.Select(topic => topic.Name)) is { } pattern)
            progress.Warn($"--exclude '{pattern}' matches no topic in the backup");
        if (_untilMs > manifest.Time.ToUnixTimeMilliseconds())
            progress.Warn($"backup {manifest.Number} was taken at {manifest.Time:u}, before the time of --until");
        var emptied = plans.FindAll(plan => plan.Source.Files().Any() && plan.Scans.All(scan => scan.EndOffset <= scan.Entry.StartOffset));
        if (options.UntilMs is not null && emptied.Count > 0)
            progress.Warn($"these topics have no records up to the time of --until: {TargetChecks.Join(emptied.ConvertAll(plan => plan.Name))}");
        var unproven = plans.FindAll(plan => plan.Scans.Any(scan => scan.HasUnprovenCommit));
        if (unproven.Count > 0)
        {
            progress.Warn("a producer without transaction version 2 was committing at the end of the backup, so its "
                + "last transaction can be restored in only some partitions. Check the last records of these topics: "
                + TargetChecks.Join(unproven.ConvertAll(plan => plan.Name)));
        }
        var reduced = plans.Count(plan => plan.ReplicationFactor < plan.Source.ReplicationFactor);
        if (reduced > 0 && options.ReplicationFactor is null)
            progress.Warn($"the cluster has fewer brokers than the replication factor in the backup. Topics that get fewer replicas: {reduced}");
        var nowMs = admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var plan in plans)
        {
            if (retentions.TryGetValue(plan.Name, out var retentionMs) && plan.Scans.Any(scan => nowMs - scan.OldestTimestamp > retentionMs))
                progress.Warn($"topic {plan.Name} has records older than its retention.ms of {retentionMs}, which the brokers delete after the restore. "
                    + "To keep them, restore with --config retention.ms=-1");
        }
    }

    private Task WriteGroupsAsync(List<GroupEntry> groups, CancellationToken cancellation)
    {
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentGroups, CancellationToken = cancellation };
        return Parallel.ForEachAsync(groups, concurrency, async (group, token) =>
        {
            await new GroupConfigs(admin, progress).RestoreAsync(group.Id, group.Configs, token);
            if (group.Offsets.Count == 0)
                return;
            // Leader epochs start again in this cluster. A consumer would take an old one as a sign of truncation.
            var offsets = group.Offsets.ToDictionary(
                offset => new TopicPartition(offset.Topic, offset.Partition), offset => new OffsetAndMetadata(offset.Offset, -1, offset.Metadata));
            var results = await (group.IsShareGroup
                ? admin.AlterShareGroupOffsetsAsync(group.Id, offsets, token)
                : admin.AlterGroupOffsetsAsync(group.Id, offsets, token));
            foreach (var result in results)
                KafkaException.ThrowIfError(result.Error, $"offset of group {group.Id} for {result.Item}", result.ErrorMessage);
        });
    }

    private async Task WriteAccessAsync(List<QuotaEntry> quotas, List<AclBinding> acls, CancellationToken cancellation)
    {
        foreach (var quota in quotas)
            await admin.AlterClientQuotasAsync(quota.Entity, quota.Values.ToDictionary(value => value.Key, value => (double?)value.Value), cancellation);
        // Denials first, so that an interruption never leaves more access than the backup had.
        foreach (var chunk in acls.OrderBy(acl => acl.Permission == AclPermission.Allow).Chunk(AclsPerRequest))
            await admin.CreateAclsAsync(chunk, cancellation);
    }
}
