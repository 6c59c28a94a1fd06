using Platform.Storage.FileSystem;

namespace Platform.Simulation.Nodes;

/// <summary>
/// Brokers give up their leaderships while their disks stall, under the load of producers, transactions and a group. The
/// simulator has one thread, so a stall is one call that does not end, while the others complete.
/// </summary>
public sealed class StalledDiskTests
{
    private const int TimeoutMs = 1_000;
    private const int HandoverMs = TimeoutMs + 1_000;
    private const int SettleMs = 120_000;

    [Theory, Seeds(Fixed = 2, Random = 1, RunsFailed = false)]
    public void A_stalled_broker_hands_its_leaderships_over_once_and_takes_them_back(ulong seed) => Run(seed, (cluster, random) =>
    {
        var victim = cluster.LeaderOf(cluster.AllPartitions[random.Next(cluster.AllPartitions.Count)])!;
        var before = Leaders(cluster);

        var stall = Stall(victim);
        cluster.RunUntil(() => !Leaders(cluster).Contains(victim.Id), HandoverMs, "the leaderships have moved");
        var epochs = Epochs(cluster);
        cluster.RunFor(random.Next(3_000));
        stall.Dispose();
        // Each further stall is too short for a handover, but delays the recovery.
        for (var left = random.Next(3); left > 0; left--)
        {
            cluster.RunFor(random.Next(2 * TimeoutMs));
            using (Stall(victim))
                cluster.RunFor(TimeoutMs / 2);
        }
        cluster.RunFor(2 * TimeoutMs);

        Assert.Equal(epochs, Epochs(cluster));
        Assert.False(cluster.Image.Cluster.Broker(victim.Id)!.Fenced);
        cluster.RunUntil(() => Leaders(cluster).SequenceEqual(before), 5 * TimeoutMs, "the leaderships are back");
    });

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false)]
    public void Nothing_moves_if_all_disks_stall(ulong seed) => Run(seed, (cluster, random) =>
    {
        var epochs = Epochs(cluster);

        var stalls = cluster.Machines.Select(Stall).ToList();
        cluster.RunFor(HandoverMs + random.Next(3_000));
        stalls.ForEach(static stall => stall.Dispose());
        cluster.RunFor(5 * TimeoutMs);

        Assert.Equal(epochs, Epochs(cluster));
    });

    [Theory, Seeds(Fixed = 2, Random = 1, RunsFailed = false)]
    public void Nothing_is_lost_when_stalls_overlap_with_each_other_and_with_crashes(ulong seed) => Run(seed, (cluster, random) =>
    {
        for (var round = 0; round < 6; round++)
        {
            var machine = cluster.Machines[random.Next(cluster.Machines.Count)];
            if (machine.Node is not null && random.Chance(0.75))
            {
                cluster.Scheduler.After(random.Next(4 * TimeoutMs), Stall(machine).Dispose);
            }
            else
            {
                machine.Kill();
                cluster.Scheduler.After(random.Next(2 * TimeoutMs), machine.Start);
            }
            cluster.RunFor(random.Next(2 * TimeoutMs));
        }
    });

    private static void Run(ulong seed, Action<NodeCluster, Random> harm)
    {
        using var cluster = new NodeCluster(seed, moreSettings: new() { ["platform.log.dir.stall.timeout.ms"] = $"{TimeoutMs}" });
        cluster.Found();
        var writer = new SimWriter(cluster, NodeCluster.Orders);
        var transfers = new SimTransfers(cluster);
        var readers = new SimReaders(cluster) { MayDie = false };
        cluster.RunFor(1_000);

        harm(cluster, SimRandom.Stream(seed, "stalls"));

        writer.Stop();
        transfers.IsStopping = true;
        cluster.RunUntil(() => writer.IsIdle && transfers.HasStopped, SettleMs, "the clients have finished");
        cluster.RunUntil(cluster.IsSettled, SettleMs, "all replicas are in sync");
        cluster.RunUntil(readers.HasReadAll, SettleMs, "the group has read everything");
        writer.Audit();
        transfers.Audit(readers.Seen);
        readers.Audit();
        cluster.Invariants.CheckAllAgain();
        cluster.RunFor(1);
    }

    private static DiskCall Stall(SimMachine machine) => machine.Node!.Logs.Directories[0].Activity!.Begin(DiskCallKind.Write);

    private static List<int> Leaders(NodeCluster cluster) => [.. cluster.AllPartitions.Select(id => cluster.Image.Topics.Find(id)!.Leader)];

    private static List<int> Epochs(NodeCluster cluster) => [.. cluster.AllPartitions.Select(id => cluster.Image.Topics.Find(id)!.LeaderEpoch)];
}
