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

    /// <summary>The offset after the last complete batch, or 0 if there is none.</summary>
    public long NextOffsetOf(TopicPartition partition)
    {
        var next = 0L;
        foreach (var batch in RecordBatches.In(Partitions[partition].Records.Memory))
            next = batch.Header.NextOffset;
        return next;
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
/// between polls, which is too much for each query of a client. This retains nothing.
/// </summary>
internal sealed class BatchFetcher : IAsyncDisposable
{
    /// <summary>With its headers, a response fits into a pooled array of 1 MiB. A larger batch comes alone.</summary>
    public const int MaxBytes = 1_000_000;

    private const int MaxWaitMs = 500;
    private const short LastVersionWithNames = 12;

    private readonly KafkaCluster _cluster;

    public BatchFetcher(ClientOptions options)
    {
        _cluster = new KafkaCluster(options);
        _cluster.MetadataCache.AllowAutoTopicCreation = false;
        Admin = new AdminClient(_cluster);
    }

    /// <summary>Shares the connections and the credentials of the fetcher.</summary>
    public AdminClient Admin { get; }

    /// <summary>The id of the last known leader, or -1.</summary>
    public int LeaderOf(TopicPartition partition) => _cluster.Metadata.LeaderOf(partition)?.Id ?? -1;

    /// <summary>Waits briefly if there are no records. Earlier partitions get the room in the response first.</summary>
    /// <exception cref="StreamsException">An offset is no longer in its log.</exception>
    public async Task<FetchedBatches> FetchAsync(
        OrderedDictionary<TopicPartition, long> offsets, int partitionBytes, CancellationToken cancellation)
    {
        var fetched = new FetchedBatches();
        var requests = new LeaderRequests<FetchResponse.PartitionData>(_cluster);
        var results = await requests.RunAsync([.. offsets.Keys], async (node, partitions, token) =>
        {
            var connection = await _cluster.ConnectAsync(Destination.Node(node), ConnectionUse.Fetch, token);
            var request = RequestFor(partitions, offsets, partitionBytes);
            var pooled = await connection.SendPooledAsync(request, new(MaxVersion: LastVersionWithNames), token);
            fetched.Buffers.Enqueue(pooled);
            KafkaException.ThrowIfError(pooled.Response.ErrorCode, $"fetch from broker {node}");
            var found = FetchExchange.ByPartition(pooled.Response, _cluster.Metadata);
            // A broker responds to a throttled fetch without partitions.
            foreach (var partition in partitions)
                found.TryAdd(partition, new() { ErrorCode = ErrorCode.OffsetNotAvailable });
            return found.ToDictionary(static data => data.Key, static data => (data.Value.ErrorCode, data.Value));
        }, cancellation);
        foreach (var (partition, offset) in offsets)
        {
            var (error, data) = results[partition];
            if (error == ErrorCode.OffsetOutOfRange)
            {
                throw new StreamsException($"The records of {partition} at offset {offset} were deleted before the "
                    + "query read them, so its result would be incomplete. Run the query again.");
            }
            KafkaException.ThrowIfError(error, $"fetch from {partition}");
            fetched.Partitions.Add(partition, data);
        }
        return fetched;
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private FetchRequest RequestFor(
        IEnumerable<TopicPartition> partitions, OrderedDictionary<TopicPartition, long> offsets, int partitionBytes)
    {
        var topics = partitions.OrderBy(offsets.IndexOf).GroupBy(
            static partition => partition.Topic,
            partition => new FetchRequest.FetchPartition
            {
                Partition = partition.Partition,
                CurrentLeaderEpoch = _cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1,
                FetchOffset = offsets[partition],
                PartitionMaxBytes = partitionBytes,
            },
            static (name, wanted) => new FetchRequest.FetchTopic { Topic = name, Partitions = [.. wanted] });
        return new FetchRequest
        {
            MaxWaitMs = MaxWaitMs,
            MinBytes = 1,
            MaxBytes = MaxBytes,
            IsolationLevel = (sbyte)IsolationLevel.ReadCommitted,
            Topics = [.. topics],
        };
    }
}
