using Platform.Client.Balancing;
using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Moves;

/// <summary>One partition on brokers that a person has chosen.</summary>
internal static class ChosenCopies
{
    /// <summary>The brokers in their new order: the preferred leader, then who has a copy already, then who gets one.</summary>
    public static IReadOnlyList<int> Order(PartitionState partition, IReadOnlySet<int> chosen, int leader) =>
        [.. partition.Replicas.Concat(chosen.Order()).Distinct().Where(chosen.Contains).OrderBy(broker => broker != leader)];

    /// <summary>The move, or nothing when all is so already.</summary>
    public static RebalancePlan Plan(PartitionState partition, IReadOnlyList<int> to)
    {
        var bytes = (partition.SizeBytes ?? 0) / Math.Max(1, partition.Replicas.Count);
        var move = new PlannedMove(new TopicPartition(partition.Topic, partition.Index), partition.Replicas, to,
            bytes * to.Except(partition.Replicas).Count(), "manual assignment");
        return new RebalancePlan(to.Count == 0 || to.SequenceEqual(partition.Replicas) ? [] : [move], [], [], [], IsBounded: false);
    }

    /// <summary>What the brokers will do, sentence by sentence.</summary>
    public static IEnumerable<string> InWords(PartitionState partition, IReadOnlyList<int> to)
    {
        var (adding, removing) = (to.Except(partition.Replicas).ToList(), partition.Replicas.Except(to).ToList());
        var size = Fmt.Bytes(partition.SizeBytes / Math.Max(1, partition.Replicas.Count));
        if (adding.Count > 0)
            yield return adding.Count == 1 ? $"{Brokers(adding)} will replicate {size}." : $"{Brokers(adding)} will replicate {size} each.";
        if (removing.Count > 0)
            yield return $"{Brokers(removing)} {(removing.Count == 1 ? "will delete its replica" : "will delete their replicas")}.";
        if (to.Count > 0 && to[0] != partition.LeaderId)
            yield return $"Broker {to[0]} will become the leader.";
        if (to.Count == 1)
            yield return "With a single replica, a disk failure loses the partition's data.";
    }

    private static string Brokers(List<int> ids) => $"{(ids.Count == 1 ? "Broker" : "Brokers")} {Fmt.Ids(ids)}";
}
