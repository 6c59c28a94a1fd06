using Platform.Backup.Format;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup.Restoring;

/// <summary>Finds the reasons why a restore into a cluster would fail, before anything is written.</summary>
internal sealed class TargetChecks(AdminClient admin, IBackupProgress progress)
{
    private const int NamesInMessage = 10;

    public static void RequireRestoreSupport(BrokerConnection connection)
    {
        if (!connection.Versions.SupportsRestore)
            throw new BackupException($"the broker at {connection.Endpoint} cannot restore records at their original offsets, because it runs "
                + "Apache Kafka or an older release of Platform. Restore into a cluster in which every node runs this release");
    }

    /// <summary>Returns the number of live brokers.</summary>
    public async Task<int> CheckBrokersAsync(CancellationToken cancellation)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers;
        foreach (var broker in brokers)
            RequireRestoreSupport(await admin.Cluster.ConnectAsync(Destination.Node(broker.Id), cancellation: cancellation));
        return brokers.Count;
    }

    /// <summary>Returns the restore id of each existing topic, which is empty unless a restore has left the topic unfinished.</summary>
    public async Task<Dictionary<string, string>> RestoreIdsAsync(List<TopicPlan> plans, CancellationToken cancellation)
    {
        var names = (await admin.ListTopicsAsync(includeInternal: true, cancellation)).Select(topic => topic.Name);
        var configs = await admin.TopicConfigsAsync(names.Intersect(plans.Select(plan => plan.Name)), cancellation);
        return configs.ToDictionary(topic => topic.Key, topic => topic.Value.ValueOf(ClusterQueries.RestoreIdConfig));
    }

    /// <summary>Finds the topics that a running Connect worker or SQL server has created, but never used.</summary>
    public async Task<List<TopicPlan>> FindUnusedAsync(
        List<TopicPlan> plans, Dictionary<string, string> restoreIds, CancellationToken cancellation)
    {
        var unused = new List<TopicPlan>();
        foreach (var plan in plans.Where(plan => plan.Kind is { MayBeFilled: true }))
        {
            if (restoreIds.GetValueOrDefault(plan.Name) == "" && await IsUnusedAsync(plan, cancellation))
                unused.Add(plan);
        }
        return unused;
    }

    public async Task<bool> IsUnusedAsync(TopicPlan plan, CancellationToken cancellation)
    {
        var topic = await admin.DescribeTopicAsync(plan.Name, cancellation);
        var partitions = topic.Partitions.Select(partition => new TopicPartition(plan.Name, partition.Index)).ToList();
        var ends = await admin.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        return partitions.Count == plan.Scans.Count && ends.Values.All(end => end == 0);
    }

    public static void CheckNames(IEnumerable<TopicPlan> plans, Dictionary<string, string> existing)
    {
        var taken = new List<string>();
        foreach (var plan in plans)
        {
            if (!existing.TryGetValue(plan.Name, out var restoreId) || restoreId == plan.RestoreId)
                continue;
            if (restoreId.Length > 0)
                throw new BackupException($"topic {plan.Name} belongs to another unfinished restore ({restoreId}). "
                    + "Repeat that restore with the same --backup, --until and --rename, or delete the topic");
            if (plan.Standby is not null)
                throw new BackupException($"topic {plan.Name} is left from an earlier restore. Delete it once its "
                    + "service has imported it, and repeat the command");
            if (!plan.IsSchemas)
                taken.Add(plan.Name);
        }
        if (taken.Count > 0)
            throw new BackupException($"a restore never overwrites a topic, and these already exist: {Join(taken)}. "
                + "Use --rename OLD=NEW, --topic or --exclude");
    }

    /// <summary>Lets the controller validate the new topics.</summary>
    /// <returns>The retention in ms of each topic that will delete records by age. It can come from this cluster's defaults.</returns>
    public async Task<Dictionary<string, long>> CheckCreationAsync(
        IEnumerable<TopicPlan> plans, Dictionary<string, string> newDefaults, CancellationToken cancellation)
    {
        var cluster = admin.Cluster;
        var retentions = new Dictionary<string, long>();
        foreach (var chunk in plans.Chunk(ClusterQueries.TopicsPerRequest))
        {
            // The admin client does not return the effective configs.
            var request = new CreateTopicsRequest { ValidateOnly = true, TimeoutMs = cluster.Options.RequestTimeoutMs, Topics = [.. chunk.Select(Creatable)] };
            var response = await cluster.RetryAsync(token => cluster.SendAsync(request, Destination.Controller, default, token).AsTask(), cancellation);
            foreach (var topic in response.Topics)
            {
                if (topic.ErrorCode != ErrorCode.None)
                    throw new BackupException($"cannot create topic {topic.Name}: "
                        + WithHint((topic.ErrorMessage ?? topic.ErrorCode.Describe()).TrimEnd('.'), topic.ErrorCode));
                var configs = (topic.Configs ?? []).ToDictionary(config => config.Name, config => config.Value);
                var plan = chunk.Single(one => one.Name == topic.Name);
                foreach (var kept in plan.KeepInherited(configs))
                    progress.Warn($"{kept} was a default of the old cluster, and is set on each topic that had it");
                if (!plan.Configs.ContainsKey("retention.ms")
                    && newDefaults.TryGetValue("log.retention.ms", out var ms))
                    configs["retention.ms"] = ms;
                var deletes = configs.GetValueOrDefault("cleanup.policy")?.Contains("delete", StringComparison.Ordinal) == true;
                if (deletes && long.TryParse(configs.GetValueOrDefault("retention.ms"), CultureInfo.InvariantCulture, out var retentionMs) && retentionMs >= 0)
                    retentions[topic.Name] = retentionMs;
            }
        }
        return retentions;
    }

    /// <summary>
    /// Whether an interrupted run has written definitions. It has then set the group offsets, and the connectors and
    /// queries that it started may have advanced them.
    /// </summary>
    private async Task<bool> HasStartedWorkAsync(
        List<TopicPlan> plans, Dictionary<string, string> restoreIds, CancellationToken cancellation)
    {
        if (!plans.TrueForAll(plan => restoreIds.GetValueOrDefault(plan.Name) == plan.RestoreId))
            return false;
        foreach (var plan in plans.Where(plan => plan.Kind is { StartsWork: true }))
        {
            if (!await IsUnusedAsync(plan, cancellation))
                return true;
        }
        return false;
    }

    /// <summary>
    /// Returns the groups to leave alone: those that an interrupted run has set, or the active ones whose topics all
    /// get other names.
    /// </summary>
    public async Task<List<string>> CheckGroupsAsync(List<GroupEntry> groups, List<TopicPlan> plans,
        Dictionary<string, string> restoreIds, CancellationToken cancellation)
    {
        if (groups.Count == 0)
            return [];
        var listed = await admin.ListGroupsAsync(cancellation);
        if (await HasStartedWorkAsync(plans, restoreIds, cancellation))
            return [.. listed.Select(group => group.GroupId)];
        var active = listed.Where(group => group.State is not ("Empty" or "Dead"));
        var copies = plans.Where(plan => plan.Name != plan.Source.Name).Select(plan => plan.Name).ToHashSet();
        var byOnlyCopies = groups.Where(group => group.Offsets.Count > 0)
            .IntersectBy(active.Select(group => group.GroupId), group => group.Id)
            .ToLookup(group => group.Offsets.All(offset => copies.Contains(offset.Topic)), group => group.Id);
        List<string> affected = [.. byOnlyCopies[false]];
        if (affected.Count > 0)
            throw new BackupException($"the offsets of a group cannot be set while it has members: {Join(affected)}. "
                + "Stop them, or use --without group-offsets");
        List<string> skipped = [.. byOnlyCopies[true]];
        if (skipped.Count > 0)
            progress.Warn($"these groups have members, so they get no offsets for renamed topics: {Join(skipped)}");
        return skipped;
    }

    public async Task CheckAuthorizerAsync(List<AclBinding> acls, CancellationToken cancellation)
    {
        if (acls.Count > 0 && await admin.AclsAsync(cancellation) is null)
            throw new BackupException("the backup has ACLs, but the cluster has no authorizer. Set authorizer.class.name, or use --without acls");
    }

    private static CreateTopicsRequest.CreatableTopic Creatable(TopicPlan plan) => new()
    {
        Name = plan.Name,
        NumPartitions = plan.Scans.Count,
        ReplicationFactor = (short)plan.ReplicationFactor,
        Configs = [.. plan.Configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value })],
    };

    private static string WithHint(string reason, ErrorCode error)
    {
        var sentence = reason.EndsWith('?') ? reason : $"{reason}.";
        return error switch
        {
            ErrorCode.InvalidConfig => $"{sentence} Replace the config with --config NAME=VALUE, or remove it with --config NAME=",
            ErrorCode.InvalidReplicationFactor => $"{sentence} Use a lower --replication-factor",
            _ => reason,
        };
    }

    public static string Join(List<string> names) =>
        string.Join(", ", names.Take(NamesInMessage)) + (names.Count > NamesInMessage ? $" and {names.Count - NamesInMessage} more" : "");
}
