using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Compares the topics of both clusters, and decides which mirror topics the copiers may continue.</summary>
internal sealed class TopicRefresh(LinkState state, Promotion promotion)
{
    private readonly MirrorSetup _setup = new(state);
    private readonly PositionFinder _positions = new(state);
    private readonly CatalogReader _catalog = new(state.Source);
    private readonly SourcePace _pace = new(state);
    private bool _hasStopped;

    /// <summary>The selected topics that the last refresh has tried to create.</summary>
    private List<string> _absent = [];

    private LinkSettings Settings => state.Settings;

    public async Task RunAsync(CancellationToken cancellation)
    {
        await StoreFailuresAsync(cancellation);
        var targets = await ReadTargetsAsync(cancellation);
        if (!_pace.IsDue)
            return;
        _pace.OnRefreshStarted();
        _setup.OnRefreshStarted();
        await CompareAsync(targets, cancellation);
        _pace.OnRefreshed(state.Source.Cluster.Metadata.Topics.Values.Sum(topic => topic.Partitions.Count));
    }

    private async Task CompareAsync(Dictionary<string, MirrorTopic> targets, CancellationToken cancellation)
    {
        Dictionary<string, MirrorTopic> sources;
        List<TopicMetadata> listed;
        SourceTopics current;
        try
        {
            var all = await state.Source.ListTopicsAsync(false, cancellation);
            await _catalog.ReadAsync(all, cancellation);
            current = new SourceTopics(Settings, all, _catalog.Current);
            ReportSelection(current);
            listed = [.. all.Where(one => IsWanted(one.Name, current, targets.ContainsKey(one.Name)))];
            sources = (await MirrorTopic.ReadAsync(state.Source, listed, cancellation)).ToDictionary(one => one.Name);
        }
        catch (KafkaException error)
        {
            foreach (var topic in state.Topics.Values.Where(topic => !topic.Target.IsStopped))
                topic.Problem = $"The source cluster is unavailable: {error.Message}";
            throw;
        }
        if (Settings.ProblemOfSource(state.Source.Cluster.Metadata, state.Target.Cluster.Metadata) is { } wrong)
            throw new ConnectException(wrong);
        state.SourceTopics = current;

        var problems = listed.Where(topic => !sources.ContainsKey(topic.Name) && !state.Topics.ContainsKey(topic.Name))
            .Select(topic => MirrorSetup.Undescribed(topic.Name)).ToList();
        problems.AddRange(await _setup.AddMirrorsAsync(sources.Values, targets, cancellation));
        state.Problems["missing mirror topics"] = problems;
        var absent = listed.Select(topic => topic.Name).Where(name => !targets.ContainsKey(name)).ToList();
        state.UncopiedTopics = state.IsFollowing ? absent.Intersect(_absent).Count() : 0;
        _absent = absent;

        var usable = state.Topics.Values.Where(topic => Confirm(topic, sources.GetValueOrDefault(topic.Name))).ToList();
        var active = usable.FindAll(
            topic => topic.Target is { IsStopped: false, Error: "", Request: not MirrorTopic.PauseRequest });
        if (state.SchemaHold is { } hold)
        {
            active.ForEach(topic => topic.Problem = hold);
            active.Clear();
        }
        // Without an id, other configs may be those of a new topic, whose retention would delete the mirror's records.
        var unverified = await _positions.FindUnverifiedAsync(
            active.Where(topic => !topic.Source!.HasId && _setup.IsOutdated(topic)), cancellation);
        var ready = await _setup.UpdateAsync([.. active.Except(unverified)], cancellation);
        foreach (var topic in state.Topics.Values)
            topic.IsCopying = ready.Contains(topic);
        await _positions.ObserveAsync([.. usable.Except(ready)], cancellation);
        await _positions.FindAsync(ready, cancellation);
        await FollowLogStartAsync(ready, cancellation);
        await promotion.RunAsync(ready, cancellation);
    }

    private void ReportSelection(SourceTopics source)
    {
        if (Settings.Context.TaskId == 0)
            state.Problems["patterns"] = [.. source.UnusedPatterns(state.Mirrors.Select(topic => topic.Name))];
        var problem = $"The link adds no topics until it can read {TopicKinds.Catalog.DefaultName}: {_catalog.Failure}";
        state.Problems["catalog"] = _catalog.IsUnknown ? [new(DifferenceKind.Topic, problem)] : [];
    }

    // Without the catalog, * could select a service's topic with passwords, and its mirror would stay.
    private bool IsWanted(string topic, SourceTopics source, bool hasMirror) => state.Topics.ContainsKey(topic)
        || (state.Owns(topic) && source.IsSelected(topic) && (hasMirror || !_catalog.IsUnknown));

    private async Task<Dictionary<string, MirrorTopic>> ReadTargetsAsync(CancellationToken cancellation)
    {
        var listed = await state.Target.ListTopicsAsync(false, cancellation);
        var targets = await MirrorTopic.ReadAsync(state.Target, listed, cancellation);
        var mirrors = targets.FindAll(topic => topic.Link == Settings.Link);
        state.OtherTopics = [.. listed.Select(topic => topic.Name).Except(mirrors.Select(topic => topic.Name))];
        state.Mirrors = mirrors;
        var standbys = targets.Select(StandbyTopic.Of).OfType<StandbyTopic>();
        state.Standbys = [.. standbys.Where(standby => standby.Link == Settings.Link)];
        // Deleting the stopped topics, or the link, does not let the source change the target again.
        if (mirrors.Count > 0)
            _hasStopped = mirrors.TrueForAll(topic => topic.IsStopped);
        state.IsFollowing = !_hasStopped;
        var own = mirrors.Where(topic => state.Owns(topic.Name)).ToDictionary(topic => topic.Name);
        foreach (var (name, topic) in state.Topics)
        {
            var current = own.GetValueOrDefault(name);
            if (current?.Metadata.Id == topic.Target.Metadata.Id && current.CreatedMs == topic.Target.CreatedMs)
                continue;
            topic.IsCopying = false;
            state.Topics.TryRemove(name, out _);
        }
        foreach (var target in own.Values)
        {
            var earlier = state.EarlierReports.GetValueOrDefault(target.Name);
            var isCurrent = earlier?.TopicId == target.Metadata.Id.ToString() && earlier.UpdatedMs >= target.CreatedMs;
            var topic = state.Topics.GetOrAdd(target.Name, _ => Adopt(target, isCurrent ? earlier : null));
            topic.Target = target;
            if (target.IsStopped || target.Error.Length > 0 || target.Request == MirrorTopic.PauseRequest)
                topic.IsCopying = false;
            topic.GrowTo(target.Metadata.Partitions.Count);
        }
        return targets.ToDictionary(topic => topic.Name);
    }

    // Until the first round of the groups, an empty list of findings would claim that a failover loses no offsets.
    private LinkedTopic Adopt(MirrorTopic target, LinkReport? earlier)
    {
        var isNew = earlier is null && !target.IsStopped;
        var awaitsGroups = isNew && Settings.Config.Get(ClusterLinkConnector.SyncsOffsets);
        return new(target, earlier) { GroupFindings = awaitsGroups ? [GroupFinding.NotSynced] : [] };
    }

    /// <summary>Returns whether the source is the topic that the mirror has copied so far.</summary>
    private bool Confirm(LinkedTopic topic, MirrorTopic? source)
    {
        var isStopped = topic.Target.IsStopped;
        // A promotion keeps its reason for waiting until it has checked again.
        if (isStopped || !topic.Target.IsPromoting)
            topic.Problem = null;
        topic.IsSourceMissing = source is null;
        if (source is null)
        {
            topic.Problem = isStopped ? null : "The source topic is deleted, or the link may no longer describe it.";
            return false;
        }
        // The new records of a reversed source are this topic's own, not those of a forgotten producer.
        if (isStopped && LinkRules.IsLaterMirror(source, topic.Target))
            return false;
        if (MirrorTopic.IdentityOf(source.Metadata, state.Source.Cluster.Metadata.ClusterId) != topic.Target.Source)
        {
            if (!isStopped && topic.Target.Error.Length == 0)
                topic.Fail("The source topic was deleted and created again, or belongs to another cluster.");
            return false;
        }
        // The topic only waits, because a broker's metadata can lag behind partitions that were just added.
        if (!isStopped && !source.HasId && source.Metadata.Partitions.Count < topic.Partitions.Count)
        {
            topic.Problem = $"The source topic may have been created again. {LinkRules.ExtraPartitions}";
            return false;
        }
        topic.Source = source;
        return topic.Failure is null;
    }

    private async Task StoreFailuresAsync(CancellationToken cancellation)
    {
        foreach (var topic in state.Topics.Values)
        {
            if (topic.Failure is not { } failure)
                continue;
            topic.IsCopying = false;
            var error = await _setup.AlterAsync(
                topic.Name, [AlterConfig.Set(MirrorTopic.ErrorConfig, failure)], cancellation);
            if (error is null)
                topic.OnFailureStored();
        }
    }

    private async Task FollowLogStartAsync(HashSet<LinkedTopic> topics, CancellationToken cancellation)
    {
        var metadata = state.Target.Cluster.Metadata;
        // Brokers reject DeleteRecords for a topic that is only compacted.
        var due = topics.Where(topic => topic.Target.Configs.ValueOf("cleanup.policy") != "compact")
            .SelectMany(topic => topic.Partitions)
            .Where(one => Math.Min(one.SourceStart, one.TargetEnd) > one.TargetStart
                && metadata.LeaderOf(one.Id) is not null)
            .ToDictionary(one => one.Id);
        if (due.Count == 0)
            return;
        var starts = due.ToDictionary(one => one.Key, one => Math.Min(one.Value.SourceStart, one.Value.TargetEnd));
        foreach (var (id, result) in await state.Target.DeleteRecordsAsync(starts, cancellation))
        {
            var warnings = due[id].Topic.Warnings;
            warnings.TryRemove("log start", out _);
            if (result.Error == ErrorCode.None)
            {
                due[id].TargetStart = starts[id];
                continue;
            }
            warnings["log start"] = new(
                DifferenceKind.Records, $"The log start offset does not follow the source: {result.Error.Describe()}");
        }
    }
}
