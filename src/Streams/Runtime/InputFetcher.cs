using Platform.Client.Consuming;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Fills the queues of input partitions, and pauses a partition that is far ahead of the others of its task.</summary>
internal sealed class InputFetcher(ConsumerOptions options) : IAsyncDisposable
{
    private const int PauseAtBytes = 3 << 20;
    private const int ResumeAtBytes = 1 << 20;

    /// <summary>A resumed partition waits for the fetch that is in flight, so that fetch must not wait long for the other partitions.</summary>
    private const int MergingFetchMaxWaitMs = 100;

    private readonly KafkaConsumer _consumer = new(options);
    private readonly Dictionary<TopicPartition, InputPartition> _inputs = [];
    private readonly HashSet<TopicPartition> _paused = [];

    public static ConsumerOptions ForMerging(ConsumerOptions options) =>
        options with { FetchMaxWaitMs = Math.Min(options.FetchMaxWaitMs, MergingFetchMaxWaitMs) };

    public void Add(InputPartition input, long offset)
    {
        _inputs.Add(input.Partition, input);
        _consumer.Assign(_inputs.Keys);
        _consumer.Seek(input.Partition, offset);
    }

    public void Remove(InputPartition input)
    {
        _inputs.Remove(input.Partition);
        _paused.Remove(input.Partition);
        _consumer.Assign(_inputs.Keys);
    }

    /// <summary>The offset to commit. It is beyond the transaction markers that follow the last processed record.</summary>
    public long? NextOffsetOf(InputPartition input) => input.HeadOffset ?? _consumer.Position(input.Partition);

    public long LagOf(InputPartition input) => Math.Max(0, (_consumer.ReadableEnd(input.Partition) - NextOffsetOf(input)) ?? 0);

    public async Task PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        foreach (var (partition, input) in _inputs)
        {
            if (input.QueuedBytes > PauseAtBytes && _paused.Add(partition))
                _consumer.Pause([partition]);
            if (input.QueuedBytes < ResumeAtBytes && _paused.Remove(partition))
                _consumer.Resume([partition]);
        }
        var records = await _consumer.PollAsync(timeout, cancellation);
        InputPartition? last = null;
        for (var index = 0; index < records.Count; index++)
        {
            var record = records[index];
            if (last?.Partition != record.TopicPartition)
                last = _inputs[record.TopicPartition];
            var headers = record.Headers.Count == 0 ? [] : record.Headers.ToArray();
            last.Add(new RawRecord(record.TopicPartition, record.Offset, record.Timestamp, record.Key, record.Value, headers));
        }
        foreach (var (partition, input) in _inputs)
        {
            if (_consumer.ReadableEnd(partition) is { } end)
                input.IsFetchedToEnd = _consumer.Position(partition) >= end;
        }
    }

    public ValueTask DisposeAsync() => _consumer.DisposeAsync();
}
