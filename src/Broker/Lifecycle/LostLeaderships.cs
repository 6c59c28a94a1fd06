using Platform.Broker.Replication;

namespace Platform.Broker.Lifecycle;

/// <summary>The partitions that this broker led when their log directory stalled or filled, until it leads them again. Thread-safe.</summary>
internal sealed class LostLeaderships(int brokerId, ReplicaManager replicas)
{
    private readonly Lock _lock = new();
    private readonly List<Partition> _partitions = [];

    public void Add(IEnumerable<Partition> leaders)
    {
        lock (_lock)
            _partitions.AddRange(leaders.Except(_partitions).ToList());
    }

    /// <summary>The partitions whose directory has recovered and whose replica is in sync again.</summary>
    public List<BrokerHeartbeatRequest.ReclaimedPartition> Reclaimable(MetadataImage image)
    {
        var reclaimable = new List<BrokerHeartbeatRequest.ReclaimedPartition>();
        lock (_lock)
        {
            _partitions.RemoveAll(IsSettled);
            foreach (var partition in _partitions.Where(static partition => !partition.Io.Directory.IsUnfitToLead))
            {
                var id = partition.Id;
                if (image.Topics.Find(id.TopicId)?.Partition(id.Partition)?.Isr.Contains(brokerId) == true)
                    reclaimable.Add(new() { TopicId = id.TopicId, PartitionIndex = id.Partition });
            }
        }
        return reclaimable;
    }

    // A broker that is behind with its metadata still leads the partitions that it has lost.
    private bool IsSettled(Partition partition) =>
        replicas.Find(partition.Id.TopicId, partition.Id.Partition) != partition
        || (partition.IsLeader && partition.Io.Directory is { IsUnfitToLead: false, IsHandedOver: false });
}
