using Platform.Api.RestProxy.Queues.State;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Reads the records of messages again. A redriven message needs its dead letter or its original.</summary>
/// <param name="queue">The queue.</param>
/// <param name="caller">The connections for the queue's topic.</param>
/// <param name="proxy">The connections for the dead-letter topic.</param>
internal sealed class MessageLoader(QueueDefinition queue, KafkaCluster caller, KafkaCluster proxy)
{
    private readonly RecordCache _originals = new(caller);
    private readonly RecordCache _letters = new(proxy);

    public long FetchedBytes => _originals.FetchedBytes + _letters.FetchedBytes;

    public static IEnumerable<QueueMessage> InLogOrder(IEnumerable<QueueMessage> messages) =>
        messages.OrderBy(static message => (message.LetterOffset, message.Partition, message.Offset));

    /// <exception cref="KafkaException">A partition cannot be read now.</exception>
    public async ValueTask<DeliveredMessage> LoadAsync(QueueMessage message)
    {
        var letter = message.IsRedriven ? await FindLetterAsync(message) : null;
        var redrives = message.IsRedriven ? (letter?.Redrives ?? 0) + 1 : 0;
        if (letter is { HasCopy: true })
            return new(message, letter.Original, redrives);
        var partition = new TopicPartition(queue.Topic, message.Partition);
        if (await _originals.FindAsync(partition, message.Offset) is { } record && IsRecordOf(message, record))
            return new(message, record, redrives);
        var location = new ConsumeResult
        {
            TopicPartition = partition,
            Offset = message.Offset,
            Timestamp = message.TimestampMs,
        };
        return new(message, location, redrives) { IsDeleted = true };
    }

    private static bool IsRecordOf(in QueueMessage message, in ConsumeResult record) =>
        record.TopicPartition.Partition == message.Partition && record.Offset == message.Offset
        && record.Timestamp == message.TimestampMs;

    private async ValueTask<DeadLetterRecord?> FindLetterAsync(QueueMessage message)
    {
        try
        {
            if (await _letters.FindAsync(queue.DeadLetters, message.LetterOffset) is not { } stored)
                return null;
            var letter = DeadLetterRecord.Parse(queue, stored);
            return letter is not null && IsRecordOf(message, letter.Original) ? letter : null;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnknownTopicOrPartition)
        {
            return null;
        }
    }
}
