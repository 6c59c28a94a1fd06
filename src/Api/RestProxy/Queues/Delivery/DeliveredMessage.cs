using Platform.Api.RestProxy.Queues.State;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>A message with its original record.</summary>
/// <param name="Message">The state of the message.</param>
/// <param name="Record">The record as it was in the queue's topic, also after a redrive.</param>
/// <param name="Redrives">How often the message has been redriven.</param>
internal sealed record DeliveredMessage(QueueMessage Message, ConsumeResult Record, int Redrives = 0)
{
    /// <summary>True if the record is no longer in the log. Only its location is set then.</summary>
    public bool IsDeleted { get; init; }

    public static QueueMessage LocationOf(ConsumeResult record) =>
        new(record.TopicPartition.Partition, record.Offset, record.Timestamp);

    /// <summary>The same in every attempt, and after a redrive or a restore. It is valid as a webhook-id.</summary>
    public string IdIn(QueueDefinition queue) => string.Create(CultureInfo.InvariantCulture,
        $"msg_{queue.Id:x}_{Record.TopicPartition.Partition}_{Record.Offset}_{Record.Timestamp:x}");
}
