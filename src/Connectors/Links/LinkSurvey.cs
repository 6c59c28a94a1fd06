using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>Something in the source that a link will not carry over.</summary>
internal sealed record Omission(string Kind, string Description);

/// <summary>The check before a move: the topics that a link would copy, and all that it would leave behind.</summary>
internal sealed class LinkSurvey(LinkSettings settings, AdminClient source, AdminClient target)
{
    private const int MaxNames = 10;

    private List<string> _otherTopics = [];
    private bool _copiesQueues;

    public List<string> Topics { get; } = [];

    public List<Omission> Omissions { get; } = [];

    /// <exception cref="KafkaException">A cluster is unavailable.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await CheckTopicsAsync(cancellation);
        await CheckAsync("group", "Describe on the groups", () => CheckGroupsAsync(cancellation));
        await CheckAsync("ACL", "Describe on the cluster", () => CheckAclsAsync(cancellation));
        await CheckAsync("quota", "DescribeConfigs on the cluster", () => source.DescribeClientQuotasAsync(
            cancellation: cancellation));
        await CheckAsync("user", "Describe on the cluster", async () =>
        {
            var users = await source.DescribeScramUsersAsync(cancellation);
            Add("user", "No API reads passwords. Create these SCRAM users in the target", users.Select(
                user => user.Name));
        });
        await CheckAsync("config", "DescribeConfigs on the cluster", async () =>
        {
            ConfigResource[] resources = [ConfigResource.BrokerDefaults];
            var defaults = (await source.DescribeConfigsAsync(resources, cancellation: cancellation))[0];
            KafkaException.ThrowIfError(defaults.Error, "cluster-wide configs");
            var names = defaults.Entries.Where(entry => entry.Source == ConfigSource.DynamicDefaultBroker)
                .Select(entry => entry.Name);
            Add("config", "Broker configs are not copied. The source has these cluster-wide ones", names);
        });
        await CheckSchemasAsync(cancellation);
    }

    private async Task CheckTopicsAsync(CancellationToken cancellation)
    {
        var listed = await source.ListTopicsAsync(false, cancellation);
        var targets = await target.ListTopicsAsync(false, cancellation);
        var existing = (await MirrorTopic.ReadAsync(target, targets, cancellation)).ToDictionary(topic => topic.Name);
        var catalog = await ServiceCatalog.ReadAsync(source, listed, cancellation);
        var selection = new SourceTopics(settings, listed, catalog);
        var chosen = listed.Where(topic => selection.IsSelected(topic.Name)).ToList();
        var others = listed.Except(chosen).Select(topic => topic.Name)
            .ToLookup(topic => settings.Services.Contains(LinkedService.Of(catalog.KindOf(topic))));
        Add("topic", "These topics are not selected", others[false]);
        await CheckServicesAsync([.. others[true]], catalog, cancellation);
        var patterns = settings.Config.Get(ClusterLinkConnector.Topics);
        Add("topic", "These patterns match no topic that the link may describe",
            patterns.Where(pattern => !listed.Any(topic => LinkSettings.Matches(pattern, topic.Name))));
        var described = await MirrorTopic.ReadAsync(source, chosen, cancellation);
        Add("permission", "Allow DescribeConfigs on these topics", chosen.Select(one => one.Name)
            .Except(described.Select(one => one.Name)));
        Add("topic", "These topics have no ids, so one fails if the link cannot recognize it by its records",
            described.Where(topic => !topic.HasId).Select(topic => topic.Name));
        var operations = await source.AuthorizedOperationsAsync(described.Select(topic => topic.Name), cancellation);
        var denied = operations.Where(one => !one.Value.Contains(AclOperation.Read)).Select(one => one.Key).ToList();
        Add("permission", "Allow Read on these topics", denied);
        var isReversed = settings.Config.Get(ClusterLinkConnector.IsReversed);
        foreach (var topic in described.Where(topic => !denied.Contains(topic.Name)))
        {
            var other = existing.GetValueOrDefault(topic.Name);
            var problem = other is null || other.Link == settings.Link ? null : MirrorSetup.ConflictOf(other);
            if (other is not null && isReversed && LinkRules.IsFormerMirror(topic, other))
                problem = await MirrorSetup.ProblemOfReversalAsync(target, topic, other, cancellation);
            if (problem is null)
                Topics.Add(topic.Name);
            else
                Omissions.Add(new("topic", problem));
        }
        _otherTopics = [.. targets.Select(topic => topic.Name).Except(Topics)];
        await CheckTopicConfigsAsync(described.FindAll(topic => Topics.Contains(topic.Name)), cancellation);
    }

    private async Task CheckServicesAsync(List<string> topics, ServiceCatalog catalog, CancellationToken cancellation)
    {
        _copiesQueues = topics.Exists(topic => catalog.KindOf(topic) == TopicKinds.Queues);
        // A broker does not list a topic without an ACL, and denies its name whether or not it exists.
        var unlisted = settings.Services.Select(service => service.Definitions)
            .Where(kind => !topics.Exists(topic => catalog.KindOf(topic) == kind))
            .Select(kind => kind.NameFor(ServiceAccount.DefaultServiceId)).ToList();
        var described = unlisted.Count == 0 ? [] : await source.DescribeTopicsAsync(unlisted, cancellation);
        Add("service", "If the source has these topics of services, allow Read on them",
            described.Where(topic => topic.Error == ErrorCode.TopicAuthorizationFailed).Select(topic => topic.Name));
        var operations = await source.AuthorizedOperationsAsync(topics, cancellation);
        Add("permission", "Allow Read on these topics of services",
            operations.Where(one => !one.Value.Contains(AclOperation.Read)).Select(one => one.Key));
    }

    private async Task CheckTopicConfigsAsync(List<MirrorTopic> topics, CancellationToken cancellation)
    {
        var brokers = await target.RegisteredBrokersAsync(cancellation);
        if (settings.Config.Get(ClusterLinkConnector.ReplicationFactor) <= 0 && brokers > 1)
        {
            var config = ClusterLinkConnector.ReplicationFactor.Name;
            Add("topic", $"These topics get one replica, as in the source, unless {config} is set",
                topics.Where(topic => topic.Metadata.Partitions.Any(one => one.Replicas.Count == 1))
                    .Select(topic => topic.Name));
        }
        Add("topic", $"The replication factor and min.insync.replicas of these topics are limited to {brokers}",
            topics.Where(topic => topic.Metadata.Partitions.Any(one => one.Replicas.Count > brokers))
                .Select(topic => topic.Name));
        var byConfig = topics.SelectMany(
            topic => LinkRules.OwnConfigsOf(topic).Select(config => (topic.Name, Config: config)))
            .GroupBy(one => (one.Config.Name, one.Config.Value), one => one.Name).ToList();
        // The target validates each distinct value on a topic that it does not create.
        var probes = byConfig.Select((config, index) => new NewTopic($"link-check-{index}", 1, 1)
        {
            Configs = new Dictionary<string, string?> { [config.Key.Name] = config.Key.Value },
        });
        var ofMirror = new Dictionary<string, string?> { [MirrorTopic.LinkConfig] = settings.Link };
        probes = probes.Append(new("link-check", 1, 1) { Configs = ofMirror });
        var results = (await target.CreateTopicsAsync(probes, validateOnly: true, cancellation))
            .ToDictionary(result => result.Item);
        if (results["link-check"].Exception is { } rejection)
            Omissions.Add(new("topic", $"The target cannot create mirror topics: {rejection.Message}"));
        foreach (var (index, config) in byConfig.Index())
        {
            if (results[$"link-check-{index}"].Error == ErrorCode.InvalidConfig)
                Add("config", $"The target does not accept {config.Key.Name}={config.Key.Value} of these topics",
                    config);
        }
    }

    private async Task CheckGroupsAsync(CancellationToken cancellation)
    {
        var warnings = new HashSet<string>();
        var groups = await new Coordinators(source, warning => warnings.Add(warning)).ListGroupsAsync(cancellation);
        Omissions.AddRange(warnings.Select(warning => new Omission("permission", warning)));
        if (await GroupAccess.HidesGroupsAsync(source, cancellation))
            Omissions.Add(new("permission", $"The link may see only {groups.Count} groups. {GroupAccess.Advice}."));
        var included = groups.Select(group => group.Id).Where(settings.IncludesGroup).ToList();
        Add("permission", "Allow Describe on these groups, or exclude them",
            await GroupAccess.DeniedAsync(source, included, cancellation));
        Add("group", "Group configs, such as share.isolation.level, are not copied. Check those of these share groups",
            groups.Where(group => group.IsShareGroup && !_copiesQueues).Select(group => group.Id));
        var syncs = settings.Config.Get(ClusterLinkConnector.SyncsOffsets);
        Add("group", "The offsets of these groups are excluded",
            groups.Select(group => group.Id).Where(group => !syncs || !settings.IncludesGroup(group)));
    }

    private async Task CheckAclsAsync(CancellationToken cancellation)
    {
        if (await source.AclsAsync(cancellation) is not { Count: > 0 } acls)
            return;
        if (await target.AclsAsync(cancellation) is null)
            Omissions.Add(new("ACL", $"The target has no authorizer, so none of the {acls.Count} ACLs is copied."));
        else
            CheckScope(acls);
    }

    private void CheckScope(IReadOnlyList<AclBinding> acls)
    {
        var scope = new AccessScope(Topics, _otherTopics, settings.SelectsFutureTopic);
        var copies = settings.Config.Get(ClusterLinkConnector.SyncsAcls) ? scope.CopiesOf(acls) : [];
        var changed = acls.Except(copies).ToLookup(
            acl => copies.Count > 0 && acl.ResourceType == AclResourceType.Topic && scope.CopiesOf([acl]).Count > 0,
            acl => acl.ToString());
        Add("ACL", "These ACLs match other topics of the target, so each mirror topic gets its own", changed[true]);
        Add("ACL", "These ACLs are not copied", changed[false]);
    }

    private async Task CheckSchemasAsync(CancellationToken cancellation)
    {
        if (settings.Registries is not var (from, to))
        {
            Omissions.Add(new("schema", "No schemas are copied, because the source's registry is not specified."));
            return;
        }
        using var schemas = new SchemaSync(from, to, settings.SchemaIdGap, settings.OwnerIn(target))
        {
            Keys = new KeySync(settings.Config, source),
            CopiesConfigs = settings.CopiesRegistryConfigs,
        };
        try
        {
            var result = await schemas.CompareAsync(cancellation);
            await schemas.CompleteAsync(result, isDryRun: true, cancellation);
            var problems = result.Conflicts.Union(result.Collisions).Concat(result.Divergences).ToList();
            if (result.Collisions.Count > 0 && settings.SchemaIdGap > 0)
                problems.Add(LinkRules.CollisionAdvice);
            if (!schemas.CopiesConfigs && await schemas.FindOtherCompatibilityAsync(cancellation) is { } level)
                problems.Add($"The registry's global config is not copied. The source's compatibility is {level}.");
            Omissions.AddRange(problems.Select(problem => new Omission("schema", problem)));
        }
        catch (RegistryException error)
        {
            Omissions.Add(new("schema", $"The schemas cannot be compared: {error.Message}"));
        }
    }

    private async Task CheckAsync(string kind, string permission, Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            var isDenied = error.Code is ErrorCode.ClusterAuthorizationFailed or ErrorCode.GroupAuthorizationFailed;
            Omissions.Add(isDenied
                ? new("permission", $"The {kind}s cannot be read. Allow {permission}.")
                : new(kind, $"The {kind}s cannot be read: {error.Message}"));
        }
    }

    private void Add(string kind, string sentence, IEnumerable<string> names)
    {
        foreach (var chunk in names.Distinct().Order(StringComparer.Ordinal).Chunk(MaxNames))
            Omissions.Add(new(kind, $"{sentence}: {string.Join(", ", chunk)}"));
    }
}
