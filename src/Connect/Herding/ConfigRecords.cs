namespace Platform.Connect.Herding;

/// <summary>A request to restart a connector, some of its tasks, or both (KIP-745).</summary>
/// <param name="Connector">The name of the connector.</param>
/// <param name="IncludesTasks">Whether its tasks restart too.</param>
/// <param name="IsOnlyFailed">Whether only failed instances restart.</param>
/// <param name="Task">The only task to restart, or null.</param>
internal sealed record RestartRequest(string Connector, bool IncludesTasks, bool IsOnlyFailed, int? Task = null)
{
    public bool Covers(WorkItem item, bool isFailed)
    {
        if (item.Connector != Connector || (IsOnlyFailed && !isFailed))
            return false;
        return Task is { } task ? item.Task == task : IncludesTasks || !item.IsTask;
    }
}

/// <summary>Creates the records of the config topic, in Apache Kafka's format. <see cref="ClusterConfig"/> reads them.</summary>
internal static class ConfigRecords
{
    public const string ConnectorPrefix = "connector-";
    public const string TaskPrefix = "task-";
    public const string CommitPrefix = "commit-";
    public const string TargetStatePrefix = "target-state-";
    public const string FencingPrefix = "tasks-fencing-";
    public const string RestartPrefix = "restart-connector-";
    public const string LoggerPrefix = "logger-cluster-";

    /// <summary>The id of a signal and its connector follow. Java workers log these records and skip them.</summary>
    public const string SignalPrefix = "signal-";

    /// <summary>Marks task configs that a Platform connector has generated.</summary>
    public const string NativeTasks = "native";

    public static StateEntry Connector(string name, Properties properties) => new(ConnectorPrefix + name, PropertiesValue(properties));

    public static StateEntry[] Deletion(string name) => [new(ConnectorPrefix + name, null), new(TargetStatePrefix + name, null)];

    public static StateEntry[] Tasks(string connector, IReadOnlyList<Properties> tasks) =>
    [
        .. tasks.Select((properties, task) => new StateEntry(TaskPrefix + new WorkItem(connector, task), PropertiesValue(properties))),
        new(CommitPrefix + connector, $$"""{"tasks":{{tasks.Count}}}""", NativeTasks),
    ];

    public static StateEntry Target(string connector, TargetState state)
    {
        // Workers before Kafka 3.5 know only the first field, and no STOPPED.
        var oldName = state == TargetState.Started ? "STARTED" : "PAUSED";
        return new(TargetStatePrefix + connector, $$"""{"state":"{{oldName}}","state.v2":"{{state.ToString().ToUpperInvariant()}}"}""");
    }

    /// <summary>Records that the producers of all tasks before <paramref name="tasks"/> are fenced.</summary>
    public static StateEntry Fencing(string connector, TaskSet tasks) =>
        new(FencingPrefix + connector, $$"""{"task-count":{{tasks.Configs.Count}}}""", tasks.Offset.ToString(CultureInfo.InvariantCulture));

    public static StateEntry Restart(RestartRequest request) => new(
        RestartPrefix + request.Connector,
        $$"""{"include-tasks":{{(Value)request.IncludesTasks}},"only-failed":{{(Value)request.IsOnlyFailed}}}""",
        request.Task?.ToString(CultureInfo.InvariantCulture));

    public static StateEntry Signal(string connector, SourceSignal signal) =>
        new($"{SignalPrefix}{signal.Id}-{connector}", signal.Json);

    public static StateEntry[] SignalDeletions(string connector, IEnumerable<SourceSignal> signals) =>
        [.. signals.Select(signal => Signal(connector, signal) with { Value = null })];

    public static StateEntry LoggerLevel(string logger, string level) => new(LoggerPrefix + logger, $$"""{"level":{{JavaJson.Quote(level)}}}""");

    /// <summary>Reads a record of <see cref="LoggerLevel"/>. Returns null for any other record.</summary>
    public static (string Logger, string Level)? ReadLoggerLevel(StateEntry entry)
    {
        if (entry.Value is null || !entry.Key.StartsWith(LoggerPrefix, StringComparison.Ordinal))
            return null;
        var value = JsonElement.Parse(entry.Value);
        return value.ValueKind == JsonValueKind.Object && value.TryGetProperty("level", out var level) ? (entry.Key[LoggerPrefix.Length..], $"{level}") : null;
    }

    private static string PropertiesValue(Properties properties) => $$"""{"properties":{{JavaJson.Write(properties)}}}""";
}
