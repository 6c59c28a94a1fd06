using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// The check before a move: the topics that a link would copy, and the differences that it would report.
/// </summary>
internal sealed class LinkSurvey(LinkSettings settings, AdminClient source, AdminClient target)
{
    public List<string> Topics { get; } = [];

    /// <summary>The expected ones come last.</summary>
    public List<Difference> Differences { get; private set; } = [];

    /// <exception cref="KafkaException">A cluster is unavailable.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        var listed = await source.ListTopicsAsync(false, cancellation);
        var targets = await target.ListTopicsAsync(false, cancellation);
        var topics = new SourceTopics(settings, listed, await ServiceCatalog.ReadAsync(source, listed, cancellation));
        await CheckTopicsAsync(topics, await MirrorTopic.ReadAsync(target, targets, cancellation), cancellation);
        await CheckServicesAsync(topics, cancellation);
        var scope = topics.ScopeFor(Topics, [.. targets.Select(topic => topic.Name).Except(Topics)], []);
        if (settings.Config.Get(ClusterLinkConnector.SyncsOffsets))
            await CheckAsync(DifferenceKind.Group, "group offsets", () => CheckGroupsAsync(cancellation));
        if (settings.Config.Get(ClusterLinkConnector.SyncsAcls))
            await CheckAsync(DifferenceKind.Acl, "ACLs", () => CheckAclsAsync(scope, cancellation));
        await CheckSchemasAsync(topics, cancellation);
        Differences.AddRange(await new Exclusions(settings, source, target).FindAsync(topics, scope, cancellation));
        Differences = [.. Differences.OrderBy(difference => difference.IsExpected)];
    }

    private async Task CheckTopicsAsync(SourceTopics topics, List<MirrorTopic> targets, CancellationToken cancellation)
    {
        var existing = targets.ToDictionary(topic => topic.Name);
        var chosen = topics.All.Where(topic => topics.IsSelected(topic.Name)).ToList();
        var mirrors = targets.Where(topic => topic.Link == settings.Link).Select(topic => topic.Name);
        Differences.AddRange(topics.UnusedPatterns(mirrors));
        var described = await MirrorTopic.ReadAsync(source, chosen, cancellation);
        Differences.AddRange(topics.Selected.Except(described.Select(one => one.Name)).Select(MirrorSetup.Undescribed));
        AddExpected(DifferenceKind.Topic,
            "These topics have no ids, so one fails if the link cannot recognize it by its records",
            described.Where(topic => !topic.HasId).Select(topic => topic.Name));
        var denied = await FindUnreadableAsync(described.Select(topic => topic.Name), cancellation);
        Add(DifferenceKind.Permission, Blocks.AnyPromotion, "Allow Read on these topics", denied);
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
                Differences.Add(problem);
        }
        await CheckTopicConfigsAsync(described.FindAll(topic => Topics.Contains(topic.Name)), cancellation);
    }

    private async Task CheckServicesAsync(SourceTopics topics, CancellationToken cancellation)
    {
        var moved = topics.OfMovedServices.ToList();
        // A broker does not list a topic without an ACL, and denies its name whether or not it exists.
        var unlisted = settings.Services.SelectMany(service => service.Kinds)
            .Where(kind => !moved.Exists(topic => topics.KindOf(topic) == kind))
            .Select(kind => kind.NameFor(ServiceAccount.DefaultServiceId)).ToList();
        var described = unlisted.Count == 0 ? [] : await source.DescribeTopicsAsync(unlisted, cancellation);
        AddExpected(DifferenceKind.Service, "If the source has these topics of services, allow Read on them",
            described.Where(topic => topic.Error == ErrorCode.TopicAuthorizationFailed).Select(topic => topic.Name));
        var byIsUsage = (await FindUnreadableAsync(moved, cancellation))
            .ToLookup(topic => settings.Services.Any(service => service.Usage == topics.KindOf(topic)));
        const string Statement = "Allow Read on these topics of services";
        Add(DifferenceKind.Permission, Blocks.FullPromotion, Statement, byIsUsage[false]);
        Add(DifferenceKind.Permission, Blocks.Nothing, Statement, byIsUsage[true]);
    }

    private async Task<List<string>> FindUnreadableAsync(IEnumerable<string> topics, CancellationToken cancellation)
    {
        var operations = await source.AuthorizedOperationsAsync(topics, cancellation);
        return [.. operations.Where(one => !one.Value.Contains(AclOperation.Read)).Select(one => one.Key)];
    }

    private async Task CheckTopicConfigsAsync(List<MirrorTopic> topics, CancellationToken cancellation)
    {
        var brokers = await target.RegisteredBrokersAsync(cancellation);
        if (settings.Config.Get(ClusterLinkConnector.ReplicationFactor) <= 0 && brokers > 1)
        {
            var config = ClusterLinkConnector.ReplicationFactor.Name;
            AddExpected(DifferenceKind.Topic, $"These topics get one replica, as in the source, unless {config} is set",
                topics.Where(topic => topic.Metadata.Partitions.Any(one => one.Replicas.Count == 1))
                    .Select(topic => topic.Name));
        }
        AddExpected(DifferenceKind.Topic,
            $"The replication factor and min.insync.replicas of these topics are limited to {brokers}",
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
        {
            var problem = $"The target cannot create mirror topics: {rejection.Message}";
            Differences.Add(new(DifferenceKind.Topic, problem) { Blocks = Blocks.FullPromotion });
        }
        foreach (var (index, config) in byConfig.Index())
        {
            var (name, value) = config.Key;
            if (results[$"link-check-{index}"].Error != ErrorCode.InvalidConfig)
                continue;
            // The link does not copy a topic without the configs that decide which records it keeps.
            Add(DifferenceKind.Config, InheritedConfigs.Names.Contains(name) ? Blocks.AnyPromotion : Blocks.Nothing,
                $"The target does not accept {name}={value} of these topics", config);
        }
    }

    private async Task CheckGroupsAsync(CancellationToken cancellation)
    {
        var warnings = new HashSet<string>();
        var groups = await new Coordinators(source, warning => warnings.Add(warning)).ListGroupsAsync(cancellation);
        Differences.AddRange(warnings.Select(warning => new Difference(DifferenceKind.Permission, warning)));
        if (await GroupAccess.HidesGroupsAsync(source, cancellation))
            Differences.Add(GroupAccess.HiddenGroups(groups.Count));
        var included = groups.Select(group => group.Id).Where(settings.IncludesGroup).ToList();
        Add(DifferenceKind.Permission, Blocks.AnyPromotion, "Allow Describe on these groups, or exclude them",
            await GroupAccess.DeniedAsync(source, included, cancellation));
    }

    private async Task CheckAclsAsync(AccessScope scope, CancellationToken cancellation)
    {
        var copies = scope.CopiesOf(await source.AclsAsync(cancellation) ?? []);
        if (copies.Count == 0)
            return;
        if (await target.AclsAsync(cancellation) is null)
            Differences.Add(AccessSync.NoAuthorizer);
        else
            Differences.AddRange(await LoginCheck.FindMissingAsync(settings, source, target, copies, cancellation));
    }

    private async Task CheckSchemasAsync(SourceTopics topics, CancellationToken cancellation)
    {
        if (settings.Registries is not var (from, to))
            return;
        using var schemas = new SchemaSync(from, to, settings.SchemaIdGap, settings.OwnerIn(target))
        {
            Keys = new KeySync(settings.Config, source),
            Configs = settings.CopiesRegistryConfigs ? new(source, () => topics.SchemasTopic) : null,
        };
        try
        {
            var result = await schemas.CompareAsync(cancellation);
            await schemas.CompleteAsync(result, isDryRun: true, comparesAll: true, cancellation);
            Differences.AddRange(result.Differences.Union(result.Collisions));
            if (result.Collisions.Count > 0 && settings.SchemaIdGap > 0)
                AddSchemaBlocker(LinkRules.CollisionAdvice);
        }
        catch (RegistryException error)
        {
            AddSchemaBlocker($"The schemas cannot be compared: {error.Message}");
        }

        void AddSchemaBlocker(string problem) =>
            Differences.Add(new(DifferenceKind.Schema, problem) { Blocks = Blocks.AnyPromotion });
    }

    private async Task CheckAsync(DifferenceKind kind, string items, Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            Differences.Add(new(kind, $"The {items} are not copied. {error.Message}"));
        }
    }

    private void Add(DifferenceKind kind, Blocks blocks, string statement, IEnumerable<string> names) =>
        Differences.AddRange(Difference.ForNames(kind, statement, names).Select(one => one with { Blocks = blocks }));

    private void AddExpected(DifferenceKind kind, string statement, IEnumerable<string> names) =>
        Differences.AddRange(Difference.ForNames(kind, statement, names).Select(one => one with { IsExpected = true }));
}
