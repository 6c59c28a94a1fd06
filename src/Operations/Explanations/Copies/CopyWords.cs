namespace Platform.Operations.Explanations.Copies;

/// <summary>What follows from missing copies.</summary>
internal static class CopyWords
{
    /// <summary>A sentence about writes that are refused; empty when none are.</summary>
    public static string Refusal(IReadOnlyCollection<CopyPartition> partitions)
    {
        var refusing = partitions.Where(static partition => partition.RefusesWrites).ToList();
        return refusing.Count == 0 ? "" : $" Writes with acks=all are rejected for {Words.Names(refusing.Select(static partition => partition.Name))}.";
    }

    /// <summary>How many copies the worst partition has.</summary>
    public static IEnumerable<Evidence> InSync(IReadOnlyCollection<CopyPartition> partitions)
    {
        var worst = partitions.MinBy(static partition => partition.InSync.Count - (partition.MinInSync ?? 0))!;
        yield return new($"In-sync replicas of {worst.Name}", $"{worst.InSync.Count}",
            $"{worst.Replicas.Count - worst.Adding.Count}{(worst.MinInSync is { } least ? $", at least {least} for acks=all" : "")}");
    }
}
