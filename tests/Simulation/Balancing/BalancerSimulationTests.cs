using Platform.Operations.Balancing;

namespace Platform.Simulation.Balancing;

/// <summary>The balancer's policy on 100 brokers in five racks. A step is five minutes.</summary>
public sealed class BalancerSimulationTests
{
    private const int Brokers = 100;
    private const int Partitions = 1_500;
    private const int HotPartitions = 150;
    private const int Steps = 40;
    private const int MaxPlansPerStep = 30;
    private const long StepMs = 300_000;

    private static readonly BalancerSettings Settings = new(BalancerMode.Balance, 3 * StepMs, 85, new HashSet<int>());

    private readonly SimPlacement _cluster = new();
    private readonly HashSet<(int Partition, int Broker)> _removed = [];
    private readonly HashSet<BalancerGoal> _goals = [];

    [Theory]
    [Seeds(Fixed = 2, RunsFailed = false)]
    public void A_cluster_with_failures_and_growing_topics_settles_and_no_replica_moves_back(ulong seed)
    {
        var random = new Random((int)seed);
        Populate(random);
        for (var step = 1; step <= Steps; step++)
        {
            if (step % 8 == 0)
                _cluster.SetUp(random.GetItems([.. _cluster.UpBrokers], 1)[0], isUp: false);
            if (step % 10 == 0)
                _cluster.SetUp(Brokers + step, isUp: true);
            Grow(random);
            Settle();
        }
        _cluster.NowMs += Settings.HealAfterMs;
        Settle();

        Assert.Equal([BalancerGoal.Heal, BalancerGoal.FreeDisk, BalancerGoal.Balance], _goals.Order());
        Assert.Empty(_cluster.Partitions.SelectMany(partition => partition.Replicas).Except(_cluster.UpBrokers));
        Assert.All(_cluster.Partitions, partition => Assert.Distinct(partition.Replicas.Select(SimPlacement.RackOf)));
        Assert.InRange(_cluster.UsedBytes().Values.Max(), 0, PercentOfDisk(Settings.MaxDiskPercent));
    }

    [Theory]
    [Seeds(Fixed = 1, RunsFailed = false)]
    public void A_rolling_restart_and_the_sawtooth_of_retention_move_nothing(ulong seed)
    {
        var random = new Random((int)seed);
        Populate(random);
        Settle();
        var sizes = _cluster.Partitions.ConvertAll(partition => partition.Bytes);

        for (var broker = 1; broker <= Brokers; broker++)
        {
            for (var i = 0; i < Partitions; i++)
                _cluster.Partitions[i] = (_cluster.Partitions[i].Replicas, random.NextInt64(sizes[i] / 2, sizes[i]));
            _cluster.SetUp(broker, isUp: false);
            Assert.Equal(0, Settle());
            _cluster.SetUp(broker, isUp: true);
        }
        Assert.Equal(0, Settle());
    }

    private static long PercentOfDisk(int percent) => SimPlacement.DiskBytes / 100 * percent;

    // Consecutive brokers are in different racks.
    private void Populate(Random random)
    {
        for (var broker = 1; broker <= Brokers; broker++)
            _cluster.SetUp(broker, isUp: true);
        for (var i = 0; i < Partitions; i++)
        {
            // The hot partitions start on a quarter of the brokers, whose disks therefore fill up.
            var first = i < HotPartitions ? i % (Brokers / 4) : i;
            int[] replicas = [.. Enumerable.Range(first, 3).Select(broker => broker % Brokers + 1)];
            _cluster.Partitions.Add((replicas, random.NextInt64(1_000, 10_000)));
        }
    }

    private void Grow(Random random)
    {
        for (var i = 0; i < HotPartitions; i++)
        {
            var (replicas, bytes) = _cluster.Partitions[i];
            _cluster.Partitions[i] = (replicas, bytes + random.Next(3_000));
        }
    }

    /// <summary>Advances the time, runs plans until there is none, and returns the number of reassignments.</summary>
    private int Settle()
    {
        _cluster.NowMs += StepMs;
        var moves = 0;
        for (var plans = 0; ; plans++)
        {
            var advice = BalancerPolicy.Advise(_cluster.Facts(), Settings);
            if (advice.Goal == BalancerGoal.None)
                return moves;
            Assert.True(plans < MaxPlansPerStep, $"The balancer does not settle: {advice.Plan.Moves[0]}");
            Execute(advice);
            moves += advice.Plan.Moves.Count;
        }
    }

    private void Execute(BalancerAdvice advice)
    {
        _goals.Add(advice.Goal);
        foreach (var move in advice.Plan.Moves)
        {
            var partition = move.Partition.Partition;
            // Healing adds a replica that was lost, and is therefore not the reverse of an earlier reassignment.
            if (advice.Goal != BalancerGoal.Heal)
                Assert.DoesNotContain(move.Adding, broker => _removed.Contains((partition, broker)));
            _removed.UnionWith(move.From.Except(move.To).Select(broker => (partition, broker)));
            _cluster.Apply(move);
        }
        var used = _cluster.UsedBytes();
        foreach (var target in advice.Plan.Moves.SelectMany(move => move.Adding))
            Assert.InRange(used[target], 0, PercentOfDisk(Settings.HealedDiskPercent));
    }
}
