using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V2.Instances;

/// <summary>
/// The ids of an instance's topics. A consumer keeps its offsets when a topic is created again under the same name, or
/// starts at auto.offset.reset. Either way it would skip records of the new topic.
/// </summary>
internal sealed class KnownTopics
{
    private readonly Dictionary<string, Uuid> _ids = [];
    private readonly HashSet<string> _replaced = [];

    public void Restore(StoredPosition position)
    {
        if (Uuid.TryParse(position.TopicId, out var id))
            _ids[position.Topic] = id;
    }

    public StoredPosition WithTopicId(StoredPosition position) =>
        _ids.TryGetValue(position.Topic, out var id) ? position with { TopicId = id.ToString() } : position;

    /// <summary>The topics whose id in the consumer's metadata has changed since the last call.</summary>
    public List<string> FindReplaced(KafkaConsumer consumer)
    {
        var current = consumer.Subscription.Concat(consumer.Assignment.Select(partition => partition.Topic)).ToHashSet();
        foreach (var topic in _ids.Keys.Except(current).ToList())
            _ids.Remove(topic);
        _replaced.IntersectWith(current);
        var found = new List<string>();
        foreach (var topic in current)
        {
            var id = consumer.Cluster.Metadata.TopicId(topic);
            if (id == Uuid.Zero)
                continue;
            if (_ids.TryGetValue(topic, out var known) && known != id)
                found.Add(topic);
            _ids[topic] = id;
        }
        _replaced.UnionWith(found);
        return found;
    }

    /// <summary>Starts the newly assigned partitions of a replaced topic at their committed offset, or else at the beginning.</summary>
    public async Task SeekInReplacedAsync(
        KafkaConsumer consumer, IEnumerable<TopicPartition> assigned, CancellationToken cancellation)
    {
        var partitions = assigned.Where(partition => _replaced.Contains(partition.Topic)).ToList();
        if (partitions.Count == 0)
            return;
        var committed = await consumer.CommittedAsync(partitions, cancellation);
        consumer.SeekToBeginning(partitions.Except(committed.Keys));
        foreach (var (partition, offset) in committed)
            consumer.Seek(partition, offset.Offset);
    }
}
