namespace Platform.Operations.Admin;

/// <summary>Partitions in a sentence.</summary>
internal static class PartitionNames
{
    private const int MostNamed = 10;

    /// <summary>Their names; of many only the first ones, and how many more there are.</summary>
    public static string InWords(IReadOnlyCollection<TopicPartition> partitions) =>
        string.Join(", ", partitions.Order().Take(MostNamed))
        + (partitions.Count > MostNamed ? $" and {partitions.Count - MostNamed} more" : "");
}
