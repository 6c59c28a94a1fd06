using Platform.Streams.State;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>A partition of a changelog or of a global table's topic, and the local store that mirrors it.</summary>
internal sealed class Changelog(TopicPartition partition, RocksStore store, TimeProvider time)
{
    private string _topicId = "";
    private long _acknowledged;

    public TopicPartition Partition => partition;

    public RocksStore Store => store;

    /// <summary>The offset of the first record that the store has not applied.</summary>
    public long Position { get; set; }

    /// <summary>The offset after the last record that the store has applied.</summary>
    public long RecordsEnd { get; private set; }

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
        var checkpoint = store.ReadCheckpoint(partition.Partition);
        Position = checkpoint?.Offset ?? 0;
        RecordsEnd = checkpoint?.RecordsEnd ?? 0;
        EndOffset = log.End;
    }

    /// <summary>Called by the producer, in the order of the offsets.</summary>
    public void OnAcknowledged(long offset) => Volatile.Write(ref _acknowledged, offset + 1);

    public void Apply(IReadOnlyList<StoreWrite> writes, long position, long recordsEnd)
    {
        store.Apply(writes, partition.Partition, new Checkpoint(_topicId, position, time.GetUtcNow(), recordsEnd));
        RecordsEnd = recordsEnd;
        Position = position;
    }

    public static StreamsException Lost(TopicPartition changelog, string evidence, ErrorAdvice advice) =>
        new($"The changelog {changelog} has lost records: {evidence}. The state cannot be restored. {advice.Rebuild}");
}
