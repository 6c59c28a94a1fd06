using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Streams.Runtime;

/// <summary>The batches of one fetch. Their memory returns to a pool when this is disposed.</summary>
internal sealed class FetchedBatches : IDisposable
{
    public Dictionary<TopicPartition, FetchResponse.PartitionData> Partitions { get; } = [];

    public ConcurrentQueue<IDisposable> Buffers { get; } = [];

    /// <summary>The time to wait if a quota made a broker respond without partitions.</summary>
    public TimeSpan Throttle { get; set; }

    /// <summary>The offset after the last complete batch, or 0 if there is none.</summary>
    public long NextOffsetOf(TopicPartition partition) => LastBatchOf(partition)?.NextOffset ?? 0;

    public RecordBatchHeader? LastBatchOf(TopicPartition partition)
    {
        RecordBatchHeader? last = null;
        foreach (var batch in RecordBatches.In(Partitions[partition].Records.Memory))
            last = batch.Header;
        return last;
    }

    /// <summary>Whether offsets after <paramref name="start"/> have no record, as compaction leaves them.</summary>
    public bool HasGaps(TopicPartition partition, long start)
    {
        foreach (var batch in RecordBatches.In(Partitions[partition].Records.Memory))
        {
            if (batch.Header.BaseOffset > start || batch.Header.RecordCount <= batch.Header.LastOffsetDelta)
                return true;
            start = batch.Header.NextOffset;
        }
        return false;
    }

    /// <summary>Lists the batches without transaction markers and aborted transactions.</summary>
    public IEnumerable<RecordBatch> CommittedOf(TopicPartition partition)
    {
        var data = Partitions[partition];
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        var place = partition.ToString();
        foreach (var batch in RecordBatches.In(data.Records.Memory))
        {
            batch.EnsureValidCrc(place);
            if (!aborted.Hides(batch))
                yield return batch;
        }
    }

    public void Dispose()
    {
        while (Buffers.TryDequeue(out var buffer))
            buffer.Dispose();
    }
}

/// <summary>
/// Fetches committed batches by offset. A consumer retains several megabytes of responses and decompressed records
/// between polls, which is too much for each query of a client. This retains no records.
/// </summary>
internal sealed class BatchFetcher : IAsyncDisposable
{
    /// <summary>With its headers, a response fits into a pooled array of 1 MiB. A larger batch comes alone.</summary>
    public const int MaxBytes = 1_000_000;

    private const int MaxWaitMs = 500;

    private readonly KafkaCluster _cluster;

    /// <summary>With the leader epoch of the last fetched batch, a new leader reports a truncation.</summary>
    private readonly ConcurrentDictionary<TopicPartition, RecordBatchHeader> _lastBatches = new();

    /// <summary>The id of each topic at its first fetch. Offsets mean nothing in a new topic of that name.</summary>
    private readonly ConcurrentDictionary<string, Uuid> _topicIds = new();

    public BatchFetcher(ClientOptions options)
        : this(new AdminClient(options))
    {
    }

    /// <summary>Uses connections that stay open when the fetcher is disposed.</summary>
    public BatchFetcher(KafkaCluster cluster)
        : this(new AdminClient(cluster))
    {
    }

    private BatchFetcher(AdminClient admin)
    {
        Admin = admin;
        _cluster = admin.Cluster;
        _cluster.MetadataCache.AllowAutoTopicCreation = false;
    }

    public IsolationLevel Isolation { get; init; } = IsolationLevel.ReadCommitted;

    /// <summary>Shares the connections and the credentials of the fetcher.</summary>
    public AdminClient Admin { get; }

    /// <summary>The id of the last known leader, or -1.</summary>
    public int LeaderOf(TopicPartition partition) => _cluster.Metadata.LeaderOf(partition)?.Id ?? -1;

    /// <summary>Waits briefly if there are no records. Earlier partitions get the room in the response first.</summary>
    /// <exception cref="StreamsException">An offset is no longer in its log, or a topic was replaced.</exception>
    public async Task<FetchedBatches> FetchAsync(
        OrderedDictionary<TopicPartition, long> offsets, int partitionBytes, CancellationToken cancellation)
    {
        while (true)
        {
            var fetched = new FetchedBatches();
            var results = await SendAsync(offsets, partitionBytes, fetched, cancellation);
            if (fetched.Throttle == TimeSpan.Zero)
            {
                foreach (var (partition, offset) in offsets)
                    Accept(fetched, partition, offset, results[partition].Error, results[partition].Data);
                return fetched;
            }
            fetched.Dispose();
            await Task.Delay(fetched.Throttle, _cluster.Options.TimeProvider, cancellation);
        }
    }

    public ValueTask DisposeAsync() => Admin.DisposeAsync();

    private Task<IReadOnlyDictionary<TopicPartition, (ErrorCode Error, FetchResponse.PartitionData Data)>> SendAsync(
        OrderedDictionary<TopicPartition, long> offsets, int partitionBytes, FetchedBatches fetched,
        CancellationToken cancellation)
    {
        var reader = new BatchReader(MaxBytes, MaxWaitMs)
        {
            PartitionMaxBytes = partitionBytes,
            ReadsCommitted = Isolation == IsolationLevel.ReadCommitted,
        };
        var requests = new LeaderRequests<FetchResponse.PartitionData>(_cluster);
        return requests.RunAsync([.. offsets.Keys], async (node, partitions, token) =>
        {
            var connection = await _cluster.ConnectAsync(Destination.Node(node), ConnectionUse.Fetch, token);
            var positions = partitions.OrderBy(offsets.IndexOf).Select(one => PositionOf(one, offsets[one]));
            var response = await reader.FetchAsync(connection, [.. positions], token);
            fetched.Buffers.Enqueue(response);
            var found = response.Partitions;
            // Throttling is not an error, because it can last longer than the timeout of the retries.
            var isThrottled = found.Count == 0 && response.ThrottleTimeMs > 0;
            if (isThrottled)
                fetched.Throttle = TimeSpan.FromMilliseconds(response.ThrottleTimeMs);
            var missing = isThrottled ? ErrorCode.None : ErrorCode.OffsetNotAvailable;
            foreach (var partition in partitions)
                found.TryAdd(partition, new() { ErrorCode = missing });
            return found.ToDictionary(static data => data.Key, static data => (data.Value.ErrorCode, data.Value));
        }, cancellation);
    }

    private void Accept(
        FetchedBatches fetched, TopicPartition partition, long offset, ErrorCode error,
        FetchResponse.PartitionData data)
    {
        if (error == ErrorCode.OffsetOutOfRange)
        {
            throw new StreamsException($"The records of {partition} at offset {offset} were deleted before the "
                + "query read them, so its result would be incomplete. Run the query again.");
        }
        KafkaException.ThrowIfError(error, $"fetch from {partition}");
        if (data.DivergingEpoch is { EndOffset: >= 0 and var end })
        {
            throw new StreamsException($"{partition} was truncated to offset {end} or deleted while the query was "
                + "reading it. Run the query again.");
        }
        fetched.Partitions.Add(partition, data);
        if (fetched.LastBatchOf(partition) is { } last)
            _lastBatches[partition] = last;
    }

    // A broker rejects the id of a deleted topic, and the retry then finds the new id in the metadata.
    private Uuid IdOf(string topic)
    {
        var id = _cluster.Metadata.TopicId(topic);
        if (id == Uuid.Zero)
            return _topicIds.GetValueOrDefault(topic);
        if (_topicIds.GetOrAdd(topic, id) != id)
            throw new StreamsException($"The topic '{topic}' was deleted while the query was reading it.");
        return id;
    }

    private FetchPosition PositionOf(TopicPartition partition, long offset)
    {
        var continues = _lastBatches.TryGetValue(partition, out var last) && offset <= last.NextOffset;
        var leaderEpoch = _cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1;
        return new(partition, offset, IdOf(partition.Topic), leaderEpoch, continues ? last.PartitionLeaderEpoch : -1);
    }
}
