using Platform.Client.Balancing;

namespace Platform.Operations.Balancing;

/// <summary>Plans the <see cref="BalancerRequests"/> with the planner of <c>platform rebalance</c>.</summary>
/// <param name="facts">The cluster.</param>
/// <param name="settings">The requests and the disk limit.</param>
/// <param name="state">The same cluster, with the space that each broker has below the disk limit.</param>
internal sealed class RequestPlanner(BalancerFacts facts, BalancerSettings settings, BalanceState state)
{
    private static readonly RebalanceSettings Limits = new();

    /// <summary>The entries that are done.</summary>
    public List<string> Fulfilled { get; } = [];

    /// <summary>Why an entry can neither start nor finish.</summary>
    public List<BalancerHold> Holds { get; } = [];

    /// <summary>Explicit replicas come first, because the planner would otherwise choose others.</summary>
    public RebalancePlan Plan()
    {
        // Concurrent callers can request one partition twice. The later request then waits for the earlier one.
        var requests = settings.Requests.Reassignments.DistinctBy(static request => request.Partition);
        List<PlannedMove> chosen = [.. requests.Select(MoveOf).OfType<PlannedMove>()];
        var planned = PlanDrainsAndRebalance();
        if (chosen.Count == 0)
            return planned;
        return new RebalancePlan([.. chosen.Take(Limits.MaxMoves)], [], [], [], chosen.Count > Limits.MaxMoves);
    }

    private PlannedMove? MoveOf((string Entry, TopicPartition Partition, int[] Replicas) request)
    {
        var (entry, id, target) = request;
        var partition = facts.Partitions.FirstOrDefault(one => one.Partition == id);
        if (partition is null || partition.Replicas.Except(partition.Removing).SequenceEqual(target))
        {
            Fulfilled.Add(entry);
            return null;
        }
        if (partition.IsReassigning)
            return null;
        var adding = target.Except(partition.Replicas).ToList();
        var missing = adding.Where(broker => !state.Brokers.Any(one => one.Id == broker && one.IsOnline)).ToList();
        if (partition.IsMovable && missing.Count == 0)
            return new PlannedMove(id, partition.Replicas, target, adding.Count * partition.Bytes ?? 0, "it was requested");
        Hold(BalancerHold.NoBroker, $"The reassignment of {id} waits for "
            + (missing.Count > 0 ? $"broker {missing[0]}, which is down or in maintenance." : "its leader."));
        return null;
    }

    private RebalancePlan PlanDrainsAndRebalance()
    {
        var requests = settings.Requests;
        var drained = requests.Drains.Select(static drain => drain.Broker).ToHashSet();
        if (requests.HasRebalance)
            drained.UnionWith(facts.Brokers.Where(static broker => broker.IsDrained).Select(static broker => broker.Id));
        var brokers = state.Brokers.Select(broker => broker with { IsDrained = drained.Contains(broker.Id) }).ToList();
        var limits = Limits with { DrainOnly = !requests.HasRebalance };
        var plan = RebalancePlanner.Plan(state with { Brokers = brokers }, limits);
        var isIdle = plan.Moves.Count == 0 && !facts.Partitions.Any(static partition => partition.IsReassigning);
        var lacksSpace = isIdle && RebalancePlanner.Plan(WithoutDiskLimit(brokers), limits).Moves.Count > 0;
        var noSpace = $"no other broker reports free space below {settings.HealedDiskPercent}% of its disks. "
            + "Free or enlarge a disk, or raise platform.balancer.disk.max.percent";
        foreach (var (entry, broker) in requests.Drains)
        {
            var hosted = facts.Partitions.Count(partition => partition.Replicas.Contains(broker));
            if (hosted == 0)
                Fulfilled.Add(entry);
            else if (isIdle)
                Hold(broker, $"Broker {broker} still hosts {Words.Count(hosted, "partition")}: {Why()}.");
        }
        if (requests.HasRebalance && lacksSpace)
            Hold(BalancerHold.NoBroker, $"The rebalance cannot continue: {noSpace}.");
        else if (requests.HasRebalance && isIdle)
            Fulfilled.Add(BalancerRequests.Rebalance);
        return plan;

        string Why()
        {
            if (lacksSpace)
                return noSpace;
            return plan.Problems.Count > 0 ? string.Join("; ", plan.Problems) : "they have no leader";
        }
    }

    private BalanceState WithoutDiskLimit(List<BalancedBroker> brokers)
    {
        var cordoned = facts.Brokers.Where(static broker => broker.IsDrained).Select(static one => one.Id).ToHashSet();
        return state with
        {
            Brokers = brokers.ConvertAll(one => cordoned.Contains(one.Id) ? one : one with { FreeBytes = long.MaxValue }),
        };
    }

    private void Hold(int broker, string message) =>
        Holds.Add(new BalancerHold(HoldReason.RequestBlocked, broker, message));
}
