namespace Platform.Connect.Herding;

/// <summary>Assigns connectors and tasks to workers. Running work moves only to fill a worker that has just joined. It moves in two
/// rebalances: the first revokes it, and the second assigns it after its old worker has stopped it.</summary>
internal static class Assignor
{
    /// <param name="config">The connectors and tasks to assign.</param>
    /// <param name="members">The workers, with what each still runs.</param>
    /// <param name="previous">The last assignment that this worker has seen, or null.</param>
    /// <param name="nowMs">Milliseconds since 1970.</param>
    /// <param name="maxDelayMs"><c>scheduled.rebalance.max.delay.ms</c>.</param>
    public static Assignment Assign(ClusterConfig config, IReadOnlyList<WorkerLoad> members, Assignment? previous, long nowMs, int maxDelayMs)
    {
        var known = previous?.Workers.Select(worker => worker.MemberId).ToHashSet() ?? [];
        var hasNewMember = members.Any(member => !known.Contains(member.MemberId));
        var running = members.SelectMany(member => member.Items).ToHashSet();
        var unassigned = config.Items.Where(item => !running.Contains(item)).ToList();

        var delayedUntilMs = previous?.DelayedUntilMs ?? nowMs + maxDelayMs;
        List<WorkItem> delayed = hasNewMember || nowMs >= delayedUntilMs ? [] : [.. unassigned.Intersect(LostWork(previous!, members))];
        var loads = KeepRunning(config, members);
        foreach (var isTask in (bool[])[false, true])
        {
            Distribute(loads, [.. unassigned.Except(delayed).Where(item => item.IsTask == isTask)], isTask);
            if (hasNewMember)
                RevokeExcess(loads, isTask, running);
        }

        WorkerLoad[] workers = [.. members.Zip(loads, (member, items) => member with { Items = items })];
        return new Assignment(config.Offset, workers) { Delayed = delayed, DelayedUntilMs = delayed.Count > 0 ? delayedUntilMs : null };
    }

    private static IEnumerable<WorkItem> LostWork(Assignment previous, IReadOnlyList<WorkerLoad> members) => previous.Workers
        .Where(worker => members.All(member => member.MemberId != worker.MemberId))
        .SelectMany(worker => worker.Items)
        .Concat(previous.Delayed);

    // If two workers claim an item, the first one keeps it.
    private static List<WorkItem>[] KeepRunning(ClusterConfig config, IReadOnlyList<WorkerLoad> members)
    {
        var taken = new HashSet<WorkItem>();
        return [.. members.Select(member => member.Items.Where(item => config.Contains(item) && taken.Add(item)).Order().ToList())];
    }

    private static void Distribute(List<WorkItem>[] loads, List<WorkItem> items, bool isTask)
    {
        var counts = Array.ConvertAll(loads, load => load.Count(item => item.IsTask == isTask));
        foreach (var item in items)
        {
            var emptiest = Array.IndexOf(counts, counts.Min());
            loads[emptiest].Add(item);
            counts[emptiest]++;
        }
    }

    private static void RevokeExcess(List<WorkItem>[] loads, bool isTask, HashSet<WorkItem> running)
    {
        var ofKind = Array.ConvertAll(loads, load => load.FindAll(item => item.IsTask == isTask));
        var (share, remainder) = Math.DivRem(ofKind.Sum(items => items.Count), loads.Length);
        // The fullest workers keep the remainder, which moves the fewest items.
        foreach (var (rank, worker) in Enumerable.Range(0, loads.Length).OrderByDescending(worker => ofKind[worker].Count).Index())
        {
            var excess = ofKind[worker].Count - (rank < remainder ? share + 1 : share);
            // Taking the highest task numbers first spreads each connector over the workers.
            var revoked = ofKind[worker].Where(running.Contains).OrderByDescending(item => item.Task).Take(excess).ToHashSet();
            loads[worker].RemoveAll(revoked.Contains);
        }
    }
}
