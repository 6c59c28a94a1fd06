namespace Platform.Operations.Monitoring;

/// <summary>The progress of a group since its consumers were last started, which can be within one run.</summary>
/// <param name="AtMs">The first sample that had these consumers, in ms since 1970.</param>
internal readonly record struct ConsumerStart(long AtMs)
{
    /// <summary>Whether these consumers have advanced each partition of their topics that has lag.</summary>
    public bool HasAdvanced { get; private init; }

    /// <summary>Their topics; null until they have an assignment. A job can start one consumer per topic.</summary>
    private HashSet<string>? Topics { get; init; }

    public ConsumerStart Next(IReadOnlyList<GroupPartition> partitions)
    {
        if (HasAdvanced)
            return this;
        var assigned = partitions.Where(static one => one.Owner is not null).Select(static one => one.Partition.Topic)
            .ToHashSet();
        var topics = assigned.Count > 0 ? assigned : Topics;
        var startedAtMs = AtMs;
        var hasAdvanced = partitions.Count > 0 && partitions
            .Where(partition => topics is null || topics.Contains(partition.Partition.Topic))
            .All(partition => partition.MinLag == 0 || partition.MovedAtMs >= startedAtMs);
        return this with { Topics = topics, HasAdvanced = hasAdvanced };
    }
}
