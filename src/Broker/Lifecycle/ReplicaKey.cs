namespace Platform.Broker.Lifecycle;

/// <summary>
/// Orders <see cref="ReplicaTasks"/>. The name connects a deleted topic with a new one. The ids connect it with itself
/// after an undelete under another name.
/// </summary>
internal readonly record struct ReplicaKey(string? Topic, Uuid TopicId, int Partition)
{
    public static ReplicaKey ByName(TopicPartition partition) => new(partition.Topic, Uuid.Zero, partition.Partition);

    public static ReplicaKey ById(Uuid topicId, int partition) => new(null, topicId, partition);

    /// <summary>The keys for the partition's name and for each id that its topic has had.</summary>
    public static ReplicaKey[] AllOf(TopicPartition partition, TopicImage? topic) =>
        [ByName(partition), .. topic?.AllIds.Select(id => ById(id, partition.Partition)) ?? []];
}
