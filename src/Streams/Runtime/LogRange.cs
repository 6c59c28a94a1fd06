using Platform.Client.Admin;

namespace Platform.Streams.Runtime;

/// <summary>The offsets of a partition at one moment.</summary>
/// <param name="TopicId">The id of the topic.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="End">The high watermark. Reading up to it with <c>read_committed</c> waits for the transactions that are still open.</param>
internal sealed record LogRange(string TopicId, long Start, long End)
{
    /// <summary>The epoch of the leader that reported the end, or -1.</summary>
    public int LeaderEpoch { get; init; } = -1;

    public static async Task<Dictionary<TopicPartition, LogRange>> ReadAsync(
        AdminClient admin, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        if (partitions.Count == 0)
            return [];
        var topics = (await admin.DescribeTopicsAsync(partitions.Select(static partition => partition.Topic).Distinct(), cancellation))
            .ToDictionary(static topic => topic.Name);
        foreach (var topic in topics.Values)
            KafkaException.ThrowIfError(topic.Error, $"describing the topic {topic.Name}");
        var starts = await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        var ends = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var (partition, offset) in starts.Concat(ends))
            KafkaException.ThrowIfError(offset.Error, $"listing the offsets of {partition}");
        return partitions.ToDictionary(static partition => partition, partition =>
            new LogRange(topics[partition.Topic].Id.ToString(), starts[partition].Offset, ends[partition].Offset)
            {
                LeaderEpoch = ends[partition].LeaderEpoch,
            });
    }
}
