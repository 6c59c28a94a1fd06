using Platform.Client.Balancing;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Moves;

/// <summary>Gives the partitions of a topic more copies, or fewer. What stays keeps its place, so that as little as possible is copied.</summary>
internal static class CopyPlan
{
    /// <summary>Plans it: new copies go to racks that have none, then to the brokers with the fewest replicas.</summary>
    public static RebalancePlan Of(ClusterSnapshot cluster, TopicState topic, int copies)
    {
        var load = cluster.Brokers.ToDictionary(broker => broker.Id, broker => broker.Replicas);
        var moves = new List<PlannedMove>();
        foreach (var partition in topic.Partitions)
        {
            var to = partition.Replicas.ToList();
            while (to.Count < copies && Next(cluster.Brokers, to, load) is { } more)
                Place(to, more.Id, load);
            while (to.Count > copies)
                Remove(to, Spare(cluster, partition, to, load), load);
            if (to.Count != partition.Replicas.Count)
                moves.Add(new PlannedMove(new TopicPartition(topic.Name, partition.Index), partition.Replicas, to,
                    BytesOf(partition) * to.Except(partition.Replicas).Count(), $"the replication factor of {topic.Name} changes to {copies}"));
        }
        return new RebalancePlan(moves, [], [], [], IsBounded: false);
    }

    private static BrokerState? Next(IEnumerable<BrokerState> brokers, List<int> taken, Dictionary<int, int> load)
    {
        var racks = brokers.Where(broker => taken.Contains(broker.Id)).Select(broker => broker.Rack).OfType<string>().ToHashSet();
        return brokers.Where(broker => broker.IsUp && !taken.Contains(broker.Id))
            .OrderBy(broker => broker.Rack is { } rack && racks.Contains(rack)).ThenBy(broker => load[broker.Id]).FirstOrDefault();
    }

    // Never the one that leads: a copy that is away or behind is missed least.
    private static int Spare(ClusterSnapshot cluster, PartitionState partition, List<int> among, Dictionary<int, int> load) =>
        among.Where(broker => broker != partition.LeaderId).OrderBy(partition.InSyncReplicas.Contains)
            .ThenByDescending(broker => among.Count(other => cluster.Broker(other)?.Rack is { } rack && rack == cluster.Broker(broker)?.Rack))
            .ThenByDescending(broker => load.GetValueOrDefault(broker)).First();

    private static void Place(List<int> replicas, int broker, Dictionary<int, int> load)
    {
        replicas.Add(broker);
        load[broker]++;
    }

    private static void Remove(List<int> replicas, int broker, Dictionary<int, int> load)
    {
        replicas.Remove(broker);
        load[broker] = load.GetValueOrDefault(broker) - 1;
    }

    private static long BytesOf(PartitionState partition) => (partition.SizeBytes ?? 0) / Math.Max(1, partition.Replicas.Count);
}
