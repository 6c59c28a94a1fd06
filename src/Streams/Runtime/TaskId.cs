namespace Platform.Streams.Runtime;

internal readonly record struct TaskId(string Subtopology, int Partition)
{
    public override string ToString() => $"{Subtopology}_{Partition}";
}

/// <summary>The tasks that the group has given to one worker.</summary>
/// <param name="Active">The worker processes their records.</param>
/// <param name="Standby">The worker keeps copies of their stores. Warm-up tasks are among them.</param>
internal sealed record TaskAssignment(IReadOnlySet<TaskId> Active, IReadOnlySet<TaskId> Standby)
{
    public static TaskAssignment Empty { get; } = new(new HashSet<TaskId>(), new HashSet<TaskId>());
}

/// <summary>The sums of the positions and of the end offsets of a task's changelogs.</summary>
internal readonly record struct TaskProgress(TaskId Task, long Offset, long EndOffset);
