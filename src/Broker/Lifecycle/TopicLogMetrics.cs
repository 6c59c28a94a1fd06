using Platform.Broker.Observability;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>What topics take on the disks of a node: enough for most questions where partitions are too many to be told one by one.</summary>
internal sealed class TopicLogMetrics : NodeMetrics
{
    public TopicLogMetrics(MetricsOwner owner, LogManager logs)
        : base(owner) =>
        Gauges("platform_topic_log_bytes", "Size of the topic's logs on this broker, in bytes.", ["topic"],
            () => Sizes(logs), static topic => [topic.Name], static topic => topic.Bytes);

    // Logs come in the order of their topics.
    private static List<(string Name, long Bytes)> Sizes(LogManager logs)
    {
        var topics = new List<(string Name, long Bytes)>();
        foreach (var log in logs.Logs)
        {
            if (topics.Count == 0 || topics[^1].Name != log.TopicPartition.Topic)
                topics.Add((log.TopicPartition.Topic, 0));
            topics[^1] = (topics[^1].Name, topics[^1].Bytes + log.SizeInBytes);
        }
        return topics;
    }
}
