using Xunit.Abstractions;

namespace Platform.Simulation.Nodes;

/// <summary>Goal: what clients were promised holds, whatever happens to machines and the links between them. Method: real
/// nodes and clients on simulated machines, under harm; then everything is mended, and all must agree.</summary>
public sealed class NodeTests(ITestOutputHelper output)
{
    private const int HarmMs = 15_000;
    private const int ManyPartitions = 300;
    private const int MaxSeedsPerBug = 200;
    private const ulong MaxSeedsForAllHarm = 20;

    [Theory, Seeds(Fixed = 5, Random = 3)]
    [Trait("Suite", "Slow")]
    public void Real_nodes_keep_their_promises_among_faults(ulong seed)
    {
        var cluster = Run(seed);
        output.WriteLine($"{cluster.Scheduler.EventCount} events, {cluster.Invariants.Elections} elections, "
            + $"{string.Join(", ", cluster.Harms.Select(harm => $"{harm.Key} {harm.Value}"))}, trace {cluster.Wire.Trace.Value:x}");
    }

    // The second batch of a new producer overtook the first (two seeds). Compaction dropped the first batch of a leader epoch, and a
    // replica that came back kept a record that was never committed.
    [Theory, Seeds(Fixed = 2, Random = 1, RunsFailed = false, Failed = [2266675954209980761, 3969684013367710534, 3347127195923656753])]
    [Trait("Suite", "Slow")]
    public void Hundreds_of_partitions_that_are_mostly_quiet_keep_their_records_and_come_back_in_sync(ulong seed)
    {
        var cluster = Run(seed, widePartitions: ManyPartitions);

        Assert.Contains(NodeCluster.Numbered(NodeCluster.Wide, ManyPartitions), partition => cluster.Invariants.Of(partition).End > 0);
    }

    [Fact]
    public void Every_kind_of_harm_is_done()
    {
        var missing = Enum.GetValues<NodeHarm>().ToHashSet();
        for (var seed = 1UL; missing.Count > 0 && seed <= MaxSeedsForAllHarm; seed++)
            missing.ExceptWith(Run(seed).Harms.Keys);
        Assert.Empty(missing);
    }

    [Fact]
    public void Logs_are_compacted_meanwhile() => Run(1, finish: static cluster => cluster.RunUntil(
        () => cluster.Machines.All(static machine => machine.Node!.Logs.Logs.Any(static log => log.CleanedOffset > 0)),
        10_000, "every node has compacted a log"));

    [Fact]
    public void A_seed_gives_the_same_run_each_time() => Assert.Equal(Run(1).Wire.Trace.Value, Run(1).Wire.Trace.Value);

    [Theory]
    [InlineData(NodeBug.FlushIsSkipped)]
    [InlineData(NodeBug.DirectoryIsNotFlushed)]
    [InlineData(NodeBug.PageCacheIsTrusted)]
    [InlineData(NodeBug.ElectionIsUnclean)]
    [Trait("Suite", "Long")]
    public void A_mistake_with_disks_made_on_purpose_is_noticed(NodeBug bug) =>
        MadeOnPurpose.Notice(bug, MaxSeedsPerBug, seed => Run(seed, bug), output);

    private static NodeCluster Run(
        ulong seed, NodeBug bug = NodeBug.None, int widePartitions = 0, Action<NodeCluster>? finish = null)
    {
        using var cluster = new NodeCluster(seed, bug, widePartitions);
        cluster.Found();
        var writers = new[] { NodeCluster.Orders, NodeCluster.Accounts }.Select(topic => new SimWriter(cluster, topic)).ToList();
        if (widePartitions > 0)
            writers.Add(new SimWriter(cluster, NodeCluster.Wide, widePartitions));
        var (transfers, readers) = (new SimTransfers(cluster), new SimReaders(cluster));
        var nemesis = new NodeNemesis(cluster);
        nemesis.Start();
        cluster.RunFor(HarmMs);

        nemesis.Stop();
        readers.MayDie = false;
        writers.ForEach(static writer => writer.Stop());
        transfers.IsStopping = true;
        cluster.RunUntil(
            () => writers.TrueForAll(static writer => writer.IsIdle) && transfers.HasStopped, 60_000, "clients end their work");
        cluster.RunUntil(() => cluster.IsSettled(), 60_000, "all replicas are in sync and hold the same");
        cluster.RunUntil(readers.HasReadAll, 60_000, "the group has read everything");
        writers.ForEach(static writer => writer.Audit());
        transfers.Audit(readers.Seen);
        readers.Audit();
        finish?.Invoke(cluster);
        cluster.Invariants.CheckAllAgain();
        cluster.RunFor(1);
        return cluster;
    }
}
