using Subtopology = Platform.Protocol.Messages.StreamsGroupTopologyValue.Subtopology;
using Wanted = Platform.Protocol.Messages.CreateTopicsRequest.CreatableTopic;

namespace Platform.Cluster.Groups.Streams;

/// <summary>What a topology needs of the cluster as it is.</summary>
internal sealed class TopologyPlan
{
    private readonly Dictionary<string, int> _partitions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _tasks = new(StringComparer.Ordinal);

    private TopologyPlan()
    {
    }

    /// <summary>How many tasks each subtopology has; none while topics are missing.</summary>
    public IReadOnlyDictionary<string, int> Tasks => _tasks;

    /// <summary>All tasks, one by one.</summary>
    public IReadOnlyCollection<StreamsTask> AllTasks =>
        [.. _tasks.SelectMany(static part => Enumerable.Range(0, part.Value).Select(partition => new StreamsTask(part.Key, partition)))];

    /// <summary>Partitions of the topics that tasks read.</summary>
    public IReadOnlyDictionary<string, int> Partitions => _partitions;

    /// <summary>Subtopologies that keep a state, of which others may have copies.</summary>
    public IReadOnlySet<string> Stateful { get; private init; } = null!;

    /// <summary>Topics of the application's own that are to be created.</summary>
    public List<Wanted> Missing { get; } = [];

    /// <summary>Why nothing can run yet; null when all is there.</summary>
    public (StreamsStatus Status, string Text)? Trouble { get; private set; }

    /// <summary>Compares a topology with the topics that there are.</summary>
    public static TopologyPlan Of(StreamsGroupTopologyValue topology, IGroupMetadata metadata)
    {
        var plan = new TopologyPlan
        {
            Stateful = topology.Subtopologies.Where(static part => part.StateChangelogTopics.Count > 0).Select(static part => part.SubtopologyId).ToHashSet(),
        };
        plan.Trouble = plan.CountSources(topology, metadata) ?? plan.CountRepartitions(topology, metadata) ?? plan.CountTasks(topology, metadata);
        if (plan.Trouble is not null)
            plan._tasks.Clear();
        return plan;
    }

    private (StreamsStatus, string)? CountSources(StreamsGroupTopologyValue topology, IGroupMetadata metadata)
    {
        var missing = new List<string>();
        foreach (var name in topology.Subtopologies.SelectMany(static part => part.SourceTopics).Distinct().Order(StringComparer.Ordinal))
            if (metadata.Find(name) is { } topic)
                _partitions[name] = topic.Partitions;
            else
                missing.Add(name);
        return missing.Count == 0 ? null : (StreamsStatus.MissingSourceTopics, $"Source topics {string.Join(", ", missing)} are missing.");
    }

    // A topic between two subtopologies has as many partitions as its writer has tasks, unless the application says otherwise.
    private (StreamsStatus, string)? CountRepartitions(StreamsGroupTopologyValue topology, IGroupMetadata metadata)
    {
        var flexible = new HashSet<string>(StringComparer.Ordinal);
        var internals = topology.Subtopologies.SelectMany(static part => part.RepartitionSourceTopics).DistinctBy(static topic => topic.Name).ToList();
        foreach (var topic in internals)
            if (metadata.Find(topic.Name) is { } there)
                _partitions[topic.Name] = there.Partitions;
            else if (topic.Partitions > 0)
                _partitions[topic.Name] = topic.Partitions;
            else
                flexible.Add(topic.Name);
        for (var left = flexible.ToHashSet(StringComparer.Ordinal); left.Count > 0;)
        {
            var decided = left.Where(name => Writers(topology, name).All(part => Sources(part).All(_partitions.ContainsKey))).ToList();
            if (decided.Count == 0)
                return (StreamsStatus.IncorrectlyPartitionedTopics, "The number of partitions of "
                    + $"{string.Join(", ", left)} cannot be determined from the topology.");
            foreach (var name in decided)
                _partitions[name] = Writers(topology, name).SelectMany(Sources).Select(source => _partitions[source]).DefaultIfEmpty(1).Max();
            left.ExceptWith(decided);
        }
        foreach (var part in topology.Subtopologies)
            foreach (var group in part.CopartitionGroups)
                if (Align(part, group, flexible) is { } trouble)
                    return trouble;
        AddMissing(internals, metadata, static (topic, partitions) => partitions[topic.Name]);
        return null;
    }

    // Topics that are joined need the same number of partitions.
    private (StreamsStatus, string)? Align(Subtopology part, StreamsGroupTopologyValue.CopartitionGroup group, HashSet<string> flexible)
    {
        var names = group.SourceTopics.Select(place => part.SourceTopics[place])
            .Concat(group.RepartitionSourceTopics.Select(place => part.RepartitionSourceTopics[place].Name)).ToList();
        var fixedCounts = names.Where(name => !flexible.Contains(name)).Select(name => _partitions[name]).Distinct().ToList();
        if (fixedCounts.Count > 1)
            return (StreamsStatus.IncorrectlyPartitionedTopics,
                $"Copartitioned topics have different numbers of partitions: {string.Join(", ", names.Select(name => $"{name} {_partitions[name]}"))}.");
        var count = fixedCounts.Count == 1 ? fixedCounts[0] : names.Select(name => _partitions[name]).DefaultIfEmpty(0).Max();
        foreach (var name in names)
            _partitions[name] = count;
        return null;
    }

    private (StreamsStatus, string)? CountTasks(StreamsGroupTopologyValue topology, IGroupMetadata metadata)
    {
        foreach (var part in topology.Subtopologies)
        {
            var tasks = _tasks[part.SubtopologyId] = Sources(part).Select(source => _partitions[source]).DefaultIfEmpty(0).Max();
            foreach (var changelog in part.StateChangelogTopics)
                if (metadata.Find(changelog.Name) is { } there && there.Partitions != tasks)
                    return (StreamsStatus.IncorrectlyPartitionedTopics, $"{changelog.Name} has {there.Partitions} partitions, but needs {tasks}.");
            AddMissing(part.StateChangelogTopics, metadata, (_, _) => tasks);
        }
        return Missing.Count == 0 ? null
            : (StreamsStatus.MissingInternalTopics, $"Internal topics are missing: {string.Join(", ", Missing.Select(static topic => topic.Name))}");
    }

    private void AddMissing(IEnumerable<StreamsGroupTopologyValue.TopicInfo> topics, IGroupMetadata metadata,
        Func<StreamsGroupTopologyValue.TopicInfo, IReadOnlyDictionary<string, int>, int> partitionsOf) =>
        Missing.AddRange(topics.Where(topic => metadata.Find(topic.Name) is null).Select(topic => new Wanted
        {
            Name = topic.Name,
            NumPartitions = partitionsOf(topic, _partitions),
            ReplicationFactor = topic.ReplicationFactor == 0 ? (short)-1 : topic.ReplicationFactor,
            Configs = topic.TopicConfigs.ConvertAll(static config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value }),
        }));

    private static IEnumerable<Subtopology> Writers(StreamsGroupTopologyValue topology, string topic) =>
        topology.Subtopologies.Where(part => part.RepartitionSinkTopics.Contains(topic));

    /// <summary>All topics that a subtopology reads.</summary>
    public static IEnumerable<string> Sources(Subtopology part) => part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static topic => topic.Name));
}
