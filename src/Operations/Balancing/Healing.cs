using Platform.Client.Balancing;
using Platform.Client.Balancing.Goals;

namespace Platform.Operations.Balancing;

/// <summary>Replaces lost replicas with new ones on other brokers.</summary>
internal static class Healing
{
    /// <summary>Changes the draft, and returns the reasons why some replicas cannot be re-created.</summary>
    public static IEnumerable<BalancerHold> Plan(
        PlacementDraft draft, IEnumerable<LostReplica> lost, BalancerFacts facts, BalancerSettings settings)
    {
        var blocked = new List<(Obstacle Obstacle, LostReplica Replica)>();
        // A partition with fewer in-sync replicas is closer to losing data.
        foreach (var replica in lost.OrderBy(replica => replica.Partition.Isr.Count))
        {
            var partition = replica.Partition.Partition;
            var isBeingReplaced = replica.Partition.HasLeader && replica.Partition.Removing.Contains(replica.Broker.Id);
            if (isBeingReplaced)
                continue;
            if (!replica.Partition.IsMovable)
            {
                blocked.Add((new Obstacle(WhyNotMovable(replica.Partition)), replica));
                continue;
            }
            if (!draft.HasRoom(partition))
                continue;
            if (DrainGoal.Best(draft, replica.Broker.Id, partition) is { } target)
                draft.Replace(partition, replica.Broker.Id, target.Id, replica.Cause);
            else
                blocked.Add((WhyNoTarget(replica.Partition, facts, settings), replica));
        }
        return blocked.GroupBy(one => (one.Obstacle.Reason, one.Replica.Broker.Id))
            .Select(group => Hold(group.First().Obstacle, group.First().Replica, group.Count(), settings));
    }

    private static HoldReason WhyNotMovable(PartitionFacts partition)
    {
        if (!partition.HasLeader)
            return HoldReason.NoLeader;
        return partition.IsReassigning ? HoldReason.ReassignmentInProgress : HoldReason.UnknownSize;
    }

    private static Obstacle WhyNoTarget(PartitionFacts partition, BalancerFacts facts, BalancerSettings settings)
    {
        var others = facts.Brokers.Where(broker => broker.IsUp && !partition.Replicas.Contains(broker.Id)).ToList();
        if (others.Count == 0)
            return new Obstacle(HoldReason.NoOtherBroker);
        if (others.Any(broker => !broker.IsDrained && !settings.InMaintenance.Contains(broker.Id)))
            return new Obstacle(HoldReason.NoDiskSpace);
        return others.Find(broker => !broker.IsDrained) is { } inMaintenance
            ? new Obstacle(HoldReason.TargetInMaintenance, inMaintenance.Id)
            : new Obstacle(HoldReason.TargetDrained, others[0].Id);
    }

    private static BalancerHold Hold(Obstacle obstacle, LostReplica example, int count, BalancerSettings settings)
    {
        var (reason, target) = obstacle;
        var why = reason switch
        {
            HoldReason.NoLeader => "the partition has no leader. Start a broker that has an in-sync replica",
            HoldReason.ReassignmentInProgress => "a reassignment is in progress. See 'platform rebalance status'",
            HoldReason.NoOtherBroker => "every available broker already hosts the partition. Add a broker",
            HoldReason.NoDiskSpace => "no other broker has reported enough free space in its uncordoned log "
                + $"directories, which healing fills up to {settings.HealedDiskPercent}%. "
                + "Add a broker, or enlarge a disk",
            HoldReason.TargetDrained => $"broker {target} is drained, and no other broker can take the replica. "
                + $"Run 'platform brokers undrain {target}', or add a broker",
            HoldReason.TargetInMaintenance => $"broker {target} is in maintenance, and no other broker can take the "
                + "replica. Remove it from platform.balancer.maintenance.brokers, or add a broker",
            _ => "no broker has reported the size of the partition",
        };
        var others = count > 1 ? $" and {count - 1} more" : "";
        return new BalancerHold(reason, example.Broker.Id,
            $"The balancer cannot heal {example.Partition.Partition}{others} although {example.Cause}: {why}.");
    }

    /// <param name="Reason">Why a replica cannot be re-created.</param>
    /// <param name="Target">The broker that an operator has excluded, if that is the reason.</param>
    private readonly record struct Obstacle(HoldReason Reason, int Target = BalancerHold.NoBroker);
}
