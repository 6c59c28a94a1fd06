using Platform.Client.Balancing.Goals;

namespace Platform.Client.Balancing.Policy;

/// <summary>Replaces lost replicas with new ones on other brokers.</summary>
internal static class Healing
{
    /// <summary>Changes the draft, and returns the reasons why some replicas cannot be re-created.</summary>
    public static IEnumerable<BalancerHold> Plan(PlacementDraft draft, IEnumerable<LostReplica> lost)
    {
        var blocked = new List<(HoldReason Reason, LostReplica Replica)>();
        // A partition with fewer in-sync replicas is closer to losing data.
        foreach (var replica in lost.OrderBy(replica => replica.Partition.Isr.Count))
        {
            var partition = replica.Partition.Partition;
            var isBeingReplaced = replica.Partition.HasLeader && replica.Partition.Removing.Contains(replica.Broker.Id);
            if (isBeingReplaced)
                continue;
            if (!replica.Partition.IsMovable)
            {
                blocked.Add((WhyNotMovable(replica.Partition), replica));
                continue;
            }
            if (!draft.HasRoom(partition))
                continue;
            if (DrainGoal.Best(draft, replica.Broker.Id, partition) is { } target)
                draft.Replace(partition, replica.Broker.Id, target.Id, replica.Cause);
            else
                blocked.Add((WhyNoTarget(draft, partition), replica));
        }
        return blocked.GroupBy(one => (one.Reason, one.Replica.Broker.Id), one => one.Replica)
            .Select(replicas => Hold(replicas.Key.Reason, replicas.First(), replicas.Count()));
    }

    private static HoldReason WhyNotMovable(PartitionFacts partition)
    {
        if (!partition.HasLeader)
            return HoldReason.NoLeader;
        return partition.IsReassigning ? HoldReason.ReassignmentInProgress : HoldReason.UnknownSize;
    }

    private static HoldReason WhyNoTarget(PlacementDraft draft, TopicPartition partition) =>
        draft.Targets.All(broker => draft.ReplicasOf(partition).Contains(broker.Id))
            ? HoldReason.NoOtherBroker
            : HoldReason.NoDiskSpace;

    private static BalancerHold Hold(HoldReason reason, LostReplica example, int count)
    {
        var why = reason switch
        {
            HoldReason.NoLeader => "the partition has no leader. Start a broker that has an in-sync replica",
            HoldReason.ReassignmentInProgress => "a reassignment is in progress. See 'platform rebalance status'",
            HoldReason.NoOtherBroker => "every available broker already hosts the partition. Add a broker",
            HoldReason.NoDiskSpace => "no other broker has reported enough free space in its uncordoned log "
                + "directories. Add a broker, or enlarge a disk",
            _ => "no broker has reported the size of the partition",
        };
        var others = count > 1 ? $" and {count - 1} more" : "";
        return new BalancerHold(reason, example.Broker.Id,
            $"The balancer cannot heal {example.Partition.Partition}{others} although {example.Cause}: {why}.");
    }
}
