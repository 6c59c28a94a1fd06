namespace Platform.Connect.Herding;

/// <summary>One generation of a connector's tasks.</summary>
/// <param name="Offset">The offset of its commit record, which identifies the generation.</param>
/// <param name="Configs">The config of each task. Those of Platform's connectors include all configs of the connector.</param>
/// <param name="IsNative">False if a Java connector generated the configs. Our tasks cannot run them, so they wait for the next generation.</param>
internal sealed record TaskSet(long Offset, IReadOnlyList<Properties> Configs, bool IsNative)
{
    public static TaskSet None { get; } = new(-1, [], IsNative: true);

    /// <summary>Whether the producers of all earlier generations are fenced, so that exactly-once tasks may start.</summary>
    public bool IsFenced { get; init; }

    public bool Matches(IReadOnlyList<Properties> configs) =>
        (IsNative || Configs.Count == 0) && configs.Count == Configs.Count && configs.Zip(Configs, AreEqual).All(isEqual => isEqual);

    private static bool AreEqual(Properties left, Properties right) =>
        left.Count == right.Count && left.All(property => right.GetValueOrDefault(property.Key) == property.Value);
}

/// <summary>A connector as the config topic describes it.</summary>
/// <param name="Name">The name.</param>
/// <param name="Properties">The configs as the user wrote them, with unresolved variables.</param>
/// <param name="Offset">The offset of the record with these configs.</param>
internal sealed record ConnectorEntry(string Name, Properties Properties, long Offset)
{
    /// <summary>The offset of the last record that restarts the connector: new configs, a stop, or the end of a stop.</summary>
    public long Version { get; init; } = Offset;

    public TargetState Target { get; init; }

    public TaskSet Tasks { get; init; } = TaskSet.None;

    /// <summary>The tasks that should exist.</summary>
    public IEnumerable<WorkItem> TaskItems =>
        Enumerable.Range(0, Target == TargetState.Stopped ? 0 : Tasks.Configs.Count).Select(task => new WorkItem(Name, task));
}
