using Platform.Cluster.Metadata;
using static Platform.Cluster.Diagnosis.ClusterEventKind;

namespace Platform.Cluster.Diagnosis;

/// <summary>Topics that come, grow and go.</summary>
internal static class TopicExplainer
{
    internal static IEnumerable<(ClusterEventKind Kind, Func<ClusterEvent> Tell)> Explain(
        TopicsDelta topics, MetadataImage after, long nowMs)
    {
        foreach (var topic in topics.Deleted.Values)
            yield return (TopicDeleted, () => new(nowMs, TopicDeleted, topic.Name,
                $"topic {topic.Name} was deleted, with {Count(topic.Partitions.Count)}", Key(TopicDeleted, topic)));
        foreach (var topic in topics.Changes.Values)
        {
            var image = topic.Apply();
            var (before, now) = (topic.Image.Partitions.Count, image.Partitions);
            var isNew = topics.Image.Find(topic.Id) is null;
            if (isNew && image.UndeleteEpochs.Count > 0)
                yield return (TopicUndeleted, () => new(nowMs, TopicUndeleted, topic.Name,
                    $"topic {topic.Name} was undeleted, with {Count(now.Count)}", Key(TopicUndeleted, image)));
            else if (isNew)
                yield return (TopicCreated, () => new(nowMs, TopicCreated, topic.Name,
                    $"topic {topic.Name} was created with {Count(now.Count)} "
                    + $"and replication factor {now[0].Replicas.Count}{Configs(after, topic.Name)}",
                    Key(TopicCreated, image)));
            else if (now.Count > before)
                yield return (PartitionsAdded, () => new(nowMs, PartitionsAdded, topic.Name,
                    $"topic {topic.Name} now has {Count(now.Count)} instead of {before}: keys may map to different partitions from now on",
                    $"{PartitionsAdded}:{topic.Id}@{now.Count}"));
        }
    }

    // A topic keeps its id when it is undeleted, so the id alone does not tell two deletions apart.
    private static string Key(ClusterEventKind kind, TopicImage topic) =>
        topic.UndeleteEpochs is [var epoch, ..] ? $"{kind}:{topic.Id}@{epoch}" : $"{kind}:{topic.Id}";

    private static string Configs(MetadataImage image, string topic)
    {
        var configs = image.Configurations.OfTopic(topic);
        return configs.Count == 0 ? "" : $" ({string.Join(", ", configs.Select(one => $"{one.Key}={one.Value}"))})";
    }

    private static string Count(int partitions) => $"{partitions} partition{(partitions == 1 ? "" : "s")}";
}
