using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Copying;
using Platform.Client.Metadata;

namespace Platform.Connectors.Links;

/// <summary>Compares the topics of both clusters, and decides which mirror topics the copiers may continue.</summary>
internal sealed class TopicRefresh(LinkState state, Promotion promotion)
{
    private readonly MirrorSetup _setup = new(state);
    private readonly PositionFinder _positions = new(state);

    private LinkSettings Settings => state.Settings;

    public async Task RunAsync(CancellationToken cancellation)
    {
        await StoreFailuresAsync(cancellation);
        var targets = await ReadTargetsAsync(cancellation);
        Dictionary<string, MirrorTopic> sources;
        List<TopicMetadata> listed;
        try
        {
            listed = [.. (await state.Source.ListTopicsAsync(false, cancellation)).Where(one => IsWanted(one.Name))];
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

        var problems = listed.Where(topic => !sources.ContainsKey(topic.Name) && !state.Topics.ContainsKey(topic.Name))
            .Select(topic => $"The topic {topic.Name} is not copied. Allow DescribeConfigs on it in the source.")
            .ToList();
        if (state.IsFollowing || Settings.Config.Get(ClusterLinkConnector.IsReversed))
            problems.AddRange(await _setup.AddMirrorsAsync(sources.Values, targets, cancellation));
        state.Problems["missing mirror topics"] = problems;

        var usable = state.Topics.Values.Where(topic => Confirm(topic, sources.GetValueOrDefault(topic.Name))).ToList();
        var active = usable.FindAll(topic => topic.Target is { IsStopped: false, Error: "" });
        var ready = await _setup.UpdateAsync(
            active.FindAll(topic => topic.Target.Request != MirrorTopic.PauseRequest), cancellation);
        foreach (var topic in state.Topics.Values)
            topic.IsCopying = ready.Contains(topic);
        await _positions.ObserveAsync([.. usable.Except(ready)], cancellation);
        await _positions.FindAsync(ready, cancellation);
        await FollowLogStartAsync(ready, cancellation);
        await promotion.RunAsync(ready, cancellation);
    }

    private bool IsWanted(string topic) =>
        state.Topics.ContainsKey(topic) || (state.Owns(topic) && Settings.IncludesTopic(topic));

    private async Task<Dictionary<string, MirrorTopic>> ReadTargetsAsync(CancellationToken cancellation)
    {
        var listed = await state.Target.ListTopicsAsync(false, cancellation);
        var targets = await MirrorTopic.ReadAsync(state.Target, listed, cancellation);
        var mirrors = targets.FindAll(topic => topic.Link == Settings.Link);
        state.SourceIds = mirrors.Select(topic => topic.Source).ToHashSet();
        state.IsFollowing = mirrors.Count == 0 || mirrors.Exists(topic => !topic.IsStopped);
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
            var topic = state.Topics.GetOrAdd(target.Name, _ => new LinkedTopic(target));
            topic.Target = target;
            if (target.IsStopped || target.Error.Length > 0 || target.Request == MirrorTopic.PauseRequest)
                topic.IsCopying = false;
            var earlier = state.EarlierReports.GetValueOrDefault(target.Name);
            var isCurrent = earlier?.TopicId == target.Metadata.Id.ToString() && earlier.UpdatedMs >= target.CreatedMs;
            topic.GrowTo(target.Metadata.Partitions.Count, isCurrent ? earlier!.Partitions : null);
        }
        return targets.ToDictionary(topic => topic.Name);
    }

    /// <summary>Returns whether the source is the topic that the mirror has copied so far.</summary>
    private bool Confirm(LinkedTopic topic, MirrorTopic? source)
    {
        var isStopped = topic.Target.IsStopped;
        // A promotion keeps its reason for waiting until it has checked again.
        if (isStopped || topic.Target.Request != MirrorTopic.PromoteRequest)
            topic.Problem = null;
        if (source is null)
        {
            topic.Problem = isStopped ? null : "The source topic is deleted, or the link may no longer describe it.";
            return false;
        }
        if (MirrorTopic.IdentityOf(source.Metadata, state.Source.Cluster.Metadata.ClusterId) != topic.Target.Source)
        {
            if (!isStopped && topic.Target.Error.Length == 0)
                topic.Fail("The source topic was deleted and created again, or belongs to another cluster.");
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
                due[id].TargetStart = starts[id];
            else
                warnings["log start"] = $"The log start offset does not follow the source: {result.Error.Describe()}";
        }
    }
}
