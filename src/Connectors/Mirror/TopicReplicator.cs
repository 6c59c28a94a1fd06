using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;

namespace Platform.Connectors.Mirror;

/// <summary>Gives the target cluster the topics, partitions, topic configs and ACLs of the source. It never deletes a topic or an ACL.</summary>
internal sealed class TopicReplicator(PluginContext context, AdminClient source, AdminClient target)
{
    private readonly ReplicationPolicy _policy = new(context.Config);

    /// <summary>Returns the source partitions to replicate.</summary>
    public async Task<List<TopicPartition>> ReplicateAsync(bool updatesConfigs, CancellationToken cancellation)
    {
        var topics = await ListSourceTopicsAsync(cancellation);
        if (topics.Count == 0)
            return [];
        var configs = await ConfigsOfAsync(source, topics.Select(topic => topic.Name), cancellation);
        var existing = (await target.ListTopicsAsync(cancellation: cancellation)).ToDictionary(topic => topic.Name, topic => topic.Partitions.Count);
        var created = new List<NewTopic>();
        var grown = new List<NewPartitions>();
        var wanted = new Dictionary<string, Dictionary<string, string?>>();
        foreach (var topic in topics)
        {
            var name = _policy.TargetNameOf(topic.Name);
            if (!existing.TryGetValue(name, out var partitions))
            {
                created.Add(new NewTopic(name, topic.Partitions.Count) { Configs = configs[topic.Name] });
                continue;
            }
            wanted[name] = configs[topic.Name];
            if (partitions < topic.Partitions.Count)
                grown.Add(new NewPartitions(name, topic.Partitions.Count));
        }
        if (created.Count > 0)
            await new MirrorClusters(context).CreateTopicsAsync(target, created, MirrorSourceConnector.ReplicationFactor, cancellation);
        if (grown.Count > 0)
            await target.CreatePartitionsAsync(grown, cancellation: cancellation).ThrowIfAnyFailed();
        if (updatesConfigs && wanted.Count > 0)
            await UpdateConfigsAsync(wanted, cancellation);
        return [.. topics.SelectMany(topic => topic.Partitions, (topic, partition) => new TopicPartition(topic.Name, partition.Index)).Order()];
    }

    /// <summary>Only MirrorMaker may write to a target topic, so Write is left out and All becomes Read.</summary>
    public async Task ReplicateAclsAsync(CancellationToken cancellation)
    {
        try
        {
            var acls = from acl in await source.DescribeAclsAsync(new AclBindingFilter(), cancellation)
                       where acl is { ResourceType: AclResourceType.Topic, PatternType: AclPatternType.Literal } && acl.ResourceName != AclBinding.Wildcard
                       let isAllowed = acl.Permission == AclPermission.Allow
                       where _policy.IsReplicated(acl.ResourceName) && !(isAllowed && acl.Operation == AclOperation.Write)
                       let operation = isAllowed && acl.Operation == AclOperation.All ? AclOperation.Read : acl.Operation
                       select acl with { ResourceName = _policy.TargetNameOf(acl.ResourceName), Operation = operation };
            if (acls.ToList() is { Count: > 0 } replicated)
                await target.CreateAclsAsync(replicated, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.SecurityDisabled)
        {
            // One of the clusters has no authorizer.
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            context.Logger.LogWarning("Topic ACLs are not replicated. Grant the access, or set sync.topic.acls.enabled=false: {Reason}", error.Message);
        }
    }

    private async Task<List<TopicMetadata>> ListSourceTopicsAsync(CancellationToken cancellation)
    {
        var topics = (await source.ListTopicsAsync(cancellation: cancellation)).Where(topic => _policy.IsReplicated(topic.Name)).ToList();
        if ((await source.DescribeClusterAsync(cancellation)).ClusterId != (await target.DescribeClusterAsync(cancellation)).ClusterId)
            return topics;
        // Within one cluster, the connector would replicate its own output without end.
        if (context.Config.Get(MirrorConnector.KeepsTopicNames))
            throw new ConnectException(
                "The source and the target are the same cluster, so each topic would be appended to itself. Check their bootstrap.servers.");
        return topics.FindAll(topic => !topic.Name.StartsWith(_policy.TargetNameOf(""), StringComparison.Ordinal));
    }

    /// <summary>The configs that are set on each topic itself, without the excluded ones.</summary>
    private async Task<Dictionary<string, Dictionary<string, string?>>> ConfigsOfAsync(
        AdminClient admin, IEnumerable<string> topics, CancellationToken cancellation)
    {
        var excluded = context.Config.Get(MirrorSourceConnector.ExcludedConfigs);
        var configs = new Dictionary<string, Dictionary<string, string?>>();
        foreach (var topic in await admin.DescribeConfigsAsync(topics.Select(ConfigResource.Topic), cancellation: cancellation))
        {
            KafkaException.ThrowIfError(topic.Error, $"configs of the topic {topic.Resource.Name}", topic.ErrorMessage);
            configs[topic.Resource.Name] = topic.Entries
                .Where(entry => entry is { Source: ConfigSource.DynamicTopic, IsSensitive: false } && !excluded.Any(pattern => pattern.IsMatch(entry.Name)))
                .ToDictionary(entry => entry.Name, entry => entry.Value);
        }
        return configs;
    }

    private async Task UpdateConfigsAsync(Dictionary<string, Dictionary<string, string?>> wanted, CancellationToken cancellation)
    {
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>();
        foreach (var (topic, current) in await ConfigsOfAsync(target, wanted.Keys, cancellation))
        {
            List<AlterConfig> edits =
            [
                .. wanted[topic].Except(current).Select(config => AlterConfig.Set(config.Key, config.Value!)),
                .. current.Keys.Except(wanted[topic].Keys).Select(AlterConfig.Delete),
            ];
            if (edits.Count > 0)
                changes[ConfigResource.Topic(topic)] = edits;
        }
        if (changes.Count == 0)
            return;
        foreach (var failed in (await target.IncrementalAlterConfigsAsync(changes, cancellation: cancellation)).Where(result => result.Error != ErrorCode.None))
            context.Logger.LogWarning("The configs of {Topic} were not replicated: {Reason}", failed.Item.Name, failed.Exception!.Message);
    }
}
