using Platform.Client;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The group membership of a stream. It commits only what the client has confirmed with its last event id.</summary>
/// <param name="consumer">The member's consumer.</param>
/// <param name="offsets">The group's offsets.</param>
/// <param name="position">What was sent to the client. It starts as what the client has confirmed.</param>
/// <param name="topic">The name of the topic.</param>
internal sealed class StreamMember(KafkaConsumer consumer, GroupOffsets offsets, PositionVector position, string topic)
    : IRebalanceListener
{
    private readonly Dictionary<int, long> _confirmed = new(position.Next);

    /// <summary>Commits what was sent, although the client may never handle it.</summary>
    public async Task CommitSentAsync(CancellationToken cancellation)
    {
        try
        {
            await consumer.CommitAsync(cancellation);
        }
        catch (KafkaException error) when (GroupOffsets.IsRebalance(error.Code))
        {
            // The next commit covers these records, or the next owner of their partition delivers them again.
        }
    }

    public async ValueTask OnPartitionsAssignedAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        position.Member = new GroupMemberId(consumer.MemberId, consumer.Generation);
        var committed = await offsets.CommittedAsync(cancellation);
        foreach (var partition in partitions.Select(one => one.Partition))
        {
            var next = Math.Max(committed.GetValueOrDefault(partition, -1), position.Next.GetValueOrDefault(partition, -1));
            if (next < 0)
            {
                // The partition was added after the stream had opened, so all of it is new.
                consumer.SeekToBeginning([new TopicPartition(topic, partition)]);
                continue;
            }
            position.Advance(partition, next);
            consumer.Seek(new TopicPartition(topic, partition), next);
        }
        var own = _confirmed.Where(one => partitions.Contains(new TopicPartition(topic, one.Key))).ToDictionary();
        await offsets.TryCommitAsync(own, position.Member, renews: true, cancellation);
    }

    // The position keeps these partitions: the client still gets everything that was sent of them.
    public ValueTask OnPartitionsRevokedAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        ValueTask.CompletedTask;
}
