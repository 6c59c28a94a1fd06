using Platform.Client.Admin;
using Platform.Streams.State;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>The offsets of a partition at one moment.</summary>
/// <param name="TopicId">The id of the topic.</param>
/// <param name="Start">The log start offset.</param>
/// <param name="End">The high watermark. Reading up to it with <c>read_committed</c> waits for the transactions that are still open.</param>
internal sealed record LogRange(string TopicId, long Start, long End)
{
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
        return partitions.ToDictionary(
            static partition => partition, partition => new LogRange(topics[partition.Topic].Id.ToString(), starts[partition].Offset, ends[partition].Offset));
    }
}

/// <summary>A partition of a changelog or of a global table's topic, and the local store that mirrors it.</summary>
internal sealed class Changelog(TopicPartition partition, RocksStore store, TimeProvider time)
{
    private string _topicId = "";
    private long _acknowledged;

    public TopicPartition Partition => partition;

    public RocksStore Store => store;

    /// <summary>The offset of the first record that the store has not applied.</summary>
    public long Position { get; set; }

    /// <summary>The position at which the store is restored.</summary>
    public long EndOffset { get; set; }

    /// <summary>The offset after the last record that this task wrote or restored.</summary>
    public long WrittenUpTo => Math.Max(Position, Volatile.Read(ref _acknowledged));

    /// <summary>Whether the local store has data that cannot be continued from the log.</summary>
    public bool IsObsolete(LogRange log)
    {
        if (store.ReadCheckpoint(partition.Partition) is not { } checkpoint)
            return false;
        if (checkpoint.TopicId != log.TopicId || checkpoint.Offset > log.End)
            return true;
        return checkpoint.Offset < log.End && time.GetUtcNow() - checkpoint.WrittenAt > InternalTopicSetup.TombstoneRetention;
    }

    public void Open(LogRange log)
    {
        _topicId = log.TopicId;
        Position = store.ReadCheckpoint(partition.Partition)?.Offset ?? 0;
        EndOffset = log.End;
    }

    /// <summary>Called by the producer, in the order of the offsets.</summary>
    public void OnAcknowledged(long offset) => Volatile.Write(ref _acknowledged, offset + 1);

    public void Apply(IReadOnlyList<StoreWrite> writes, long position)
    {
        store.Apply(writes, partition.Partition, new Checkpoint(_topicId, position, time.GetUtcNow()));
        Position = position;
    }

    public StreamsException Lost(string evidence, ErrorAdvice advice) =>
        new($"The changelog {partition} has lost records: {evidence}. The state cannot be restored. {advice.Rebuild}");
}
