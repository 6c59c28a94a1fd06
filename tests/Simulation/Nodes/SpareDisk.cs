using Platform.Broker.Quorum;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;

namespace Platform.Simulation.Nodes;

/// <summary>Says whether a machine may lose its disk without anything that was promised being lost: what its node knew, the others
/// must know, too. An operator who replaces a machine has to see to the same.</summary>
internal static class SpareDisk
{
    private static readonly string MetadataDirectory = $"{SimMachine.Directory}/{MetadataLog.Partition.TopicPartition}";

    /// <summary>True when everything on the disk of a machine is on those of the others, too.</summary>
    public static bool Has(NodeCluster cluster, SimMachine machine)
    {
        var others = Others(cluster, machine);
        return HasRecords(cluster, machine) && others.Select(MetadataEnd).Distinct().Count() == 1 && CanForgetVote(machine, others);
    }

    /// <summary>True when the others run, will do so for a while, and have all records that the machine has.</summary>
    public static bool HasRecords(NodeCluster cluster, SimMachine machine) =>
        !machine.IsDoomed && Others(cluster, machine).TrueForAll(static other => other is { IsDoomed: false, Node.IsServing: true })
        && cluster.Image.Topics.AllPartitions().Select(static partition => partition.Registration).All(partition =>
            partition.Replicas.All(partition.Isr.Contains) && partition.Replicas.Any(replica => replica != machine.Id))
        && cluster.Image.DeletedTopics.ById.Values.All(deleted => HasAllReplicas(cluster, deleted));

    // The replicas of a deleted topic are not repaired, so it can spare one disk only.
    private static bool HasAllReplicas(NodeCluster cluster, DeletedTopic deleted) => deleted.DeletionOffset > cluster.LastDiskLossOffset
        && deleted.Topic.Partitions.All(static partition => partition.Replicas.All(partition.Isr.Contains));

    /// <summary>The epoch of a node's registration by which it may be in sync; null when it is fenced.</summary>
    public static long? RegistrationOf(NodeCluster cluster, int id) =>
        cluster.Image.Cluster.Broker(id) is { IsActive: true } broker ? broker.Epoch : null;

    // The node will know nothing of its votes. That does no harm once the others follow one of their own: nobody else can be
    // elected in that epoch, and they take part in none before it.
    private static bool CanForgetVote(SimMachine machine, List<SimMachine> others) =>
        others.Select(VoteOf).Select(static vote => (vote.LeaderEpoch, vote.LeaderId)).Distinct().ToList() is [var agreed]
        && others.Exists(other => other.Id == agreed.LeaderId)
        && VoteOf(machine).LeaderEpoch <= agreed.LeaderEpoch;

    private static QuorumState VoteOf(SimMachine machine) => new QuorumStateFile(machine.Disk, MetadataDirectory, voters: null!).Read();

    private static long MetadataEnd(SimMachine machine) =>
        machine.Node!.Logs.Get(MetadataLog.Partition.TopicPartition)!.LogEndOffset;

    private static List<SimMachine> Others(NodeCluster cluster, SimMachine machine) =>
        [.. cluster.Machines.Where(other => other != machine)];
}
