namespace Platform.Streams.Topologies;

/// <summary>Steps that are connected without a topic between them. A task runs them for one partition of each source topic.</summary>
internal sealed class Subtopology(string id, IReadOnlyList<Step> steps)
{
    public string Id => id;

    /// <summary>Each step comes after its parents.</summary>
    public IReadOnlyList<Step> Steps => steps;

    public IReadOnlyList<TopicUse> Sources { get; } =
    [
        .. steps.Select(static step => step.Source).OfType<TopicUse>().GroupBy(static topic => topic.Name)
            .Select(static uses => uses.First() with { StartsAtEarliest = uses.Any(static use => use.StartsAtEarliest) }),
    ];

    public IReadOnlyList<TopicUse> Sinks { get; } = [.. steps.Select(static step => step.Sink).OfType<TopicUse>().Distinct()];

    public IReadOnlyList<string> StateNames { get; } = [.. steps.Select(static step => step.StateName).OfType<string>()];

    /// <summary>Whether a stateful step reads a topic of the user without a repartition, and so relies on where its producers put the keys.</summary>
    public bool ReliesOnPartitioningOf(string topic) =>
        steps.Any(step => (step.IsJoin || step.StateName is not null) && step.Inputs.Any(input => input.Name == topic && !input.IsInternal));

    /// <summary>Disjoint sets of source topics that must have equal partition counts.</summary>
    public List<HashSet<string>> CopartitionGroups()
    {
        var groups = new List<HashSet<string>>();
        foreach (var join in steps.Where(static step => step.IsJoin))
        {
            var group = join.Inputs.Select(static topic => topic.Name).ToHashSet();
            foreach (var overlapping in groups.FindAll(group.Overlaps))
            {
                groups.Remove(overlapping);
                group.UnionWith(overlapping);
            }
            groups.Add(group);
        }
        return groups;
    }
}
