using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Makes mirror topics writable once their sources are copied completely and receive no more records.
/// </summary>
internal sealed class Promotion(LinkState state, GroupSync groups, SchemaSync? schemas, AccessSync? access)
{
    /// <summary>A source topic without a new record for this long has no producer any more.</summary>
    public const int QuietMs = 3000;

    private const int MaxNamedProducers = 5;
    private const int MaxNamedGroups = 3;

    private Dictionary<LinkedTopic, Observation> _observed = [];

    public async Task RunAsync(IEnumerable<LinkedTopic> ready, CancellationToken cancellation)
    {
        var requested = ready.Where(topic => topic.Target.IsPromoting).ToList();
        try
        {
            var complete = await SelectCompleteAsync(requested, cancellation);
            // Applications use several topics, so those of one request become writable together.
            var isReady = complete.Count > 0 && complete.Count == requested.Count;
            var obstacle = isReady ? await PromoteAsync(complete, cancellation) : null;
            foreach (var topic in complete)
                topic.Problem = obstacle;
        }
        catch (Exception error) when (error is KafkaException or RegistryException)
        {
            foreach (var topic in requested)
                topic.Problem = $"The last sync has failed: {error.Message}";
        }
    }

    private async Task<List<LinkedTopic>> SelectCompleteAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        var nowMs = state.Settings.NowMs;
        var observed = new Dictionary<LinkedTopic, Observation>();
        var complete = new List<LinkedTopic>();
        foreach (var (topic, ends) in await EndsAsync(state.Source, topics, cancellation))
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
    private async Task<string?> PromoteAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        if (schemas is not null
            && await schemas.RunAsync(SchemaWork.Finish, cancellation) is { Conflicts: [var conflict, ..] })
            return conflict;
        if (access is not null)
            await access.RunAsync(cancellation);
        await groups.SyncAsync(topics, isFinal: true, cancellation);
        if (DescribeInexactGroups(topics) is { } inexact)
            return inexact;
        // The mirror may have lost records since their append, in an unclean election.
        var copied = await EndsAsync(state.Target, topics, cancellation);
        var ends = await EndsAsync(state.Source, topics, cancellation);
        // During the sync, a producer may have started, or the operator may have changed the request.
        var current = await MirrorTopic.ReadAsync(
            state.Target, [.. topics.Select(topic => topic.Target.Metadata)], cancellation);
        if (topics.Exists(topic => !ends[topic].SequenceEqual(_observed[topic].Ends) || topic.Failure is not null)
            || topics.Exists(topic => !ends[topic].SequenceEqual(copied[topic]))
            || topics.Select(topic => (topic.Name, topic.Target.Request))
                .Except(current.Select(topic => (topic.Name, topic.Request))).Any())
            return null;
        foreach (var chunk in topics.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var changes = chunk.ToDictionary(
                topic => ConfigResource.Topic(topic.Name),
                topic => MirrorTopic.Stop(MirrorTopic.Promoted, ends[topic], state.Settings.NowMs));
            await state.Target.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
            foreach (var topic in chunk)
                topic.IsCopying = false;
        }
        return null;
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

    private static async Task<Dictionary<LinkedTopic, List<long>>> EndsAsync(
        AdminClient cluster, List<LinkedTopic> topics, CancellationToken cancellation)
    {
        if (topics.Count == 0)
            return [];
        var partitions = topics.SelectMany(topic => topic.Source!.Partitions()).ToList();
        var ends = await cluster.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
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
