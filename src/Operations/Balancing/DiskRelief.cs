using Platform.Client.Balancing;
using Platform.Client.Balancing.Goals;

namespace Platform.Operations.Balancing;

/// <summary>Reassigns replicas from a disk that is filling up to other brokers.</summary>
internal sealed class DiskRelief(PlacementDraft draft, BalancerFacts facts, BalancerSettings settings)
{
    private readonly Dictionary<TopicPartition, PartitionFacts> _partitions =
        facts.Partitions.ToDictionary(partition => partition.Partition);

    /// <summary>Changes the draft, and returns the reason if the disk stays above its limit.</summary>
    public BalancerHold? Plan(BrokerFacts broker, DiskFacts disk)
    {
        var hosted = disk.Partitions.Select(_partitions.GetValueOrDefault).OfType<PartitionFacts>()
            .Where(partition => partition.Replicas.Contains(broker.Id)).ToList();
        var freed = hosted.Where(partition => partition.Removing.Contains(broker.Id)).Sum(SizeOf);
        var excess = -disk.BytesBelow(settings.FreedDiskPercent);
        var candidates = hosted.Where(partition => partition.IsMovable && SizeOf(partition) > 0)
            .OrderBy(SizeOf).ToList();
        var reason = $"{disk.Path} of broker {broker.Id} is {disk.UsedPercent}% full";
        while (freed < excess && candidates.Count > 0)
        {
            var partition = TakeBest(candidates, excess - freed);
            if (DrainGoal.Best(draft, broker.Id, partition.Partition) is not { } target)
                continue;
            if (!draft.HasRoom(partition.Partition))
                return null;
            draft.Replace(partition.Partition, broker.Id, target.Id, reason);
            freed += SizeOf(partition);
        }
        if (disk.BytesBelow(settings.MaxDiskPercent) + freed >= 0)
            return null;
        return new BalancerHold(HoldReason.DiskStaysFull, broker.Id,
            $"The balancer cannot free enough space although {reason}: no other broker can take its replicas. "
            + "Add a broker, lower the retention, enlarge the disk, or run 'platform log-dirs move'.");
    }

    private static long SizeOf(PartitionFacts partition) => partition.Bytes ?? 0;

    // The smallest partition that suffices, or else the largest. That copies little, in few reassignments.
    private static PartitionFacts TakeBest(List<PartitionFacts> ascending, long wantedBytes)
    {
        var index = ascending.Count - 1;
        while (index > 0 && SizeOf(ascending[index - 1]) >= wantedBytes)
            index--;
        var best = ascending[index];
        ascending.RemoveAt(index);
        return best;
    }
}
