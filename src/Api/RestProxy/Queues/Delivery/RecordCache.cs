using Platform.Api.RestProxy.Queues.State;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Reads records by offset for one request. In log order, neighbors share one fetch.</summary>
internal sealed class RecordCache(KafkaCluster cluster)
{
    private const int FetchBytes = 128 * 1024;

    private readonly Dictionary<TopicPartition, KafkaException> _failures = [];
    private TopicPartition _partition;
    private OffsetRange _fetched;
    private Dictionary<long, ConsumeResult> _records = [];

    /// <summary>The size of all fetched records. A returned record keeps its whole fetch in memory.</summary>
    public long FetchedBytes { get; private set; }

    /// <summary>Returns null if the log has no record at the offset.</summary>
    /// <exception cref="KafkaException">The partition cannot be read now.</exception>
    public async ValueTask<ConsumeResult?> FindAsync(TopicPartition partition, long offset)
    {
        if (_failures.TryGetValue(partition, out var failure))
            throw failure;
        if (partition != _partition || offset < _fetched.Start || offset >= _fetched.End)
            await FetchAsync(partition, offset);
        return _records.TryGetValue(offset, out var record) ? record : null;
    }

    private async Task FetchAsync(TopicPartition partition, long offset)
    {
        try
        {
            var (records, nextOffset) = await ExistsAsync(partition)
                ? await RecordLookup.ReadAsync(cluster, partition, offset, FetchBytes, CancellationToken.None)
                : ([], long.MaxValue);
            _partition = partition;
            _fetched = new OffsetRange(offset, nextOffset);
            _records = records.ToDictionary(static record => record.Offset);
            FetchedBytes += records.Sum(static record => (long)record.Size);
        }
        catch (KafkaException error)
        {
            _failures[partition] = error;
            throw;
        }
    }

    // False if the topic was created again with fewer partitions. An offline partition fails without retries, so that
    // its messages do not keep workers from the others.
    private async Task<bool> ExistsAsync(TopicPartition partition)
    {
        if (cluster.Metadata.LeaderOf(partition) is not null)
            return true;
        var metadata = await cluster.RefreshMetadataAsync([partition.Topic]);
        var topic = metadata.Topics.GetValueOrDefault(partition.Topic);
        KafkaException.ThrowIfError(topic?.Error ?? ErrorCode.UnknownTopicOrPartition, $"topic {partition.Topic}");
        if (metadata.Partition(partition) is null)
            return false;
        if (metadata.LeaderOf(partition) is null)
            throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{partition}");
        return true;
    }
}
