using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Operations.Monitoring;

/// <summary>Asks where all partitions start or end. Each leader is asked on its own, so that one that hangs keeps only its own partitions.</summary>
internal sealed class LeaderOffsets(AdminClient admin, LimitedQuestions questions)
{
    /// <summary>A request takes about 2 KB of memory for each partition. That of a small one is free again before the collector moves it.</summary>
    public const int MaxPartitionsPerRequest = 1_000;

    /// <summary>The offsets that these brokers tell; null when none of them answers.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, long>?> AskAsync(
        IReadOnlyList<TopicMetadata> topics, int[] brokers, OffsetSpec spec, CancellationToken cancellation)
    {
        var offsets = new Dictionary<TopicPartition, long>(topics.Sum(static topic => topic.Partitions.Count));
        var leaders = brokers.Where(broker => topics.Any(topic => topic.Partitions.Any(one => one.LeaderId == broker)));
        var answers = await Task.WhenAll(leaders.Select(leader =>
            questions.TryAsync(limited => AddAsync(offsets, topics, leader, spec, limited), cancellation)));
        return answers.Length > 0 && answers.All(static answer => answer is null) ? null : offsets;
    }

    // The admin client would copy each partition into several dictionaries, which costs more than the requests.
    private async Task<Dictionary<TopicPartition, long>> AddAsync(
        Dictionary<TopicPartition, long> offsets, IReadOnlyList<TopicMetadata> topics, int leader, OffsetSpec spec,
        CancellationToken cancellation)
    {
        foreach (var request in RequestsFor(topics, leader, spec))
        {
            var failed = await TryAddAsync(offsets, request, leader, cancellation);
            if (failed.Count == 0)
                continue;
            // The admin client retries, and finds the partitions whose leaders have changed.
            var found = await admin.ListOffsetsAsync(failed, spec, cancellation);
            lock (offsets)
            {
                foreach (var (partition, result) in found.Where(static one => one.Value.Error == ErrorCode.None))
                    offsets[partition] = result.Offset;
            }
        }
        return offsets;
    }

    /// <summary>Returns the partitions for which the leader has not sent an offset.</summary>
    private async Task<List<TopicPartition>> TryAddAsync(
        Dictionary<TopicPartition, long> offsets, ListOffsetsRequest request, int leader,
        CancellationToken cancellation)
    {
        ListOffsetsResponse response;
        try
        {
            response = await admin.Cluster.SendAsync(request, Destination.Node(leader), default, cancellation);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return [.. request.Topics.SelectMany(topic =>
                topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.PartitionIndex)))];
        }
        var failed = new List<TopicPartition>();
        // The names of the request are those of the metadata, so the result keeps no further strings alive.
        var names = request.Topics.Select(static topic => topic.Name).ToHashSet();
        lock (offsets)
        {
            foreach (var topic in response.Topics)
            {
                var name = names.TryGetValue(topic.Name, out var known) ? known : topic.Name;
                foreach (var partition in topic.Partitions)
                {
                    if (partition.ErrorCode == ErrorCode.None)
                        offsets[new TopicPartition(name, partition.PartitionIndex)] = partition.Offset;
                    else
                        failed.Add(new TopicPartition(name, partition.PartitionIndex));
                }
            }
        }
        return failed;
    }

    private static IEnumerable<ListOffsetsRequest> RequestsFor(
        IReadOnlyList<TopicMetadata> topics, int leader, OffsetSpec spec)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        var count = 0;
        foreach (var topic in topics)
        {
            for (var index = 0; index < topic.Partitions.Count; index++)
            {
                var partition = topic.Partitions[index];
                if (partition.LeaderId != leader)
                    continue;
                if (request.Topics.Count == 0 || request.Topics[^1].Name != topic.Name)
                    request.Topics.Add(new() { Name = topic.Name });
                request.Topics[^1].Partitions.Add(new()
                {
                    PartitionIndex = partition.Index,
                    CurrentLeaderEpoch = partition.LeaderEpoch,
                    Timestamp = spec.Timestamp,
                });
                if (++count % MaxPartitionsPerRequest != 0)
                    continue;
                yield return request;
                request = new ListOffsetsRequest { ReplicaId = -1 };
            }
        }
        if (request.Topics.Count > 0)
            yield return request;
    }
}
