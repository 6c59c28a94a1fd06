using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Running tasks that process their records together, in timestamp order. Most groups have one task.</summary>
/// <remarks>The tasks before a repartitioned window form one group. Otherwise, the first of them to read its backlog
/// would close the windows for the records of the others.</remarks>
internal sealed class TaskGroup(List<StreamTask> tasks)
{
    public IReadOnlyList<StreamTask> Tasks => tasks;

    public InputPartition[] Inputs { get; } = [.. tasks.SelectMany(static task => task.Inputs)];

    public bool IsStateful => tasks[0].Graph!.States.Count > 0;

    public int PendingUpdates
    {
        get
        {
            var count = 0;
            foreach (var task in tasks)
                count += task.Graph!.PendingUpdates;
            return count;
        }
    }

    /// <summary>Groups the active tasks of a worker, and omits each group with a task that does not run yet.</summary>
    public static List<TaskGroup> Of(IEnumerable<StreamTask> active, TopologyPlan plan)
    {
        var groups = new List<List<StreamTask>>();
        foreach (var siblings in active.GroupBy(static task => task.Subtopology))
        {
            if (plan.FeedsWindows(siblings.Key))
                groups.Add([.. siblings]);
            else
                groups.AddRange(siblings.Select(static task => new List<StreamTask> { task }));
        }
        groups.RemoveAll(static group => group.Exists(static task => task.Graph is null));
        return groups.ConvertAll(static group => new TaskGroup(group));
    }
}
