using Platform.Connect.Configuration;
using Platform.Connect.Rest;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>The state of a connector or task, from the worst to the best.</summary>
public enum RunState
{
    Failed,

    /// <summary>RUNNING, but the worker reports an error that it retries.</summary>
    Retrying,
    Restarting,
    Unassigned,

    /// <summary>A state that Apache Kafka does not define.</summary>
    Unknown,
    Paused,
    Stopped,
    Running,
}

/// <summary>The status of a task, or of the connector instance itself.</summary>
/// <param name="Task">The number of the task; null for the connector instance.</param>
/// <param name="State">Its state.</param>
/// <param name="Worker">The worker that runs it.</param>
/// <param name="Trace">The cause of a failure or of a retry, without secrets.</param>
/// <param name="FailedRecord">The record that a sink task has failed on. Only Platform's workers report it.</param>
public sealed record InstanceStatus(int? Task, RunState State, string Worker, string? Trace, (TopicPartition Partition, long Offset)? FailedRecord)
{
    /// <summary>The bad records that a task has skipped since it started.</summary>
    public long SkippedRecords { get; init; }

    /// <summary>The problems that do not stop a task, one on each line.</summary>
    public string? Warning { get; init; }

    /// <summary>The progress of a task's incremental snapshot.</summary>
    public string? Snapshot { get; init; }
}

/// <summary>A connector as the pages show it. It contains no secrets.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">source, sink or unknown.</param>
/// <param name="State">The worst state of the connector and its tasks.</param>
/// <param name="Instance">The status of the connector instance.</param>
/// <param name="Tasks">The status of each task.</param>
/// <param name="Config">The masked configs.</param>
/// <param name="ActiveTopics">The topics that it has used.</param>
public sealed record ConnectorStatus(
    string Name, string Type, RunState State, InstanceStatus Instance, IReadOnlyList<InstanceStatus> Tasks, IReadOnlyDictionary<string, string> Config,
    IReadOnlyList<string> ActiveTopics)
{
    /// <summary>The consumer group of a sink; null for other connectors.</summary>
    public string? Group { get; private init; }

    /// <summary>The id of the worker's Kafka cluster, which may be another one than the dashboard's.</summary>
    public string? ClusterId { get; init; }

    public string Class => ConnectClient.ClassOf(Config) ?? "";

    /// <summary>Whether it is a change capture connector. A config may omit the end of the class name.</summary>
    public bool TakesSnapshots =>
        ShortName(Class).Replace("Connector", "", StringComparison.Ordinal) is "Postgres" or "MySql" or "MariaDb";

    public int RunningTasks => Tasks.Count(task => task.State is RunState.Running or RunState.Retrying);

    /// <summary>The topics that the <c>topics</c> config of a sink lists.</summary>
    public IReadOnlyList<string> SubscribedTopics => Group is null
        ? [] : Config.GetValueOrDefault(SinkKeys.Topics.Name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The name of a class without its package.</summary>
    internal static string ShortName(string plugin) => plugin[(plugin.LastIndexOf('.') + 1)..];

    internal static ConnectorStatus Of(ConnectorInfo info, ConnectorStateInfo status, ExpandedConnector extras, SecretMask mask)
    {
        status = mask.Apply(status, info.Config);
        var own = status.Connector;
        var instance = new InstanceStatus(null, StateOf(own.State, own.Trace is not null), own.WorkerId, own.Trace, null);
        List<InstanceStatus> tasks = [.. status.Tasks.OrderBy(task => task.Id).Select(task => TaskOf(task, extras.FailedRecords ?? []))];
        var state = StateOf(ConnectClient.OverallState(status), tasks.Append(instance).Any(one => one.State == RunState.Retrying));
        return new ConnectorStatus(info.Name, status.Type, state, instance, tasks, mask.Apply(info.Config), extras.Topics ?? [])
        {
            Group = status.Type == "sink" ? ConnectClient.GroupOf(info) : null,
        };
    }

    private static InstanceStatus TaskOf(TaskState task, IReadOnlyList<FailedRecord> failedRecords)
    {
        var record = failedRecords.FirstOrDefault(failed => failed.Task == task.Id);
        return new InstanceStatus(task.Id, StateOf(task.State, task.Trace is not null), task.WorkerId, task.Trace,
            record is null ? null : (new TopicPartition(record.Topic, record.Partition), record.Offset))
        {
            SkippedRecords = task.SkippedRecords,
            Warning = task.Warning,
            Snapshot = task.Snapshot,
        };
    }

    private static RunState StateOf(string name, bool hasError)
    {
        if (!Enum.TryParse<RunState>(name, ignoreCase: true, out var state))
            return RunState.Unknown;
        return state == RunState.Running && hasError ? RunState.Retrying : state;
    }
}
