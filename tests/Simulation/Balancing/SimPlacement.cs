using Platform.Client.Balancing;
using Platform.Operations.Balancing;

namespace Platform.Simulation.Balancing;

/// <summary>A model of a cluster's brokers, disks and partitions, in which a reassignment completes at once.</summary>
internal sealed class SimPlacement
{
    public const long DiskBytes = 1_000_000;
    private const int Racks = 5;

    private readonly SortedDictionary<int, (bool IsUp, long SinceMs)> _brokers = [];

    public long NowMs { get; set; }

    public List<(int[] Replicas, long Bytes)> Partitions { get; } = [];

    public IEnumerable<int> UpBrokers => _brokers.Keys.Where(IsUp);

    public static string RackOf(int broker) => $"rack-{broker % Racks}";

    public bool IsUp(int broker) => _brokers[broker].IsUp;

    public void SetUp(int broker, bool isUp) => _brokers[broker] = (isUp, NowMs);

    public Dictionary<int, long> UsedBytes()
    {
        var used = _brokers.Keys.ToDictionary(broker => broker, _ => 0L);
        foreach (var (replicas, bytes) in Partitions)
            Array.ForEach(replicas, broker => used[broker] += bytes);
        return used;
    }

    public void Apply(PlannedMove move)
    {
        var index = move.Partition.Partition;
        Assert.Equal(Partitions[index].Replicas, move.From);
        Partitions[index] = ([.. move.To], Partitions[index].Bytes);
    }

    public BalancerFacts Facts()
    {
        var partitions = Partitions.Select((partition, index) => FactsOf(index, partition.Replicas, partition.Bytes))
            .ToList();
        var hosted = partitions.SelectMany(partition => partition.Replicas, (partition, broker) => (partition, broker))
            .ToLookup(replica => replica.broker, replica => replica.partition.Partition);
        var used = UsedBytes();
        var brokers = _brokers.Select(broker => new BrokerFacts(
            broker.Key, RackOf(broker.Key), broker.Value.IsUp, NowMs - broker.Value.SinceMs,
            [new DiskFacts("/data", DiskBytes, used[broker.Key], IsCordoned: false, [.. hosted[broker.Key]])]));
        return new BalancerFacts([.. brokers], partitions);
    }

    private PartitionFacts FactsOf(int index, int[] replicas, long bytes)
    {
        var isr = Array.FindAll(replicas, IsUp);
        return new PartitionFacts(new TopicPartition("t", index), replicas, isr, bytes) { HasLeader = isr.Length > 0 };
    }
}
