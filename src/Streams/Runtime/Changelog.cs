using Platform.Client.Producing;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>A partition of a changelog or of a global table's topic, and the local store that mirrors it.</summary>
internal sealed class Changelog(TopicPartition partition, RocksStore store, TimeProvider time)
{
    private string _topicId = "";
    private long _acknowledged;

    /// <summary>The lowest offset that a record of the current commit can get unless the log is truncated.</summary>
    private long _minNextOffset;

    /// <summary>The lowest offset that a record of the current commit has got.</summary>
    private long _firstOffset = long.MaxValue;

    private RecordMetadata _lastWrite;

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

    /// <summary>The last record of the last commit that wrote any, if it is known.</summary>
    public RecordFingerprint? LastRecord { get; set; }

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
        _minNextOffset = log.End;
    }

    /// <summary>Called by the producer. After a retry, the offsets can arrive out of order.</summary>
    public void OnAcknowledged(in RecordMetadata record, bool isLastWrite)
    {
        if (isLastWrite)
            _lastWrite = record;
        _firstOffset = Math.Min(_firstOffset, record.Offset);
        Volatile.Write(ref _acknowledged, Math.Max(_acknowledged, record.Offset + 1));
    }

    /// <summary>Takes the writes of a commit, once the brokers have acknowledged all of them.</summary>
    /// <exception cref="KafkaException">The log was truncated. The next start finds out what it has lost.</exception>
    public void OnFlushed(List<StoreWrite> writes, bool isTransactional)
    {
        var end = Volatile.Read(ref _acknowledged);
        var first = _firstOffset;
        _firstOffset = long.MaxValue;
        // The offset is -1 with acks=0, or if the broker reports a duplicate.
        if (first >= 0 && (first < _minNextOffset || end - first < writes.Count))
            throw KafkaException.For(ErrorCode.OffsetOutOfRange, $"writing to the truncated changelog {partition}");
        // The transaction marker takes an offset.
        _minNextOffset = isTransactional ? end + 1 : end;
        var (key, value) = writes[^1];
        var record = RecordFingerprint.Of(_lastWrite.Offset, _lastWrite.Timestamp, key, value);
        var survives = isTransactional && value is not null;
        LastRecord = record.Offset < 0 ? null : record with { SurvivesCompaction = survives };
    }

    /// <summary>Makes the store obsolete, so that it is restored from scratch when it is opened again.</summary>
    public void Invalidate() => store.Apply([], partition.Partition, new Checkpoint("", Position, time.GetUtcNow()));

    public void Apply(IReadOnlyList<StoreWrite> writes, long position, long recordsEnd)
    {
        store.Apply(writes, partition.Partition, new Checkpoint(_topicId, position, time.GetUtcNow(), recordsEnd));
        RecordsEnd = recordsEnd;
        Position = position;
    }

    public static StreamsException Lost(TopicPartition changelog, string evidence, ErrorAdvice advice) =>
        new($"The changelog {changelog} has lost records: {evidence}. The state cannot be restored. {advice.Rebuild}");
}
