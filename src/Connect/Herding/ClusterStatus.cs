using System.Collections.Immutable;
using Platform.Connect.Rest;
using Platform.Operations.Services;

namespace Platform.Connect.Herding;

/// <summary>The content of the status topic, and the format of its records.</summary>
internal sealed record ClusterStatus(ImmutableDictionary<WorkItem, WorkStatus> Work, ImmutableHashSet<UsedTopic> Topics)
{
    private const string ConnectorPrefix = "status-connector-";
    private const string TaskPrefix = "status-task-";
    private const string SkippedMember = "skipped_records";
    private const string RecordsMember = "records";
    private const string WarningMember = "warning";
    private const string SnapshotMember = "snapshot";
    private const string WalMember = "retained_wal_bytes";
    private const string TasksMember = "tasks_offset";

    public static ClusterStatus Empty { get; } = new([], []);

    public static StateEntry Record(WorkItem item, WorkStatus? status, int generation)
    {
        var key = (item.IsTask ? TaskPrefix : ConnectorPrefix) + item;
        if (status is null)
            return new StateEntry(key, null);
        // Apache Kafka's workers ignore a member that they do not know.
        var counts = status.SkippedRecords == 0 ? "" : $",\"{SkippedMember}\":{status.SkippedRecords}";
        var wal = status.RetainedWalBytes == 0 ? "" : $",\"{WalMember}\":{status.RetainedWalBytes}";
        if (status.Records is { } records)
            counts += $",\"{RecordsMember}\":{JsonSerializer.Serialize(records, ConnectJson.Default.RecordCounts)}";
        if (status.TasksOffset is { } tasksOffset)
            counts += $",\"{TasksMember}\":{tasksOffset}";
        var value = $$"""
            {"state":"{{status.State.ToString().ToUpperInvariant()}}","trace":{{JavaJson.Quote(status.Trace)}},
            "worker_id":{{JavaJson.Quote(status.WorkerId)}},"generation":{{generation}},"version":{{JavaJson.Quote(status.Version)}}
            {{counts}}{{wal}}{{Optional(WarningMember, status.Warning)}}{{Optional(SnapshotMember, status.Snapshot)}}}
            """;
        return new StateEntry(key, value.ReplaceLineEndings(""), status.FailedRecord is null ? null : JsonSerializer.Serialize(status.FailedRecord));
    }

    public static StateEntry Record(UsedTopic used, int task, long nowMs) => new(used.Key, $$$"""
        {"topic":{"name":{{{JavaJson.Quote(used.Topic)}}},"connector":{{{JavaJson.Quote(used.Connector)}}},"task":{{{task}}},"discoverTimestamp":{{{nowMs}}}}}
        """);

    public static StateEntry Deletion(UsedTopic used) => new(used.Key, null);

    public IReadOnlyList<string> TopicsOf(string connector) =>
        [.. Topics.Where(used => used.Connector == connector).Select(used => used.Topic).Order(StringComparer.Ordinal)];

    /// <summary>Whether a task of an earlier generation of the connector's tasks may still be running.</summary>
    public bool HasEarlierTasks(string connector, long tasksOffset) => Work.Any(work => work.Key.Connector == connector
        && work.Value.State != WorkState.Failed && work.Value.TasksOffset < tasksOffset);

    /// <exception cref="FormatException">The value does not have the format of its key.</exception>
    public ClusterStatus Apply(StateEntry entry)
    {
        if (UsedTopic.Parse(entry.Key) is { } used)
            return this with { Topics = entry.Value is null ? Topics.Remove(used) : Topics.Add(used) };
        if (ItemOf(entry.Key) is not { } item)
            return this;
        return this with { Work = entry.Value is null ? Work.Remove(item) : Work.SetItem(item, Parse(entry)) };
    }

    private static string Optional(string name, string? text) =>
        text is null ? "" : $",\"{name}\":{JavaJson.Quote(text)}";

    private static WorkItem? ItemOf(string key)
    {
        if (key.StartsWith(ConnectorPrefix, StringComparison.Ordinal))
            return WorkItem.ConnectorOf(key[ConnectorPrefix.Length..]);
        return key.StartsWith(TaskPrefix, StringComparison.Ordinal) ? WorkItem.ParseTask(key[TaskPrefix.Length..]) : null;
    }

    private static WorkStatus Parse(StateEntry entry)
    {
        try
        {
            using var json = JsonDocument.Parse(entry.Value!);
            string? Text(string name) => json.RootElement.TryGetProperty(name, out var value) ? value.GetString() : null;

            return new WorkStatus(Enum.Parse<WorkState>(Text("state") ?? "", ignoreCase: true), Text("worker_id") ?? "")
            {
                Trace = Text("trace"),
                Version = Text("version"),
                Warning = Text(WarningMember),
                Snapshot = Text(SnapshotMember),
                SkippedRecords = json.RootElement.TryGetProperty(SkippedMember, out var count) ? count.GetInt64() : 0,
                Records = json.RootElement.TryGetProperty(RecordsMember, out var records)
                    ? records.Deserialize(ConnectJson.Default.RecordCounts)
                    : null,
                RetainedWalBytes = json.RootElement.TryGetProperty(WalMember, out var wal) ? wal.GetInt64() : 0,
                TasksOffset = json.RootElement.TryGetProperty(TasksMember, out var tasks) ? tasks.GetInt64() : null,
                FailedRecord = entry.Annotation is null ? null : JsonSerializer.Deserialize<RecordPosition>(entry.Annotation),
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"The value of '{entry.Key}' does not have the expected format.", error);
        }
    }
}
