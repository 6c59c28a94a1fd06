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
    private long _fetchedBytes;

    // For the originals of dead letters that have no copy.
    private MessageLoader? _originals;

    /// <summary>The size of all fetched records. A loaded record keeps its whole fetch in memory.</summary>
    public long FetchedBytes => _fetchedBytes + (_originals?.FetchedBytes ?? 0);

    public static IEnumerable<QueueMessage> InLogOrder(IEnumerable<QueueMessage> messages) =>
        messages.OrderBy(static message => (message.IsRedriven, message.Partition, message.Offset));

    /// <exception cref="KafkaException">The partition cannot be read now.</exception>
    public async ValueTask<DeliveredMessage> LoadAsync(QueueMessage message)
    {
        var partition = message.IsRedriven ? queue.DeadLetters : new(queue.Topic, message.Partition);
        if (_failures.TryGetValue(partition, out var failure))
            throw failure;
        if (partition != _partition || message.Offset < _fetched.Start || message.Offset >= _fetched.End)
            await FetchAsync(message.IsRedriven ? proxy : caller, partition, message.Offset);
        if (!_records.TryGetValue(message.Offset, out var record) || record.Timestamp != message.TimestampMs)
            return Deleted(message, partition);
        if (!message.IsRedriven)
            return new DeliveredMessage(message, record);
        if (DeadLetterRecord.Parse(queue, record) is not { Original: var original } letter)
            return Deleted(message, partition);
        var redriven = new DeliveredMessage(message, original, letter.Redrives + 1) { IsDeleted = !letter.HasCopy };
        if (letter.HasCopy || original.TopicPartition.Topic != queue.Topic)
            return redriven;
        // An undelete or a restore may have brought the original back.
        _originals ??= new MessageLoader(queue, caller, proxy);
        var location = new QueueMessage(original.TopicPartition.Partition, original.Offset, original.Timestamp);
        return await _originals.LoadAsync(location) with { Message = message, Redrives = redriven.Redrives };
    }

    private static DeliveredMessage Deleted(QueueMessage message, TopicPartition partition) =>
        new(message, new() { TopicPartition = partition, Offset = message.Offset, Timestamp = message.TimestampMs })
        {
            IsDeleted = true,
        };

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
            _fetchedBytes += records.Sum(static record => (long)record.Size);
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
