namespace Platform.Operations.Admin;

/// <summary>Resolves the partitions and offsets that an operation applies to.</summary>
internal static class Selection
{
    /// <summary>The selected partitions of a topic, in order. Null selects all.</summary>
    /// <exception cref="OperationException">The topic has no partition with one of the numbers.</exception>
    public static async Task<IReadOnlyList<TopicPartition>> PartitionsAsync(
        AdminClient admin, string topic, IReadOnlyCollection<int>? numbers, CancellationToken cancellation)
    {
        var described = await admin.DescribeTopicAsync(topic, cancellation);
        var existing = described.Partitions.Select(static partition => partition.Index).ToList();
        if (numbers?.Except(existing).ToList() is [var unknown, ..])
            throw OperationException.Invalid($"topic {topic} has no partition {unknown}");
        return [.. (numbers ?? existing).Distinct().Order().Select(number => new TopicPartition(topic, number))];
    }

    /// <summary>An offset of every partition, because a change of only some of them is worse than none.</summary>
    /// <exception cref="KafkaException">A partition has no leader, or its leader rejects the request.</exception>
    public static async Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        AdminClient admin, IReadOnlyList<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        var found = await LedPartitions.ListAsync(admin, partitions, spec, readCommitted: false, cancellation);
        if (partitions.Where(partition => !found.ContainsKey(partition)).ToList() is [var first, ..] offline)
        {
            // A topic that was deleted, or that the caller may not describe, has an error of its own.
            await admin.DescribeTopicAsync(first.Topic, cancellation);
            throw new KafkaException(ErrorCode.LeaderNotAvailable,
                $"nothing was changed, because there is no leader for {PartitionNames.InWords(offline)}. "
                + "Start a broker that hosts a replica, or select other partitions");
        }
        foreach (var (partition, result) in found)
            KafkaException.ThrowIfError(result.Error, $"offsets of {partition}");
        return found.ToDictionary(static entry => entry.Key, static entry => entry.Value.Offset);
    }
}
