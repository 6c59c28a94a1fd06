using BenchmarkDotNet.Attributes;
using Platform.Operations.Balancing;
using Platform.Protocol;

namespace Platform.Micro;

/// <summary>One plan of the balancer for 100 brokers in five racks, with three replicas of each partition.</summary>
public class BalancerBenchmarks
{
    private const int Brokers = 100;
    private const int PartitionsPerTopic = 20;

    private static readonly BalancerSettings Settings = new(BalancerMode.Balance, 0, 85, new HashSet<int>());

    private BalancerFacts _withLostBroker = new([], []);
    private BalancerFacts _withNewBroker = new([], []);

    [Params(10_000, 100_000)]
    public int Partitions { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        var random = new Random(1);
        var partitions = new List<PartitionFacts>();
        for (var i = 0; i < Partitions; i++)
        {
            int[] replicas = [i % Brokers, (i + 1) % Brokers, (i + 2) % Brokers];
            var id = new TopicPartition($"topic-{i / PartitionsPerTopic}", i % PartitionsPerTopic);
            partitions.Add(new PartitionFacts(id, replicas, replicas, random.Next()));
        }
        var brokers = Enumerable.Range(0, Brokers).Select(Broker).ToList();
        _withLostBroker = new BalancerFacts([brokers[0] with { IsUp = false }, .. brokers[1..]], partitions);
        _withNewBroker = new BalancerFacts([.. brokers, Broker(Brokers)], partitions);
    }

    [Benchmark]
    public int Heal() => BalancerPolicy.Advise(_withLostBroker, Settings).Plan.Moves.Count;

    [Benchmark]
    public int Balance() => BalancerPolicy.Advise(_withNewBroker, Settings).Plan.Moves.Count;

    private static BrokerFacts Broker(int id) => new(id, $"rack-{id % 5}", IsUp: true, UnchangedMs: 0,
        [new DiskFacts("/data", long.MaxValue, UsedBytes: 0, IsCordoned: false, [])]);
}
