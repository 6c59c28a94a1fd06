namespace Platform.Dashboard.Features.Messages;

/// <summary>The options of a select for a topic's partitions.</summary>
internal static class PartitionOptions
{
    /// <summary>Returns an option with an empty value and the text <paramref name="none"/>, followed by the partition numbers.</summary>
    public static IEnumerable<(string Value, string Text)> Of(int partitions, string none) => Enumerable.Range(0, partitions)
        .Select(partition => partition.ToString(CultureInfo.InvariantCulture)).Select(number => (number, number)).Prepend(("", none));
}
