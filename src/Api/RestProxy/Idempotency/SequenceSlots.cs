using System.Collections.Concurrent;
using Platform.Api.Kafka;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>
/// A caller's unused sequence numbers, by partition. A producer id is lent to one batch at a time, because a leader
/// recognizes only its latest batches. No slot is ever lent twice.
/// </summary>
internal sealed class SequenceSlots(ClusterGateway gateway)
{
    private readonly ConcurrentDictionary<TopicPartition, ConcurrentStack<SequenceSlot>> _unused = new();

    public Task<SequenceSlot> TakeAsync(TopicPartition partition) =>
        _unused.TryGetValue(partition, out var slots) && slots.TryPop(out var slot)
            ? Task.FromResult(slot)
            : SequencedBatch.NewSlotAsync(gateway.Admin.Cluster);

    /// <summary>Adds the slot that follows a stored batch, once no retry needs to send that batch again.</summary>
    public void Add(TopicPartition partition, SequenceSlot slot) => _unused.GetOrAdd(partition, _ => new()).Push(slot);

    /// <summary>Forgets the slots of a partition whose leader has lost the state of their producers.</summary>
    public void Clear(TopicPartition partition) => _unused.TryRemove(partition, out _);
}
