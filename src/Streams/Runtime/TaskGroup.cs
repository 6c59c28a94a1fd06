using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Running tasks that process their records together, in timestamp order. Most groups have one task.</summary>
/// <remarks>The tasks before a repartitioned window form one group. Otherwise, the first of them to read its backlog
/// would close the windows for the records of the others.</remarks>
internal sealed class TaskGroup(List<StreamTask> tasks)
{
    /// <summary>The next input of each task that has records, by timestamp. It lacks the selected task.</summary>
    private readonly PriorityQueue<(StreamTask Task, InputPartition Input), long> _heads = new();

    private StreamTask _selected = tasks[0];

    public IReadOnlyList<StreamTask> Tasks => tasks;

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

    /// <summary>Selects the input with the earliest record. Null if there is none, or if one is still due.</summary>
    public InputPartition? SelectFirst()
    {
        if (tasks.Count == 1)
            return InputPartition.Earliest(_selected.Inputs);
        _heads.Clear();
        var isComplete = true;
        foreach (var task in tasks)
            isComplete &= TryAddHead(task);
        return Select(isComplete);
    }

    /// <summary>Like <see cref="SelectFirst"/>, if only the selected input has changed since the last call.</summary>
    public InputPartition? SelectNext() =>
        tasks.Count == 1 ? InputPartition.Earliest(_selected.Inputs) : Select(TryAddHead(_selected));

    // Returns false if the task waits for records. One that is at the end of its input delays no other task.
    private bool TryAddHead(StreamTask task)
    {
        if (InputPartition.Earliest(task.Inputs) is not { } input)
            return Array.TrueForAll(task.Inputs, static one => one.IsEmpty && one.IsFetchedToEnd);
        _heads.Enqueue((task, input), input.HeadTimestamp);
        return true;
    }

    private InputPartition? Select(bool isComplete)
    {
        if (_heads.Count == 0)
            return null;
        if (!isComplete)
        {
            foreach (var input in tasks.SelectMany(static task => task.Inputs))
                input.AwaitIfUnfetched();
            return null;
        }
        var head = _heads.Dequeue();
        _selected = head.Task;
        return head.Input;
    }
}
