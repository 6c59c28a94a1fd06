using System.Collections.Immutable;

namespace Platform.Connect.Herding;

/// <summary>The content of the config topic up to an offset.</summary>
internal sealed record ClusterConfig
{
    /// <summary>A worker that is further behind than this many requests misses the oldest.</summary>
    private const int MaxRestarts = 1_000;

    public static ClusterConfig Empty { get; } = new();

    /// <summary>The offset after the last applied record.</summary>
    public long Offset { get; private init; }

    /// <summary>The offset of the last record that added or removed a connector or a task, or -1.</summary>
    public long WorkChangedAt { get; private init; } = -1;

    public ImmutableSortedDictionary<string, ConnectorEntry> Connectors { get; private init; } =
        ImmutableSortedDictionary.Create<string, ConnectorEntry>(StringComparer.Ordinal);

    /// <summary>The latest restart requests with their offsets, oldest first.</summary>
    public ImmutableList<(long Offset, RestartRequest Request)> Restarts { get; private init; } = [];

    /// <summary>Every connector and task that should be assigned to a worker.</summary>
    public IEnumerable<WorkItem> Items => Connectors.Values.SelectMany(connector => connector.TaskItems.Prepend(WorkItem.ConnectorOf(connector.Name)));

    /// <summary>The latest record of every task that ever existed. A commit record puts them into effect.</summary>
    private ImmutableDictionary<WorkItem, Properties> TaskRecords { get; init; } = [];

    /// <summary>Target states are kept apart because the initial state of a connector is written before its configs.</summary>
    private ImmutableDictionary<string, TargetState> Targets { get; init; } = [];

    /// <summary>Signals are kept apart because compaction can leave them before their connector's record.</summary>
    private ImmutableDictionary<string, SourceSignal[]> Signals { get; init; } = [];

    /// <summary>The signals that were sent to a connector, oldest first.</summary>
    public IReadOnlyList<SourceSignal> SignalsOf(string connector) => Signals.GetValueOrDefault(connector, []);

    public bool Contains(WorkItem item) =>
        Connectors.TryGetValue(item.Connector, out var connector)
        && (!item.IsTask || (connector.Target != TargetState.Stopped && item.Task < connector.Tasks.Configs.Count));

    /// <summary>The largest number of tasks that a connector of this name ever had. Task records are never deleted.</summary>
    public int MostTasksOf(string connector) =>
        TaskRecords.Keys.Where(task => task.Connector == connector).Select(task => task.Task + 1).DefaultIfEmpty().Max();

    /// <summary>Applies the next record. Records with other keys, such as the session keys of Java workers, change only the offset.</summary>
    /// <exception cref="FormatException">The value does not have the format of its key.</exception>
    public ClusterConfig Apply(StateEntry entry, long offset)
    {
        try
        {
            using var json = entry.Value is null ? null : JsonDocument.Parse(entry.Value);
            return Change(entry, json?.RootElement, offset).Skip(offset);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"The value of '{entry.Key}' does not have the expected format.", error);
        }
    }

    public ClusterConfig Skip(long offset) => this with { Offset = offset + 1 };

    private static Dictionary<string, string> PropertiesOf(JsonElement value)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var property in value.GetProperty("properties").EnumerateObject())
        {
            if (property.Value.GetString() is { } text)
                properties[property.Name] = text;
        }
        return properties;
    }

    private ClusterConfig Change(StateEntry entry, JsonElement? json, long offset)
    {
        string? NameAfter(string prefix) => entry.Key.StartsWith(prefix, StringComparison.Ordinal) ? entry.Key[prefix.Length..] : null;

        if (NameAfter(ConfigRecords.ConnectorPrefix) is { } connector)
            return SetConnector(connector, json, offset);
        if (NameAfter(ConfigRecords.TargetStatePrefix) is { } targeted)
            return SetTarget(targeted, json, offset);
        if (NameAfter(ConfigRecords.SignalPrefix)?.Split('-', 2) is [var id, var signalled])
            return SetSignal(signalled, id, entry.Value);
        if (json is not { } value)
            return this;
        if (NameAfter(ConfigRecords.TaskPrefix) is { } name && WorkItem.ParseTask(name) is { } task)
            return this with { TaskRecords = TaskRecords.SetItem(task, PropertiesOf(value)) };
        if (NameAfter(ConfigRecords.CommitPrefix) is { } committed)
            return CommitTasks(committed, value.GetProperty("tasks").GetInt32(), entry.Annotation == ConfigRecords.NativeTasks, offset);
        if (NameAfter(ConfigRecords.FencingPrefix) is { } fenced)
            return MarkFenced(fenced, entry.Annotation, offset);
        if (NameAfter(ConfigRecords.RestartPrefix) is { } restarted)
            return AddRestart(restarted, value, entry.Annotation, offset);
        return this;
    }

    private ClusterConfig SetConnector(string name, JsonElement? json, long offset)
    {
        if (json is not { } value)
            return this with { Connectors = Connectors.Remove(name), Targets = Targets.Remove(name), WorkChangedAt = offset };
        if (Connectors.TryGetValue(name, out var existing))
            return Replace(existing with { Properties = PropertiesOf(value), Offset = offset, Version = offset }, offset);
        var created = new ConnectorEntry(name, PropertiesOf(value), offset) { Target = Targets.GetValueOrDefault(name) };
        return this with { Connectors = Connectors.Add(name, created), WorkChangedAt = offset };
    }

    private ClusterConfig SetTarget(string name, JsonElement? json, long offset)
    {
        if (json is not { } value)
            return this with { Targets = Targets.Remove(name) };
        var word = value.TryGetProperty("state.v2", out var newer) ? newer : value.GetProperty("state");
        var target = Enum.Parse<TargetState>(word.GetString()!, ignoreCase: true);
        var changed = this with { Targets = Targets.SetItem(name, target) };
        if (!Connectors.TryGetValue(name, out var connector))
            return changed;
        var restarts = (target == TargetState.Stopped) != (connector.Target == TargetState.Stopped);
        return changed.Replace(connector with { Target = target, Version = restarts ? offset : connector.Version }, offset);
    }

    private ClusterConfig SetSignal(string name, string id, string? json)
    {
        var others = SignalsOf(name).Where(signal => signal.Id != id);
        SourceSignal[] signals = json is null ? [.. others] : [.. others, new SourceSignal(id, json)];
        return this with { Signals = signals.Length == 0 ? Signals.Remove(name) : Signals.SetItem(name, signals) };
    }

    private ClusterConfig CommitTasks(string name, int count, bool isNative, long offset)
    {
        if (!Connectors.TryGetValue(name, out var connector))
            return this;
        var configs = new List<Properties>();
        for (var task = 0; task < count; task++)
        {
            // Compaction has removed a record whose successor comes later. The connector's worker writes the tasks again if no commit follows.
            if (!TaskRecords.TryGetValue(new WorkItem(name, task), out var properties))
                return Replace(connector with { Tasks = TaskSet.None }, offset);
            configs.Add(properties);
        }
        return Replace(connector with { Tasks = new TaskSet(offset, configs, isNative) }, offset);
    }

    // A worker that was paused can write its record after the next generation was committed, so the record names its generation.
    private ClusterConfig MarkFenced(string name, string? generation, long offset)
    {
        if (!Connectors.TryGetValue(name, out var connector) || generation != connector.Tasks.Offset.ToString(CultureInfo.InvariantCulture))
            return this;
        return Replace(connector with { Tasks = connector.Tasks with { IsFenced = true } }, offset);
    }

    private ClusterConfig AddRestart(string name, JsonElement value, string? task, long offset)
    {
        var request = new RestartRequest(name, value.GetProperty("include-tasks").GetBoolean(), value.GetProperty("only-failed").GetBoolean(),
            task is null ? null : int.Parse(task, CultureInfo.InvariantCulture));
        var kept = Restarts.Count < MaxRestarts ? Restarts : Restarts.RemoveAt(0);
        return this with { Restarts = kept.Add((offset, request)) };
    }

    private ClusterConfig Replace(ConnectorEntry connector, long offset)
    {
        var isWorkChanged = connector.TaskItems.Count() != Connectors[connector.Name].TaskItems.Count();
        return this with { Connectors = Connectors.SetItem(connector.Name, connector), WorkChangedAt = isWorkChanged ? offset : WorkChangedAt };
    }
}
