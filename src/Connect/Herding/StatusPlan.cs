namespace Platform.Connect.Herding;

/// <summary>Finds the statuses that a worker must write. Each worker keeps correcting the statuses of its own work, so a late record
/// from a former owner does not stay.</summary>
internal static class StatusPlan
{
    /// <param name="stored">The status topic.</param>
    /// <param name="config">The current configs.</param>
    /// <param name="local">The actual status of everything that this worker runs.</param>
    /// <param name="workerId">This worker.</param>
    /// <param name="led">The assignment if this worker leads the group, and so cleans up after workers that are gone.</param>
    /// <returns>The new statuses. Null deletes one.</returns>
    public static List<(WorkItem Item, WorkStatus? Status)> Changes(
        ClusterStatus stored, ClusterConfig config, IReadOnlyDictionary<WorkItem, WorkStatus> local, string workerId, Assignment? led)
    {
        var changes = new List<(WorkItem Item, WorkStatus? Status)>();
        foreach (var (item, status) in local)
        {
            if (stored.Work.GetValueOrDefault(item) != status)
                changes.Add((item, status));
        }

        var members = led?.Workers.Select(worker => worker.WorkerId).ToHashSet();
        foreach (var (item, status) in stored.Work.Where(work => !local.ContainsKey(work.Key)))
        {
            var isAbandoned = status.WorkerId == workerId || (members is not null && !members.Contains(status.WorkerId));
            if (!isAbandoned)
                continue;
            if (!config.Contains(item))
                changes.Add((item, null));
            else if (status.State != WorkState.Unassigned)
                changes.Add((item, new WorkStatus(WorkState.Unassigned, status.WorkerId)));
        }
        changes.Sort((left, right) => left.Item.CompareTo(right.Item));
        return changes;
    }
}
