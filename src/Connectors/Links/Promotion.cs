using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Makes mirror topics writable once their sources are copied completely and receive no more records.
/// Applications use several topics, so all requested topics become writable together: each task finishes its own, and
/// the first task stops them all.
/// </summary>
internal sealed class Promotion(
    LinkState state, GroupSync groups, SchemaSync? schemas, AccessSync? access, ServiceSync services)
{
    /// <summary>A source topic without a new record for this long has no producer any more.</summary>
    public const int QuietMs = 3000;

    private const int MaxNamedProducers = 5;
    private const int MaxNamedGroups = 3;

    private readonly PromotionVotes _votes = new(state);
    private Dictionary<LinkedTopic, Observation> _observed = [];

    public async Task RunAsync(IReadOnlySet<LinkedTopic> ready, CancellationToken cancellation)
    {
        var requested = state.Mirrors.Where(topic => topic is { IsPromoting: true, IsStopped: false }).ToList();
        var own = requested.Select(topic => state.Topics.GetValueOrDefault(topic.Name)).OfType<LinkedTopic>().ToList();
        var finished = new List<LinkedTopic>();
        try
        {
            var complete = await SelectCompleteAsync(own.FindAll(ready.Contains), cancellation);
            var decides = state.Settings.Context.TaskId == 0 && requested.Count > 0;
            if (!decides)
                _votes.Clear();
            var isComplete = complete.Count == own.Count && (own.Count > 0 || decides);
            var obstacle = isComplete ? await SyncAsync(own, cancellation) : null;
            foreach (var topic in complete)
                topic.Problem = obstacle;
            if (!isComplete || obstacle is not null)
                return;
            finished = own;
            if (decides)
                await DecideAsync(requested, own, cancellation);
        }
        catch (Exception error) when (error is KafkaException or RegistryException)
        {
            finished = [];
            foreach (var topic in own.Where(ready.Contains))
                topic.Problem = $"The last sync has failed: {error.Message}";
            if (own.Count == 0)
                throw;
        }
        finally
        {
            foreach (var topic in state.Topics.Values.Except(finished))
                topic.Vote = null;
            foreach (var topic in finished)
                topic.Vote = new(topic.Target.Request, _observed[topic].Ends, state.Settings.NowMs);
        }
    }

    private async Task<List<LinkedTopic>> SelectCompleteAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        var nowMs = state.Settings.NowMs;
        var observed = new Dictionary<LinkedTopic, Observation>();
        var complete = new List<LinkedTopic>();
        foreach (var (topic, ends) in await SourceEndsAsync(topics, cancellation))
        {
            var earlier = _observed.GetValueOrDefault(topic);
            var latest = earlier?.Ends.SequenceEqual(ends) == true
                ? earlier
                : new(ends, nowMs, HasGrown: earlier is not null);
            observed[topic] = latest;
            var isQuiet = nowMs - latest.SinceMs >= QuietMs;
            var problem = latest.HasGrown && !isQuiet
                ? await DescribeProducersAsync(topic, latest, cancellation)
                : LagOf(topic, ends);
            if (isQuiet && problem is null)
                complete.Add(topic);
            else
                topic.Problem = problem;
        }
        _observed = observed;
        return complete;
    }

    /// <summary>Returns what the operator must resolve first, or null.</summary>
    private async Task<string?> SyncAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        if (schemas is not null)
        {
            var comparison = await schemas.RunAsync(SchemaWork.Finish, cancellation);
            state.Report(comparison);
            if (comparison.Blocker is { } blocker)
                return blocker.Description;
        }
        if (access is not null)
            await access.RunAsync(cancellation);
        if (topics.Count > 0)
            await groups.SyncAsync(topics, isFinal: true, cancellation);
        var isLast = state.Settings.Context.TaskId == 0 && state.Mirrors.All(one => one.IsStopped || one.IsPromoting);
        return DescribeInexactGroups(topics) ?? (isLast ? await services.FinishAsync(cancellation) : null);
    }

    private async Task DecideAsync(List<MirrorTopic> requested, List<LinkedTopic> own, CancellationToken cancellation)
    {
        var ofOthers = requested.FindAll(topic => !state.Owns(topic.Name));
        if (await _votes.CollectAsync(ofOthers, cancellation) is not { } ends)
            return;
        foreach (var topic in own)
            ends[topic.Name] = _observed[topic].Ends;
        if (!await IsUnchangedAsync(requested, ends, cancellation) || own.Exists(topic => topic.Failure is not null))
            return;
        foreach (var chunk in requested.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var changes = chunk.ToDictionary(
                topic => ConfigResource.Topic(topic.Name),
                topic => MirrorTopic.Stop(MirrorTopic.Promoted, ends[topic.Name], state.Settings.NowMs));
            await state.Target.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
            foreach (var topic in own.Where(topic => changes.ContainsKey(ConfigResource.Topic(topic.Name))))
                topic.IsCopying = false;
        }
    }

    // During the sync, a producer may have started, or the operator may have changed the request. The mirror may also
    // have lost records since their append, in an unclean election.
    private async Task<bool> IsUnchangedAsync(
        List<MirrorTopic> requested, Dictionary<string, IReadOnlyList<long>> ends, CancellationToken cancellation)
    {
        var expected = ends.SelectMany(topic => topic.Value.Select(
            (offset, index) => KeyValuePair.Create(new TopicPartition(topic.Key, index), offset))).ToDictionary();
        foreach (var cluster in (AdminClient[])[state.Target, state.Source])
        {
            var found = await cluster.OffsetsAsync(expected.Keys, OffsetSpec.Latest, cancellation);
            if (expected.Any(partition => found[partition.Key] != partition.Value))
                return false;
        }
        var current = await MirrorTopic.ReadAsync(
            state.Target, [.. state.Mirrors.Select(topic => topic.Metadata)], cancellation);
        return current.Where(topic => topic is { IsPromoting: true, IsStopped: false })
            .Select(topic => (topic.Name, topic.Request, topic.Error)).ToHashSet()
            .SetEquals(requested.Select(topic => (topic.Name, topic.Request, "")));
    }

    private static string? DescribeInexactGroups(List<LinkedTopic> topics)
    {
        var findings = topics.Where(topic => topic.Target.Request != MirrorTopic.InexactPromoteRequest)
            .SelectMany(topic => topic.GroupFindings).Where(finding => finding.Remedy is not null).Distinct().ToList();
        if (findings.Count == 0)
            return null;
        var named = findings.Take(MaxNamedGroups).Select(finding => $"{finding.Description} {finding.Remedy} ");
        var more = findings.Count > MaxNamedGroups ? "'platform links describe' lists further groups. " : "";
        return $"{string.Concat(named)}{more}To promote anyway, use {LinkRules.InexactOffsetsOption}.";
    }

    private async Task<Dictionary<LinkedTopic, List<long>>> SourceEndsAsync(
        List<LinkedTopic> topics, CancellationToken cancellation)
    {
        if (topics.Count == 0)
            return [];
        var partitions = topics.SelectMany(topic => topic.Source!.Partitions()).ToList();
        var ends = await state.Source.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        return topics.ToDictionary(
            topic => topic, topic => topic.Source!.Partitions().ConvertAll(partition => ends[partition]));
    }

    private static string? LagOf(LinkedTopic topic, List<long> ends)
    {
        if (ends.Count > topic.Partitions.Count)
            return "The mirror topic lacks partitions of the source.";
        if (ends.Count < topic.Partitions.Count)
            return LinkRules.ExtraPartitions;
        var lagging = topic.Partitions.FirstOrDefault(
            partition => partition.Position is null || partition.TargetEnd != ends[partition.Id.Partition]);
        if (lagging is null)
            return null;
        return lagging.Problem ?? $"{lagging.Id} is copied up to offset {Math.Max(0, lagging.TargetEnd)} of "
            + $"{ends[lagging.Id.Partition]}. If that stays so, the source has an open transaction.";
    }

    private async Task<string> DescribeProducersAsync(
        LinkedTopic topic, Observation observation, CancellationToken cancellation)
    {
        var names = new List<string>();
        try
        {
            var clients = await state.Source.DescribeTopicClientsAsync([topic.Name], cancellation);
            var recentMs = state.Settings.NowMs - observation.SinceMs + QuietMs;
            names.AddRange(clients.Clients
                .Where(client => client.Role == TopicClientRole.Producer && client.Idle.TotalMilliseconds <= recentMs)
                .Select(client => $"client id '{client.ClientId}' of {client.Principal}"));
            if (!clients.IsSupported)
            {
                var partitions = await state.Source.DescribeProducersAsync(topic.Source!.Partitions(), cancellation);
                names.AddRange(partitions.Values.SelectMany(partition => partition.Producers ?? [])
                    .Where(producer => producer.LastTimestampMs >= observation.SinceMs - QuietMs)
                    .Select(producer => $"producer id {producer.ProducerId}"));
            }
        }
        catch (KafkaException)
        {
            // The names only help to find the producers, and not every source reports them.
        }
        var list = names.Count == 0 ? "" : $" ({string.Join(", ", names.Distinct().Order().Take(MaxNamedProducers))})";
        return $"Producers still write to the source topic{list}. Stop them.";
    }

    /// <summary>The source's log end offsets, and the time since which they have not changed.</summary>
    private sealed record Observation(List<long> Ends, long SinceMs, bool HasGrown);
}
