using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Copying;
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

    private Dictionary<LinkedTopic, Observation> _observed = [];

    public async Task RunAsync(IEnumerable<LinkedTopic> ready, CancellationToken cancellation)
    {
        var requested = ready.Where(topic => topic.Target.Request == MirrorTopic.PromoteRequest).ToList();
        try
        {
            var complete = await SelectCompleteAsync(requested, cancellation);
            // Applications use several topics, so those of one request become writable together.
            if (complete.Count > 0 && complete.Count == requested.Count)
                await PromoteAsync(complete, cancellation);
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
            topic.Problem = latest.HasGrown && !isQuiet
                ? await DescribeProducersAsync(topic, latest, cancellation)
                : LagOf(topic, ends);
            if (isQuiet && topic.Problem is null)
                complete.Add(topic);
        }
        _observed = observed;
        return complete;
    }

    private async Task PromoteAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        if (schemas is not null && await schemas.RunAsync(checksModes: true, cancellation) is [var conflict, ..])
        {
            foreach (var topic in topics)
                topic.Problem = conflict;
            return;
        }
        if (access is not null)
            await access.RunAsync(cancellation);
        await groups.SyncAsync(topics, isFinal: true, cancellation);
        // The mirror may have lost records since their append, in an unclean election.
        var copied = await EndsAsync(state.Target, topics, cancellation);
        var ends = await EndsAsync(state.Source, topics, cancellation);
        // During the sync, a producer may have started, or the operator may have withdrawn the request.
        var current = await MirrorTopic.ReadAsync(
            state.Target, [.. topics.Select(topic => topic.Target.Metadata)], cancellation);
        if (topics.Exists(topic => !ends[topic].SequenceEqual(_observed[topic].Ends) || topic.Failure is not null)
            || topics.Exists(topic => !ends[topic].SequenceEqual(copied[topic]))
            || current.Count(topic => topic.Request == MirrorTopic.PromoteRequest) < topics.Count)
            return;
        foreach (var chunk in topics.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var changes = chunk.ToDictionary(
                topic => ConfigResource.Topic(topic.Name),
                topic => MirrorTopic.Stop(MirrorTopic.Promoted, ends[topic], state.Settings.NowMs));
            await state.Target.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
            foreach (var topic in chunk)
                topic.IsCopying = false;
        }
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
