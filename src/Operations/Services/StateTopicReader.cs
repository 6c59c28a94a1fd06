using Platform.Client.Consuming;

namespace Platform.Operations.Services;

/// <summary>The outcome of one <see cref="StateTopicReader.PollAsync"/>.</summary>
internal enum StatePoll
{
    /// <summary>No record arrived.</summary>
    Idle,

    /// <summary>Records were applied.</summary>
    Applied,

    /// <summary>The log has lost applied records. The next poll reads the partition from its start.</summary>
    Rewound,

    /// <summary>Another topic has the name now, as after a restore. The next poll reads it from its start.</summary>
    Replaced,
}

/// <summary>Reads partitions of a topic that holds state, in order and without a consumer group. After a failure it reconnects and
/// continues at the same offsets. Only one task may use it at a time.</summary>
/// <param name="topic">The topic.</param>
/// <param name="options">Called for each new connection, because a broker's own listeners may change.</param>
/// <param name="time">The clock for the backoff.</param>
internal sealed class StateTopicReader(string topic, Func<ConsumerOptions> options, TimeProvider time) : IAsyncDisposable
{
    private readonly Dictionary<int, long> _positions = [];

    /// <summary>Partitions for which the consumer is not at the position in <see cref="_positions"/>.</summary>
    private readonly HashSet<int> _unsought = [];

    private KafkaConsumer? _consumer;
    private bool _isAssigned;

    /// <summary>The topic to which the positions belong.</summary>
    private Uuid _topicId;

    /// <summary>Starts reading a partition at an offset, or moves its position there.</summary>
    public void Follow(int partition, long offset = 0)
    {
        _isAssigned &= _positions.ContainsKey(partition);
        _positions[partition] = offset;
        _unsought.Add(partition);
    }

    public void Unfollow(int partition)
    {
        _isAssigned &= !_positions.Remove(partition);
        _unsought.Remove(partition);
    }

    /// <summary>The offset of the next record. It also moves past offsets that compaction has removed.</summary>
    public long Position(int partition) => _positions[partition];

    /// <summary>Repeats a step until <paramref name="stopping"/> is cancelled. A failed step is reported and retried with a new connection.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> step, Action<Exception> onFailure, TimeSpan backoff, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await step(stopping);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                break;
            }
            catch (Exception error)
            {
                // No caller observes this task, so an exception that ended it would leave the state stale forever.
                onFailure(error);
                await DisconnectAsync();
                await Background.WhenEnded(Task.Delay(backoff, time, stopping));
            }
        }
        await DisconnectAsync();
    }

    /// <summary>Waits for records and passes each to <paramref name="apply"/>.</summary>
    public async Task<StatePoll> PollAsync(Action<ConsumeResult> apply, TimeSpan timeout, CancellationToken cancellation)
    {
        var consumer = PreparedConsumer();
        var records = await consumer.PollAsync(timeout, cancellation);
        if (IsReplacedBy(consumer.TopicIdOf(topic)))
        {
            foreach (var partition in _positions.Keys.ToList())
                Follow(partition);
            return StatePoll.Replaced;
        }
        var isRewound = false;
        foreach (var record in records)
        {
            var partition = record.TopicPartition.Partition;
            if (_unsought.Contains(partition))
                continue;
            if (record.Offset < _positions[partition])
            {
                Follow(partition);
                isRewound = true;
                continue;
            }
            apply(record);
            _positions[partition] = record.Offset + 1;
        }
        foreach (var partition in _positions.Keys.Except(_unsought).ToList())
            _positions[partition] = Math.Max(_positions[partition], consumer.Position(new TopicPartition(topic, partition)) ?? 0);
        if (isRewound)
            return StatePoll.Rewound;
        return records.Count == 0 ? StatePoll.Idle : StatePoll.Applied;
    }

    public ValueTask DisposeAsync() => DisconnectAsync();

    /// <summary>Closes the connections. The next poll opens new ones.</summary>
    public async ValueTask DisconnectAsync()
    {
        var consumer = _consumer;
        _consumer = null;
        _isAssigned = false;
        _unsought.UnionWith(_positions.Keys);
        if (consumer is not null)
            await consumer.DisposeAsync();
    }

    // The offsets do not show a replacement that is at least as long. Before the first record, any topic will do.
    private bool IsReplacedBy(Uuid topicId)
    {
        if (topicId == Uuid.Zero || topicId == _topicId)
            return false;
        var isReplaced = _topicId != Uuid.Zero && _positions.Values.Any(position => position > 0);
        _topicId = topicId;
        return isReplaced;
    }

    private KafkaConsumer PreparedConsumer()
    {
        // An automatically created topic would not be compacted.
        _consumer ??= new KafkaConsumer(options() with { AutoOffsetReset = AutoOffsetReset.Earliest, AllowAutoCreateTopics = false });
        if (!_isAssigned)
            _consumer.Assign(_positions.Keys.Select(partition => new TopicPartition(topic, partition)));
        _isAssigned = true;
        foreach (var partition in _unsought)
        {
            if (_positions[partition] == 0)
                _consumer.SeekToBeginning([new TopicPartition(topic, partition)]);
            else
                _consumer.Seek(new TopicPartition(topic, partition), _positions[partition]);
        }
        _unsought.Clear();
        return _consumer;
    }
}
