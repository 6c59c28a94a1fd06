namespace Platform.Operations.Admin;

/// <summary>Offsets of partitions, of which some may have no leader. Nobody is asked about those: an answer would be waited for
/// until the client's time is up.</summary>
internal static class LedPartitions
{
    /// <summary>An offset of each partition; null where nobody can tell it.</summary>
    public static async Task<IReadOnlyDictionary<TopicPartition, long?>> OffsetsAsync(
        AdminClient admin, IReadOnlyCollection<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation, bool readCommitted = false)
    {
        var found = await ListAsync(admin, partitions, spec, readCommitted, cancellation);
        return partitions.ToDictionary(partition => partition, partition =>
            found.TryGetValue(partition, out var answer) && answer.Error == ErrorCode.None ? answer.Offset : (long?)null);
    }

    /// <summary>The responses of the leaders. A partition without a leader has none.</summary>
    public static async Task<IReadOnlyDictionary<TopicPartition, ListOffsetsResult>> ListAsync(
        AdminClient admin, IReadOnlyCollection<TopicPartition> partitions, OffsetSpec spec, bool readCommitted,
        CancellationToken cancellation)
    {
        var topics = await admin.DescribeTopicsAsync(partitions.Select(partition => partition.Topic).Distinct(), cancellation);
        var led = (from topic in topics
                   from partition in topic.Partitions
                   where partition.LeaderId >= 0
                   select new TopicPartition(topic.Name, partition.Index)).ToHashSet();
        var specs = partitions.Where(led.Contains).ToDictionary(partition => partition, _ => spec);
        return await admin.ListOffsetsAsync(specs, readCommitted, cancellation);
    }
}
