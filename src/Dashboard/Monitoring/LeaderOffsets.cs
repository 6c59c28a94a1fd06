using Platform.Client.Metadata;

namespace Platform.Dashboard.Monitoring;

/// <summary>Asks where all partitions start or end. Each leader is asked on its own, so that one that hangs keeps only its own partitions.</summary>
internal sealed class LeaderOffsets(AdminClient admin, LimitedQuestions questions)
{
    /// <summary>A request takes about 2 KB of memory for each partition. That of a small one is free again before the collector moves it.</summary>
    public const int MaxPartitionsPerRequest = 1_000;

    /// <summary>The offsets that these brokers tell; null when none of them answers.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, long>?> AskAsync(
        IReadOnlyList<TopicMetadata> topics, int[] brokers, OffsetSpec spec, CancellationToken cancellation)
    {
        var led = ByLeader(topics, brokers);
        var offsets = new Dictionary<TopicPartition, long>(led.Sum(static partitions => partitions.Count));
        var answers = await Task.WhenAll(led.Where(static partitions => partitions.Count > 0)
            .Select(partitions => questions.TryAsync(limited => AddAsync(offsets, partitions, spec, limited), cancellation)));
        return answers.Length > 0 && answers.All(static answer => answer is null) ? null : offsets;
    }

    private static List<List<TopicPartition>> ByLeader(IReadOnlyList<TopicMetadata> topics, int[] brokers)
    {
        var led = brokers.ToDictionary(static id => id, static _ => new List<TopicPartition>());
        foreach (var topic in topics)
            foreach (var partition in topic.Partitions)
                led.GetValueOrDefault(partition.LeaderId)?.Add(new TopicPartition(topic.Name, partition.Index));
        return [.. led.Values];
    }

    private async Task<Dictionary<TopicPartition, long>> AddAsync(
        Dictionary<TopicPartition, long> offsets, List<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        foreach (var some in partitions.Chunk(MaxPartitionsPerRequest))
        {
            var told = await admin.ListOffsetsAsync(some, spec, cancellation);
            lock (offsets)
                foreach (var (partition, found) in told.Where(static one => one.Value.Error == ErrorCode.None))
                    offsets[partition] = found.Offset;
        }
        return offsets;
    }
}
