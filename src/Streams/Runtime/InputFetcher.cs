using Platform.Client.Consuming;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>
/// Fills the queues of input partitions. Fetched batches and decompressed records each have a budget of bytes, which
/// only a partition that others wait for may exceed, by one fetch and one batch.
/// </summary>
/// <param name="options">The consumer's options. Each budget is twice <c>fetch.max.bytes</c>.</param>
/// <param name="maxIdle">How long records wait for another partition that has been read to its end.</param>
internal sealed class InputFetcher(ConsumerOptions options, TimeSpan maxIdle = default) : IAsyncDisposable
{
    /// <summary>Queued records are copies, which each garbage collection must move.</summary>
    private const int MaxQueuedBytesPerPartition = 1 << 20;

    /// <summary>A resumed partition waits for the fetch that is in flight, so that fetch must not wait long for the other partitions.</summary>
    private const int MergingFetchMaxWaitMs = 100;

    private readonly KafkaConsumer _consumer = new(options);
    private readonly RecordCopier _copier = new();
    private readonly List<InputPartition> _inputs = [];
    private readonly HashSet<TopicPartition> _paused = [];
    private readonly Dictionary<TopicPartition, long> _awaitedSinceMs = [];

    /// <summary>The index of the input that gets the next free memory.</summary>
    private int _next;

    private LogTruncation? _checkedTruncation;

    /// <summary>Lowers both budgets.</summary>
    public long MaxBufferBytes { get; set; } = long.MaxValue;

    private long Budget => Math.Clamp(2L * options.FetchMaxBytes, 1, MaxBufferBytes);

    public static ConsumerOptions ForMerging(ConsumerOptions options) =>
        options with { FetchMaxWaitMs = Math.Min(options.FetchMaxWaitMs, MergingFetchMaxWaitMs) };

    public void Add(InputPartition input, long offset, int leaderEpoch = -1)
    {
        _inputs.Add(input);
        _consumer.Assign(_inputs.Select(static assigned => assigned.Partition));
        _consumer.SeekInEpoch(input.Partition, offset, leaderEpoch);
    }

    public void Remove(InputPartition input)
    {
        _inputs.Remove(input);
        _paused.Remove(input.Partition);
        _awaitedSinceMs.Remove(input.Partition);
        _consumer.Assign(_inputs.Select(static assigned => assigned.Partition));
    }

    /// <summary>The offset to commit. It is beyond the transaction markers that follow the last processed record.</summary>
    public long? NextOffsetOf(InputPartition input) => input.HeadOffset ?? _consumer.Position(input.Partition);

    /// <summary>The end of the partition at the last fetch.</summary>
    public long EndOffsetOf(InputPartition input) =>
        Math.Max(_consumer.ReadableEnd(input.Partition) ?? 0, _consumer.Position(input.Partition) ?? 0);

    public long LagOf(InputPartition input) => Math.Max(0, (_consumer.ReadableEnd(input.Partition) - NextOffsetOf(input)) ?? 0);

    /// <exception cref="KafkaException">A partition cannot be read, or was replaced or truncated.</exception>
    public async Task PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        _consumer.LimitFetchedBytes(MaxBufferBytes);
        var hasDecoded = Decode();
        LimitFetches();
        await _consumer.ReceiveBatchesAsync(hasDecoded ? TimeSpan.Zero : timeout, cancellation);
        CheckTopicIds();
        CheckTruncation();
        Decode();
        LimitFetches();
        _consumer.RequestBatches();
        CheckTruncation();
        foreach (var input in _inputs)
        {
            if (_consumer.ReadableEnd(input.Partition) is { } end)
                input.IsFetchedToEnd = _consumer.Position(input.Partition) >= end;
            input.OnLogStart(_consumer.LogStartOffset(input.Partition));
            if (maxIdle > TimeSpan.Zero)
                input.ExpectsRecords = !HasIdledOut(input);
        }
    }

    public ValueTask DisposeAsync() => _consumer.DisposeAsync();

    // Returns true if it has queued records.
    private bool Decode()
    {
        var queued = _inputs.Sum(static input => input.QueuedBytes);
        var share = Math.Clamp(Budget / Math.Max(1, _inputs.Count), 1, MaxQueuedBytesPerPartition);
        var first = _next;
        var hasDecoded = false;
        for (var step = 0; step < _inputs.Count; step++)
        {
            var index = (first + step) % _inputs.Count;
            var input = _inputs[index];
            var others = queued - input.QueuedBytes;
            while (input.QueuedBytes < share && (queued < Budget || input.MustBeRead) && DecodeBatch(input))
            {
                queued = others + input.QueuedBytes;
                hasDecoded = true;
                _next = index + 1;
            }
        }
        return hasDecoded;
    }

    private bool DecodeBatch(InputPartition input)
    {
        var records = _consumer.TakeBatch(input.Partition);
        foreach (ref readonly var record in records)
            input.Add(_copier.Copy(record));
        if (records is [.., var last])
        {
            var fingerprint = RecordFingerprint.Of(last.Offset, last.Timestamp, last.Key, last.Value);
            input.OnFetched(fingerprint with { LeaderEpoch = last.LeaderEpoch });
        }
        return !records.IsEmpty;
    }

    private void LimitFetches()
    {
        var isFull = _inputs.Sum(input => (long)_consumer.HeldBytes(input.Partition)) >= Budget;
        foreach (var input in _inputs)
        {
            // A partition at its end is fetched further, because a merge would otherwise miss its new records.
            var mustPause = isFull && !input.MustBeRead && !input.IsFetchedToEnd;
            if (mustPause && _paused.Add(input.Partition))
                _consumer.Pause([input.Partition]);
            if (!mustPause && _paused.Remove(input.Partition))
                _consumer.Resume([input.Partition]);
        }
    }

    // The consumer would continue at the same offset in a new topic of the same name.
    private void CheckTopicIds()
    {
        var metadata = _consumer.Cluster.Metadata;
        foreach (var input in _inputs)
        {
            var id = metadata.TopicId(input.Partition.Topic);
            if (input.TopicId != Uuid.Zero && id != Uuid.Zero && id != input.TopicId)
                throw KafkaException.For(ErrorCode.InconsistentTopicId, $"reading {input.Partition}");
        }
    }

    // After an unclean leader election, the consumer goes back to the offset at which the logs diverge.
    private void CheckTruncation()
    {
        if (ReferenceEquals(_checkedTruncation, _consumer.LastTruncation))
            return;
        _checkedTruncation = _consumer.LastTruncation;
        foreach (var input in _inputs.Where(input => input.LastFetched?.Offset >= _consumer.Position(input.Partition)))
        {
            // The next session finds out whether the lost records were committed.
            if (input.FeedsState)
                throw KafkaException.For(ErrorCode.OffsetOutOfRange, $"reading the truncated log {input.Partition}");
            input.LastFetched = null;
        }
    }

    private bool HasIdledOut(InputPartition input)
    {
        if (!input.IsAwaited)
        {
            _awaitedSinceMs.Remove(input.Partition);
            return false;
        }
        var now = options.TimeProvider.SteadyMs();
        _awaitedSinceMs.TryAdd(input.Partition, now);
        return now - _awaitedSinceMs[input.Partition] >= maxIdle.TotalMilliseconds;
    }
}
