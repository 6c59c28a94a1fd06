using Platform.Api.RestProxy.Queues.State;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Reads the records of some messages again. In log order, neighbors share one fetch.</summary>
/// <param name="queue">The queue.</param>
/// <param name="caller">The connections for the queue's topic.</param>
/// <param name="proxy">The connections for the dead-letter topic.</param>
internal sealed class MessageLoader(QueueDefinition queue, KafkaCluster caller, KafkaCluster proxy)
{
    private const int FetchBytes = 128 * 1024;

    private readonly Dictionary<TopicPartition, KafkaException> _failures = [];
    private TopicPartition _partition;
    private OffsetRange _fetched;
    private Dictionary<long, ConsumeResult> _records = [];

    /// <summary>The size of all fetched records. A loaded record keeps its whole fetch in memory.</summary>
    public long FetchedBytes { get; private set; }

    public static IEnumerable<QueueMessage> InLogOrder(IEnumerable<QueueMessage> messages) =>
        messages.OrderBy(static message => (message.IsRedriven, message.Partition, message.Offset));

    public TopicPartition PartitionOf(in QueueMessage message) =>
        message.IsRedriven ? queue.DeadLetters : new(queue.Topic, message.Partition);

    /// <summary>Returns null if the record is no longer in the log.</summary>
    /// <exception cref="KafkaException">The partition cannot be read now.</exception>
    public async ValueTask<DeliveredMessage?> LoadAsync(QueueMessage message)
    {
        var partition = PartitionOf(message);
        if (_failures.TryGetValue(partition, out var failure))
            throw failure;
        if (partition != _partition || message.Offset < _fetched.Start || message.Offset >= _fetched.End)
            await FetchAsync(message.IsRedriven ? proxy : caller, partition, message.Offset);
        if (!_records.TryGetValue(message.Offset, out var record) || record.Timestamp != message.TimestampMs)
            return null;
        if (!message.IsRedriven)
            return new DeliveredMessage(message, record);
        return DeadLetterRecord.Parse(queue, record) is { } letter
            ? new DeliveredMessage(message, letter.Original, letter.Redrives + 1)
            : null;
    }

    private async Task FetchAsync(KafkaCluster cluster, TopicPartition partition, long offset)
    {
        try
        {
            var (records, nextOffset) = await ExistsAsync(cluster, partition)
                ? await RecordLookup.ReadAsync(cluster, partition, offset, FetchBytes, CancellationToken.None)
                : ([], long.MaxValue);
            _partition = partition;
            _fetched = new OffsetRange(offset, nextOffset);
            _records = records.ToDictionary(static record => record.Offset);
            FetchedBytes += records.Sum(static record => (long)DeliveredMessage.SizeOf(record));
        }
        catch (KafkaException error)
        {
            _failures[partition] = error;
            throw;
        }
    }

    // False if the topic was created again with fewer partitions. An offline partition fails without retries, so that
    // its messages do not keep workers from the others.
    private static async Task<bool> ExistsAsync(KafkaCluster cluster, TopicPartition partition)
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
