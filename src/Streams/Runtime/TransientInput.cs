using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Streams.Records;

namespace Platform.Streams.Runtime;

/// <summary>The fetched records of one partition, for a query of a client.</summary>
internal sealed class PartitionBuffer(TopicPartition partition, long start, long end)
{
    public TopicPartition Partition => partition;

    /// <summary>The first offset that the query does not read.</summary>
    public long End { get; } = end;

    /// <summary>Copies, so that a record does not keep a whole response alive.</summary>
    public Queue<RawRecord> Records { get; } = new();

    public long Bytes { get; set; }

    /// <summary>The offset of the next fetch.</summary>
    public long Position { get; set; } = start;

    /// <summary>The last stable offset at the latest fetch.</summary>
    public long ReadableEnd { get; set; } = end;

    /// <summary>Orders the partitions of a fetch, so that a busy one cannot starve the others.</summary>
    public long LastFill { get; set; }

    /// <summary>Whether the next record was too large for the exceeded budget at the latest fetch.</summary>
    public bool NeedsOverdraft { get; set; }

    /// <summary>Whether records of other partitions wait for a new record in this one.</summary>
    public bool IsAwaited { get; set; }

    public bool IsFetching { get; set; }

    /// <summary>Whether the next record is still at the broker.</summary>
    public bool NeedsFetch => Records.Count == 0 && Position < Math.Min(ReadableEnd, End);

    public long NextOffset => Records.TryPeek(out var head) ? head.Offset : Math.Min(Position, End);
}

/// <summary>
/// Buffers the input of a client's query within a budget that all such queries share. Records that do not fit are
/// fetched again later. With <paramref name="needsAllPartitions"/>, each partition gets a share of the room.
/// </summary>
internal sealed class TransientInput(ClientOptions client, BufferBudget budget, bool needsAllPartitions)
    : IAsyncDisposable
{
    /// <summary>A query may hold this much even if the budget is exceeded. More needs an overdraft.</summary>
    public const int GuaranteedBytes = 128 << 10;

    private const int MaxBytes = 16 << 20;
    private const int MaxPartitionBytes = 3 << 20;
    private const int PartitionFetchBytes = 256 << 10;
    private const int OverdraftTurnMs = 1_000;

    private readonly List<PartitionBuffer> _buffers = [];
    private readonly Dictionary<int, Fetch> _fetchesByBroker = [];
    private readonly CancellationTokenSource _closing = new();
    private long _bytes;
    private long _fills;

    /// <summary>When the query must return its overdraft. Null if it has none.</summary>
    private long? _overdraftEndMs;

    public BatchFetcher Fetcher { get; } = new(client);

    public IReadOnlyList<PartitionBuffer> Buffers => _buffers;

    /// <summary>Whether the caller should <see cref="Release"/>, so that other queries get their turn.</summary>
    public bool IsOverdraftDue => client.TimeProvider.SteadyMs() > _overdraftEndMs;

    /// <summary>Whether the caller should release even if it could not process a record in its turn.</summary>
    public bool IsOverdraftStuck => client.TimeProvider.SteadyMs() > _overdraftEndMs + client.RequestTimeoutMs;

    public PartitionBuffer Add(TopicPartition partition, long start, long end = long.MaxValue)
    {
        _buffers.Add(new PartitionBuffer(partition, start, end));
        return _buffers[^1];
    }

    public RawRecord Take(PartitionBuffer buffer)
    {
        var record = buffer.Records.Dequeue();
        Count(buffer, -record.Size);
        if (buffer.Records.Count == 0)
            buffer.Records.TrimExcess();
        return record;
    }

    /// <summary>Fetches for the empty buffers, and returns after the first response or the timeout.</summary>
    public async Task PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        var needsOverdraft = _buffers.Exists(static buffer => buffer.NeedsOverdraft);
        if (_bytes <= GuaranteedBytes && !needsOverdraft)
            ReturnOverdraft();
        if (needsOverdraft && _overdraftEndMs is null)
        {
            await budget.Overdraft.WaitAsync(cancellation);
            _overdraftEndMs = client.TimeProvider.SteadyMs() + OverdraftTurnMs;
        }
        SendFetches();
        if (_fetchesByBroker.Count == 0)
            return;
        Task response = Task.WhenAny(_fetchesByBroker.Values.Select(static fetch => fetch.Response));
        await Background.WhenEnded(response.WaitAsync(timeout, client.TimeProvider, cancellation));
        cancellation.ThrowIfCancellationRequested();
        foreach (var (broker, fetch) in _fetchesByBroker.Where(static one => one.Value.Response.IsCompleted).ToList())
        {
            _fetchesByBroker.Remove(broker);
            await AcceptAsync(fetch, cancellation);
        }
    }

    /// <summary>Drops all buffered records. The next poll fetches them again.</summary>
    public void Release()
    {
        ReturnOverdraft();
        _fetchesByBroker.Clear();
        foreach (var buffer in _buffers)
        {
            buffer.Position = buffer.NextOffset;
            buffer.IsFetching = false;
            buffer.Records.Clear();
            buffer.Records.TrimExcess();
            Count(buffer, -buffer.Bytes);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Release();
        await _closing.CancelAsync();
        await Fetcher.DisposeAsync();
        _closing.Dispose();
    }

    private static ReadOnlyMemory<byte>? Copy(ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is null)
            return null;
        return bytes.Value.ToArray();
    }

    private static RawRecord Copy(TopicPartition partition, in Record record)
    {
        var headers = record.Headers.Count == 0 ? [] : record.Headers.ToArray();
        for (var index = 0; index < headers.Length; index++)
            headers[index] = new RecordHeader(headers[index].Key, Copy(headers[index].Value));
        return new(partition, record.Offset, record.Timestamp, Copy(record.Key), Copy(record.Value), headers);
    }

    private void SendFetches()
    {
        var open = _buffers.Where(static buffer => !buffer.IsFetching && buffer.Position < buffer.End);
        foreach (var led in open.GroupBy(buffer => Fetcher.LeaderOf(buffer.Partition)))
        {
            var empty = led.Where(static one => one.Records.Count == 0).OrderBy(static one => one.LastFill).ToList();
            // A fetch that waits for new records would delay the next fetch of the broker's other partitions.
            var wouldDelayOthers = empty.Count < led.Count()
                && !empty.Exists(static buffer => buffer.NeedsFetch || buffer.IsAwaited);
            if (wouldDelayOthers || _fetchesByBroker.ContainsKey(led.Key))
                continue;
            var offsets = new OrderedDictionary<TopicPartition, long>();
            foreach (var buffer in empty)
            {
                buffer.IsFetching = true;
                offsets.Add(buffer.Partition, buffer.Position);
            }
            _fetchesByBroker[led.Key] = new(empty, Fetcher.FetchAsync(offsets, PartitionFetchBytes, _closing.Token));
        }
    }

    private async Task AcceptAsync(Fetch fetch, CancellationToken cancellation)
    {
        foreach (var buffer in fetch.Buffers)
        {
            buffer.IsFetching = false;
            buffer.NeedsOverdraft = false;
        }
        try
        {
            using var fetched = await fetch.Response;
            foreach (var buffer in fetch.Buffers)
                Fill(buffer, fetched);
        }
        catch (KafkaException error) when (error.Code.IsRetriable() && error.Code != ErrorCode.CorruptMessage)
        {
            // A query outlasts an outage of the cluster.
            await Task.Delay(TimeSpan.FromMilliseconds(client.RetryBackoffMs), client.TimeProvider, cancellation);
        }
    }

    private void Fill(PartitionBuffer buffer, FetchedBatches fetched)
    {
        // A bounded query must reach its end offset, even if a new leader reports a lower one for a while.
        if (buffer.End == long.MaxValue)
            buffer.ReadableEnd = fetched.Partitions[buffer.Partition].LastStableOffset;
        foreach (var batch in fetched.CommittedOf(buffer.Partition))
        {
            if (!HasRoom(buffer) || !TryAddAll(buffer, batch))
                return;
        }
        buffer.Position = Math.Max(buffer.Position, fetched.NextOffsetOf(buffer.Partition));
    }

    private bool TryAddAll(PartitionBuffer buffer, RecordBatch batch)
    {
        buffer.LastFill = ++_fills;
        using var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
        while (records.MoveNext())
        {
            if (records.Current.Offset < buffer.Position)
                continue;
            buffer.Position = records.Current.Offset;
            if (buffer.Position >= buffer.End || !HasRoom(buffer))
                return false;
            var size = (records.Current.Key?.Length ?? 0) + (records.Current.Value?.Length ?? 0);
            // The last record of a share may exceed it, but only by so much.
            if (budget.IsExceeded && _overdraftEndMs is null && _bytes + size > 2 * GuaranteedBytes)
            {
                buffer.NeedsOverdraft = buffer.Records.Count == 0;
                return false;
            }
            var record = Copy(buffer.Partition, records.Current);
            buffer.Records.Enqueue(record);
            buffer.Position++;
            Count(buffer, record.Size);
        }
        return true;
    }

    private bool HasRoom(PartitionBuffer buffer)
    {
        if (!budget.IsExceeded)
            return buffer.Bytes < Math.Min(MaxPartitionBytes, MaxBytes / _buffers.Count);
        return needsAllPartitions ? buffer.Bytes <= GuaranteedBytes / _buffers.Count : _bytes < GuaranteedBytes;
    }

    private void ReturnOverdraft()
    {
        if (_overdraftEndMs is not null)
            budget.Overdraft.Release();
        _overdraftEndMs = null;
    }

    private void Count(PartitionBuffer buffer, long bytes)
    {
        buffer.Bytes += bytes;
        _bytes += bytes;
        budget.Add(bytes);
    }

    private sealed record Fetch(List<PartitionBuffer> Buffers, Task<FetchedBatches> Response);
}
