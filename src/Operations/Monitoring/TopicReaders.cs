namespace Platform.Operations.Monitoring;

/// <summary>Who reads a topic.</summary>
/// <param name="Groups">Number of groups.</param>
/// <param name="Lag">Records of it that they have still to read; null instead of 0 if some lag is unknown.</param>
public readonly record struct TopicReaders(int Groups, long? Lag)
{
    internal static Dictionary<string, TopicReaders> Count(IEnumerable<GroupState> groups)
    {
        var readers = new Dictionary<string, TopicReaders>(StringComparer.Ordinal);
        foreach (var group in groups)
            foreach (var topic in group.Partitions.GroupBy(row => row.Partition.Topic, StringComparer.Ordinal))
            {
                var before = readers.GetValueOrDefault(topic.Key, new TopicReaders(0, 0));
                var lag = GroupPartition.SumLag(topic);
                var known = (before.Lag ?? 0) + (lag ?? 0);
                var isUnknown = known == 0 && (before.Lag is null || lag is null);
                readers[topic.Key] = new TopicReaders(before.Groups + 1, isUnknown ? null : known);
            }
        return readers;
    }
}
