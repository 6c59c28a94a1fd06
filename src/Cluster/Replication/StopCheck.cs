namespace Platform.Cluster.Replication;

/// <summary>The replicas of a partition, and the min.insync.replicas of its topic.</summary>
public sealed record PartitionIsr(string Topic, int Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, int MinInSyncReplicas);

/// <summary>The voters of the controller quorum, and those of them that are caught up with its leader.</summary>
public sealed record QuorumHealth(IReadOnlyList<int> Voters, IReadOnlyList<int> CaughtUp)
{
    /// <summary>The default of controller.quorum.fetch.timeout.ms. A healthy follower fetches several times within it.</summary>
    public const int MaxLagMs = 2000;

    /// <summary>The number of voters that the quorum needs.</summary>
    public int Majority => (Voters.Count / 2) + 1;

    /// <summary>Evaluates a DescribeQuorum response. The leader reports its own clock for itself, so no other clock is involved.</summary>
    public static QuorumHealth Of(IReadOnlyList<(int Id, long LastCaughtUpMs)> voters)
    {
        var leaderTimeMs = voters.Max(voter => voter.LastCaughtUpMs);
        var caughtUp = voters.Where(voter => voter.LastCaughtUpMs >= 0 && leaderTimeMs - voter.LastCaughtUpMs <= MaxLagMs);
        return new QuorumHealth([.. voters.Select(voter => voter.Id)], [.. caughtUp.Select(voter => voter.Id)]);
    }
}

/// <summary>Whether a node can stop without making a partition or the controller quorum unavailable.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Partitions">The partitions that would have fewer in-sync replicas than acks=all requires.</param>
/// <param name="Quorum">The quorum if it would lose its majority, otherwise null.</param>
public sealed record StopCheck(int Node, IReadOnlyList<PartitionIsr> Partitions, QuorumHealth? Quorum)
{
    /// <summary>True if no partition and no quorum depends on the node.</summary>
    public bool CanStop => Partitions.Count == 0 && Quorum is null;

    /// <summary>Checks one node against the current state of the cluster.</summary>
    public static StopCheck Of(int node, IEnumerable<PartitionIsr> partitions, QuorumHealth quorum)
    {
        var breaksQuorum = quorum.Voters.Contains(node) && quorum.CaughtUp.Count(voter => voter != node) < quorum.Majority;
        return new StopCheck(node, [.. partitions.Where(partition => DependsOn(partition, node))], breaksQuorum ? quorum : null);
    }

    // A leader caps min.insync.replicas at the replication factor.
    private static bool DependsOn(PartitionIsr partition, int node) =>
        partition.Isr.Contains(node) && partition.Isr.Count <= Math.Min(partition.MinInSyncReplicas, partition.Replicas.Count);
}
