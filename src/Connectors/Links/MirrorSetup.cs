using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Creates mirror topics, and gives them the partitions and configs of their sources.</summary>
internal sealed class MirrorSetup(LinkState state)
{
    // Without an ACL, the link cannot see whether the topic exists.
    private const string HiddenTopicAdvice =
        " If the target has its own topic of that name, exclude it. Otherwise, allow the link All on it.";

    /// <summary>The changes that the target has rejected. Repeating them would delay each refresh.</summary>
    private readonly HashSet<(Uuid Topic, AlterConfig Change)> _rejected = [];

    private long _refreshMs;

    private LinkSettings Settings => state.Settings;

    public static Difference ConflictOf(MirrorTopic target)
    {
        var cause = target is { Link.Length: > 0, IsStopped: false }
            ? $"it is a mirror topic of the link {target.Link}."
            : "the target has an ordinary topic of that name. "
                + "Exclude it from the link, or delete the target's topic if nothing uses it.";
        return About(target.Name, $"The topic {target.Name} is not copied, because {cause}");
    }

    public static Difference Undescribed(string topic) =>
        new(DifferenceKind.Permission, $"The topic {topic} is not copied. Allow DescribeConfigs on it in the source.")
        {
            Resource = topic,
            Blocks = Blocks.FullPromotion,
        };

    /// <summary>Returns null if the former source still ends where its mirror has stopped.</summary>
    public static async Task<Difference?> ProblemOfReversalAsync(
        AdminClient admin, MirrorTopic source, MirrorTopic target, CancellationToken cancellation)
    {
        var partitions = target.Partitions();
        var specs = partitions.ToDictionary(partition => partition, _ => OffsetSpec.Latest);
        var stable = await admin.ListOffsetsAsync(specs, readCommitted: true, cancellation);
        var ends = await admin.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        if (partitions.Select(partition => ends[partition]).SequenceEqual(source.SwitchOffsets)
            && partitions.TrueForAll(partition => stable[partition].Offset == ends[partition]))
            return null;
        return About(target.Name,
            $"The topic {target.Name} is not reversed, because it has records that its mirror never received. "
            + "Save those that you need, and delete the topic. The link then copies it from the start.");
    }

    /// <summary>Creates the missing mirror topics, which the next refresh finds. Returns the problems.</summary>
    public async Task<List<Difference>> AddMirrorsAsync(
        IEnumerable<MirrorTopic> sources, Dictionary<string, MirrorTopic> targets, CancellationToken cancellation)
    {
        var problems = new List<Difference>();
        var missing = new List<MirrorTopic>();
        // The topics that this link has made writable stay so, also after they have moved on to its source.
        var reverses = Settings.Config.Get(ClusterLinkConnector.IsReversed) && state.IsFollowing;
        foreach (var source in sources)
        {
            if (!targets.TryGetValue(source.Name, out var target))
                missing.Add(source);
            else if (reverses && target.Link != Settings.Link && LinkRules.IsFormerMirror(source, target))
                problems.AddRange(await ReverseAsync(source, target, cancellation));
            else if (target.Link != Settings.Link && state.IsFollowing && !IsLogOfServer(target.Name))
                problems.Add(ConflictOf(target));
        }
        if (!state.IsFollowing)
        {
            return [.. problems, .. missing.Select(source => About(source.Name, $"The topic {source.Name} is not "
                + "copied, because all topics of the link have stopped. Create another link for it."))];
        }
        foreach (var chunk in missing.Chunk(ClusterQueries.TopicsPerRequest))
            problems.AddRange(await CreateAsync(chunk, cancellation));
        return problems;
    }

    /// <summary>Fixes the time, so that an update applies only what <see cref="IsOutdated"/> has seen.</summary>
    public void OnRefreshStarted() => _refreshMs = Settings.Context.Time.SteadyMs();

    public bool IsOutdated(LinkedTopic topic) =>
        topic.Source!.Metadata.Partitions.Count > topic.Partitions.Count || ChangesOf(topic).Count > 0;

    /// <summary>Returns the topics that may be copied: their configs delete no record that the source keeps.</summary>
    public async Task<HashSet<LinkedTopic>> UpdateAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        var ready = new HashSet<LinkedTopic>();
        foreach (var topic in topics)
        {
            var sourcePartitions = topic.Source!.Metadata.Partitions.Count;
            WarnOfPartitions(topic, "extra partitions",
                sourcePartitions < topic.Partitions.Count ? LinkRules.ExtraPartitions : null);
            if (sourcePartitions > topic.Partitions.Count)
            {
                NewPartitions[] growth = [new(topic.Name, sourcePartitions)];
                var result = (await state.Target.CreatePartitionsAsync(growth, cancellation: cancellation))[0];
                WarnOfPartitions(topic, "partitions", result.Exception is { } error
                    ? $"Partitions cannot be added: {error.Message}"
                    : null);
            }
            else
            {
                Warn(topic, "partitions", null);
            }
            ForgetResolvedRejections(topic);
            if (!await SyncConfigsAsync(topic, cancellation))
                continue;
            ready.Add(topic);
            if (AreConfigsDue(topic))
                topic.NextConfigSyncMs = _refreshMs + (Settings.ConfigSyncMs ?? 0);
        }
        return ready;
    }

    /// <summary>Returns the reason if the target rejects the changes.</summary>
    public async Task<string?> AlterAsync(
        string topic, IReadOnlyList<AlterConfig> changes, CancellationToken cancellation)
    {
        var request = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(topic)] = changes,
        };
        var error = (await state.Target.IncrementalAlterConfigsAsync(request, cancellation: cancellation))[0].Exception;
        if (error is { IsRetriable: true, Code: not ErrorCode.UnknownTopicOrPartition })
            throw error;
        return error?.Message;
    }

    // Each cluster has its own, such as the SQL server's processing log.
    private static bool IsLogOfServer(string topic) =>
        ServiceCatalog.Defaults.KindOf(topic) is { Role: TopicRole.Transient };

    private static Difference About(string topic, string description, Blocks blocks = Blocks.Nothing) =>
        new(DifferenceKind.Topic, description) { Resource = topic, Blocks = blocks };

    private static Difference RejectedConfig(string name, string? value, string error) =>
        new(DifferenceKind.Config, $"The config {name}={value} is not copied: {error}") { Resource = name };

    private static void WarnOfPartitions(LinkedTopic topic, string subject, string? problem) =>
        Warn(topic, subject, problem is null ? null : About(topic.Name, problem, Blocks.AnyPromotion));

    private static void Warn(LinkedTopic topic, string subject, Difference? warning)
    {
        if (warning is null)
            topic.Warnings.TryRemove(subject, out _);
        else
            topic.Warnings[subject] = warning;
    }

    // A change in either cluster can remove the difference, and no later change of that config would clear it.
    private void ForgetResolvedRejections(LinkedTopic topic)
    {
        var needed = LinkRules.ConfigChanges(topic.Source!, topic.Target);
        var resolved = _rejected.Where(one => one.Topic == topic.Target.Metadata.Id && !needed.Contains(one.Change));
        foreach (var rejection in resolved.ToList())
        {
            _rejected.Remove(rejection);
            Warn(topic, rejection.Change.Name, null);
        }
    }

    private bool AreConfigsDue(LinkedTopic topic) => _refreshMs >= topic.NextConfigSyncMs || topic.Target.IsPromoting;

    private List<AlterConfig> ChangesOf(LinkedTopic topic)
    {
        var changes = LinkRules.ConfigChanges(topic.Source!, topic.Target)
            .Where(change => Settings.IncludesConfig(change.Name))
            .Where(change => !_rejected.Contains((topic.Target.Metadata.Id, change))).ToList();
        // An outdated retention would delete records. The other changes go with it, because it may depend on them.
        var isUrgent = changes.Exists(change => InheritedConfigs.Names.Contains(change.Name));
        return isUrgent || AreConfigsDue(topic) ? changes : [];
    }

    private async Task<bool> SyncConfigsAsync(LinkedTopic topic, CancellationToken cancellation)
    {
        var changes = ChangesOf(topic);
        if (changes.Count == 0 || await AlterAsync(topic.Name, changes, cancellation) is null)
        {
            foreach (var change in changes)
                Warn(topic, change.Name, null);
            return true;
        }
        foreach (var change in changes)
        {
            var error = await AlterAsync(topic.Name, [change], cancellation);
            var problem = error is null ? null : RejectedConfig(change.Name, change.Value, error);
            if (problem is not null && InheritedConfigs.Names.Contains(change.Name))
            {
                topic.Problem = $"{problem.Description} Add it to {ClusterLinkConnector.ExcludedConfigs.Name} to "
                    + "continue without it.";
                return false;
            }
            Warn(topic, change.Name, problem);
            if (problem is not null)
                _rejected.Add((topic.Target.Metadata.Id, change));
        }
        return true;
    }

    private async Task<IEnumerable<Difference>> CreateAsync(MirrorTopic[] sources, CancellationToken cancellation)
    {
        // A topic with an offline partition waits, because its initial offsets are unknown.
        var online = sources.Where(source => source.Metadata.Partitions.All(partition => partition.LeaderId >= 0))
            .ToList();
        var ends = await state.Source.OffsetsAsync(
            [.. online.SelectMany(source => source.Partitions())], OffsetSpec.Latest, cancellation);
        var replicas = Settings.Config.Get(ClusterLinkConnector.ReplicationFactor);
        var brokers = await state.Target.RegisteredBrokersAsync(cancellation);
        var topics = online.ConvertAll(source =>
        {
            var configs = MirrorConfigsOf(source);
            configs[MirrorTopic.InitialOffsetsConfig] = MirrorTopic.Format(
                source.Partitions().Select(one => ends[one]));
            var factor = replicas > 0
                ? replicas
                : Math.Min(source.Metadata.Partitions.Min(one => one.Replicas.Count), brokers);
            return new NewTopic(source.Name, source.Metadata.Partitions.Count, (short)factor) { Configs = configs };
        });
        var results = topics.Count == 0 ? [] : await state.Target.CreateTopicsAsync(topics, cancellation: cancellation);
        var rejected = results.Where(result => result.Error != ErrorCode.None).Select(result => About(result.Item,
            $"The mirror topic {result.Item} cannot be created: {result.Exception!.Message}"
                + (result.Error == ErrorCode.TopicAuthorizationFailed ? HiddenTopicAdvice : ""),
            Blocks.FullPromotion));
        return rejected.Concat(sources.Except(online).Select(source =>
            About(source.Name, $"The source topic {source.Name} has an offline partition.", Blocks.FullPromotion)));
    }

    /// <summary>Turns the former source into a mirror topic, if its mirror has all of its records.</summary>
    private async Task<Difference[]> ReverseAsync(
        MirrorTopic source, MirrorTopic target, CancellationToken cancellation)
    {
        if (await ProblemOfReversalAsync(state.Target, source, target, cancellation) is { } problem)
            return [problem];
        var offsets = source.SwitchOffsets;
        List<AlterConfig> changes =
        [
            .. MirrorConfigsOf(source).Select(config => AlterConfig.Set(config.Key, config.Value!)),
            AlterConfig.Set(MirrorTopic.SwitchOffsetsConfig, MirrorTopic.Format(offsets)),
            AlterConfig.Set(MirrorTopic.SwitchMsConfig, MirrorTopic.Format([source.SwitchMs])),
            AlterConfig.Set(MirrorTopic.InitialOffsetsConfig, MirrorTopic.Format(offsets)),
            AlterConfig.Delete(MirrorTopic.StoppedConfig),
            AlterConfig.Delete(MirrorTopic.RequestConfig),
            AlterConfig.Delete(MirrorTopic.ErrorConfig),
        ];
        var error = await AlterAsync(target.Name, changes, cancellation);
        return error is null ? [] : [About(target.Name, $"The topic {target.Name} cannot be reversed: {error}")];
    }

    private Dictionary<string, string?> MirrorConfigsOf(MirrorTopic source) => new()
    {
        [MirrorTopic.LinkConfig] = Settings.Link,
        [MirrorTopic.SourceConfig] = MirrorTopic.IdentityOf(source.Metadata, state.Source.Cluster.Metadata.ClusterId),
        // The order of two mirrors decides which one may be reversed, so it must not depend on the two sites' clocks.
        [MirrorTopic.CreatedMsConfig] = Math.Max(Settings.NowMs, source.CreatedMs + 1)
            .ToString(CultureInfo.InvariantCulture),
    };
}
