using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Topics;

/// <summary>Describes the effects of deleting topics or their records, with current figures.</summary>
internal static class TopicLosses
{
    public static IReadOnlyList<string> Of(ClusterSnapshot? cluster, IReadOnlyList<string> names)
    {
        var topics = names.Select(name => cluster?.Topic(name)).OfType<TopicState>().ToList();
        if (topics.Count == 0)
            return [];
        var records = topics.TrueForAll(topic => topic.Messages is not null)
            ? $"About {Words.Count(topics.Sum(topic => topic.Messages ?? 0), "record")}" : "An unknown number of records";
        var size = topics.TrueForAll(topic => topic.SizeBytes is not null)
            ? $", {Fmt.Bytes(topics.Sum(topic => topic.SizeBytes))} on disk across all replicas" : "";
        var losses = new List<string> { $"{records}{size}." };
        if (topics.Sum(topic => topic.MessagesPerSecond) is > 0 and var rate)
            losses.Add($"Producers are still writing records at {Fmt.Rate(rate)}.");
        return [.. losses, .. Consumers(cluster, names)];
    }

    /// <summary>The contents of a deleted topic, as the start of a sentence.</summary>
    public static string Of(DeletedTopicListing topic)
    {
        var partitions = Words.Count(topic.Partitions, "partition");
        return topic.Records is { } records
            ? $"About {Words.Count(records, "record")} ({Fmt.Bytes(topic.SizeBytes)}) in {partitions}"
            : $"An unknown number of records in {partitions}";
    }

    /// <summary>The consumer groups of the topics and their lag on them.</summary>
    public static IReadOnlyList<string> Consumers(ClusterSnapshot? cluster, IReadOnlyList<string> names)
    {
        var topics = names.ToHashSet(StringComparer.Ordinal);
        var groups = cluster?.Groups.Where(group => group.Partitions.Any(row => topics.Contains(row.Partition.Topic))).ToList() ?? [];
        if (groups.Count == 0)
            return [];
        var lag = GroupPartition.SumLag(groups.SelectMany(group => group.Partitions).Where(row => topics.Contains(row.Partition.Topic)));
        return [$"{Words.Count(groups.Count, "consumer group")}: {Words.Names(groups.Select(group => group.GroupId))}. "
            + $"The consumer lag is {(lag is null ? "unknown" : Fmt.Count(lag))}."];
    }
}
