using Platform.Cluster.Metadata;
using static Platform.Cluster.Diagnosis.ClusterEventKind;

namespace Platform.Cluster.Diagnosis;

/// <summary>Topics that come, grow and go.</summary>
internal static class TopicExplainer
{
    internal static IEnumerable<(ClusterEventKind Kind, Func<ClusterEvent> Tell)> Explain(TopicsDelta topics, long nowMs)
    {
        foreach (var topic in topics.Deleted.Values)
            yield return (TopicDeleted, () => new(nowMs, TopicDeleted, topic.Name,
                $"topic {topic.Name} was deleted, with {Count(topic.Partitions.Count)}", $"{TopicDeleted}:{topic.Id}"));
        foreach (var topic in topics.Changes.Values)
        {
            var (before, now) = (topic.Image.Partitions.Count, topic.Apply().Partitions);
            if (topics.Image.Find(topic.Id) is null)
                yield return (TopicCreated, () => new(nowMs, TopicCreated, topic.Name,
                    $"topic {topic.Name} was created with {Count(now.Count)} and replication factor {now[0].Replicas.Count}",
                    $"{TopicCreated}:{topic.Id}"));
            else if (now.Count > before)
                yield return (PartitionsAdded, () => new(nowMs, PartitionsAdded, topic.Name,
                    $"topic {topic.Name} now has {Count(now.Count)} instead of {before}: keys may map to different partitions from now on",
                    $"{PartitionsAdded}:{topic.Id}@{now.Count}"));
        }
    }

    private static string Count(int partitions) => $"{partitions} partition{(partitions == 1 ? "" : "s")}";
}
