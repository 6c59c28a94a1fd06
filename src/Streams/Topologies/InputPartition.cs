using Platform.Streams.Records;

namespace Platform.Streams.Topologies;

internal delegate void RecordObserver(in RawRecord record);

/// <summary>The fetched records of one partition that a task has not processed yet.</summary>
internal sealed class InputPartition(TopicPartition partition, TaskGraph graph)
{
    private readonly ISourceReader[] _readers = graph.CreateReaders(partition.Topic);
    private readonly bool _isInternal = graph.Subtopology.Sources.Any(source => source.Name == partition.Topic && source.IsInternal);
    private readonly Queue<RawRecord> _records = new();

    /// <summary>The last record of each earlier leader epoch that may have queued records.</summary>
    private readonly List<RecordFingerprint> _epochEnds = [];

    private long? _headTimestamp;

    public TopicPartition Partition => partition;

    /// <summary>Sees each record before it is processed.</summary>
    public RecordObserver? Observer { get; init; }

    /// <summary>Whether it belongs to a repartition topic.</summary>
    public bool IsInternal => _isInternal;

    public bool IsEmpty => _records.Count == 0;

    public long QueuedBytes { get; private set; }

    public long? HeadOffset => _records.TryPeek(out var head) ? head.Offset : null;

    /// <summary>Whether the broker had no further records at the last fetch.</summary>
    public bool IsFetchedToEnd { get; set; }

    /// <summary>Whether the partition is waited for even at its end, as <c>max.task.idle.ms</c> demands.</summary>
    public bool ExpectsRecords { get; set; }

    /// <summary>Whether records of other partitions wait for this one, so that it must be read at any cost.</summary>
    public bool IsAwaited { get; private set; }

    /// <summary>One for each table that the records wait for.</summary>
    public TableGate[] Gates { get; init; } = [];

    /// <summary>Whether the records reach a table that a stream waits for.</summary>
    public bool FeedsAwaitedTable { get; init; }

    /// <summary>Whether it is read beyond the memory budget, which may be full of records that wait.</summary>
    public bool MustBeRead => IsAwaited || (FeedsAwaitedTable && IsEmpty);

    /// <summary>Whether the first record is being decoded. It stays true if that has failed.</summary>
    public bool IsDecoding { get; private set; }

    /// <summary>The id of the topic to which the offsets refer, or zero to follow a topic that is replaced.</summary>
    public Uuid TopicId { get; init; }

    /// <summary>Whether the records reach a store, which cannot forget those that the log loses.</summary>
    public bool FeedsState { get; init; }

    /// <summary>Whether the topic's partitions are merged by record timestamp, not by event time.</summary>
    public bool KeepsWriteOrder { get; init; }

    /// <summary>The largest timestamp that was processed, or -1.</summary>
    public long PartitionTime { get; set; } = -1;

    /// <summary>Tells whether a record that is out of order here counts as late for a step with a watermark.</summary>
    public Func<bool>? DecidesLateness { get; init; }

    /// <summary>The last record that was fetched, also by an earlier instance of the task.</summary>
    public RecordFingerprint? LastFetched { get; set; }

    /// <summary>The next record, or else the last one. Neither costs anything for each processed record.</summary>
    public RecordFingerprint? Fingerprint => _records.TryPeek(out var head)
        ? RecordFingerprint.Of(head.Offset, head.Timestamp, head.Key, head.Value) with { LeaderEpoch = EpochOf(head) }
        : LastFetched;

    /// <summary>The timestamp of the first record. It is -1 for a record that will be skipped.</summary>
    public long HeadTimestamp => _headTimestamp ??= Load(_records.Peek());

    /// <summary>
    /// Selects the partition whose next record is the earliest. Returns null if there is none, or if an earlier record may still be at a broker.
    /// While that record waits for a table, only the inputs of tables proceed.
    /// </summary>
    /// <param name="inputs">The partitions of each topic are adjacent.</param>
    public static InputPartition? Earliest(InputPartition[] inputs)
    {
        var earliest = Earliest(inputs, onlyTables: false);
        return earliest?.WaitsForTable() == true ? Earliest(inputs, onlyTables: true) : earliest;
    }

    /// <summary>Whether the next record is earlier than a time. One that is not decoded yet may be.</summary>
    public bool IsBefore(long time) => !IsEmpty && (_headTimestamp ?? -1) < time;

    public void Add(in RawRecord record)
    {
        IsAwaited = false;
        _records.Enqueue(record);
        QueuedBytes += record.Size;
    }

    /// <summary>Takes the last record of a batch that was added.</summary>
    public void OnFetched(RecordFingerprint last)
    {
        if (LastFetched is not { } previous)
            _epochEnds.Clear();
        else if (previous.LeaderEpoch != last.LeaderEpoch)
            _epochEnds.Add(previous);
        if (_epochEnds.Count > 0 && _epochEnds[0].Offset < HeadOffset)
            _epochEnds.RemoveAt(0);
        LastFetched = last;
    }

    /// <summary>Notes that the last record has expired, so that the next start does not look for it.</summary>
    public void OnLogStart(long offset)
    {
        if (!_isInternal && LastFetched is { IsExpired: false } last && last.Offset < offset)
            LastFetched = last with { IsExpired = true };
    }

    public void ProcessNext()
    {
        // A record that cannot be decoded yet stays in the queue, so that no commit covers it.
        var timestamp = HeadTimestamp;
        var record = _records.Dequeue();
        QueuedBytes -= record.Size;
        _headTimestamp = null;
        graph.Current = (partition, record.Offset);
        graph.PartitionTime = _isInternal ? PartitionTimeHeader.Read(record.Headers) : AdvancePartitionTime(timestamp);
        Observer?.Invoke(record);
        try
        {
            foreach (var reader in _readers)
                reader.Forward();
        }
        catch (Exception error) when (error is not SerializationException { IsRetriable: true })
        {
            throw new StreamsException($"Processing failed for the record at offset {record.Offset} of {partition}: {error.Message}", error);
        }
        graph.PartitionTime = -1;
    }

    private static InputPartition? Earliest(InputPartition[] inputs, bool onlyTables)
    {
        InputPartition? earliest = null;
        InputPartition? candidate = null;
        foreach (var input in inputs)
        {
            if (input.IsEmpty && (!input.IsFetchedToEnd || input.ExpectsRecords))
            {
                MarkAwaited(inputs);
                return null;
            }
            if (input.IsEmpty || (onlyTables && !input.FeedsAwaitedTable))
                continue;
            if (!input.KeepsWriteOrder || input.Partition.Topic != candidate?.Partition.Topic)
            {
                earliest = EarlierOf(earliest, candidate);
                candidate = input;
            }
            else if (input._records.Peek().Timestamp < candidate._records.Peek().Timestamp)
            {
                candidate = input;
            }
        }
        return EarlierOf(earliest, candidate);
    }

    private static InputPartition? EarlierOf(InputPartition? first, InputPartition? second) =>
        first is null || second?.HeadTimestamp < first.HeadTimestamp ? second : first;

    private static void MarkAwaited(InputPartition[] inputs)
    {
        var hasRecords = Array.Exists(inputs, static input => !input.IsEmpty);
        foreach (var input in inputs)
            input.IsAwaited = hasRecords && input.IsEmpty;
    }

    private bool WaitsForTable()
    {
        foreach (var gate in Gates)
        {
            if (HeadOffset >= gate.Offset)
                return true;
        }
        return false;
    }

    // Returns the partition time if the record is late because of it, or else -1.
    private long AdvancePartitionTime(long timestamp)
    {
        // Windows skip a record in the far future, so it must not make the next records late either.
        if (timestamp > graph.Environment.MaxTimestamp)
            return -1;
        if (timestamp < PartitionTime)
            return DecidesLateness?.Invoke() == true ? PartitionTime : -1;
        PartitionTime = timestamp;
        return -1;
    }

    private int EpochOf(in RawRecord record)
    {
        foreach (var end in _epochEnds)
        {
            if (record.Offset <= end.Offset)
                return end.LeaderEpoch;
        }
        return LastFetched?.LeaderEpoch ?? -1;
    }

    private long Load(in RawRecord record)
    {
        long? timestamp = null;
        IsDecoding = true;
        foreach (var reader in _readers)
        {
            try
            {
                var loaded = reader.Load(_isInternal ? PartitionTimeHeader.Remove(record) : record);
                timestamp ??= loaded;
            }
            catch (Exception error) when (error is not (SerializationException { IsRetriable: true } or OutOfMemoryException))
            {
                if (_isInternal)
                    throw new StreamsException($"The internal topic {partition.Topic} has a record of another type. {graph.Environment.Advice.Rebuild}", error);
                graph.Skip(new(partition, record.Offset, error.Message) { Key = record.Key, Value = record.Value });
            }
        }
        IsDecoding = false;
        return timestamp ?? -1;
    }
}
