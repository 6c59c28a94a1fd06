using Platform.Cluster.Replication;

namespace Platform.Operations.Diagnosis;

/// <summary>What only somebody who asks finds out about brokers.</summary>
/// <param name="BytesPerSecond">How fast a broker may copy what is throttled, where that is set.</param>
/// <param name="Sizes">Bytes of the copies that a broker has.</param>
/// <param name="Throttled">Copies that are, by topic, as its setting lists them: * for all, or partition:broker.</param>
public sealed record BrokerDetails(
    IReadOnlyDictionary<int, long> BytesPerSecond, IReadOnlyDictionary<int, IReadOnlyDictionary<TopicPartition, long>> Sizes,
    IReadOnlyDictionary<string, string> Throttled)
{
    /// <summary>Before anybody answered.</summary>
    public static BrokerDetails None { get; } = new(
        new Dictionary<int, long>(), new Dictionary<int, IReadOnlyDictionary<TopicPartition, long>>(), new Dictionary<string, string>());

    /// <summary>True when a broker may copy a partition no faster than its rate.</summary>
    public bool IsThrottled(TopicPartition partition, int broker) =>
        Throttled.TryGetValue(partition.Topic, out var listed) && ThrottledReplicas.Contains(listed.Split(','), partition.Partition, broker);
}
