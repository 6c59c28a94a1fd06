using Platform.Client.Consuming;
using Xunit.Abstractions;

namespace Platform.Simulation.Nodes;

/// <summary>Groups whose partitions the broker hands out (KIP-848), share groups (KIP-932) and streams groups (KIP-1071), among the faults of real
/// nodes.</summary>
public sealed class GroupTests(ITestOutputHelper output)
{
    private const int HarmMs = 15_000;
    private const int LateMs = 12_000;
    private const int MaxSeedsPerBug = 100;

    // The epoch of a leader grew under it, and members of a share group got nothing from there on. The answer that brought a member its
    // partitions was lost, and nobody repeated it. A commit that was sent again counted for a member that had been dropped and let in meanwhile.
    // A late commit of an instance of a streams group counted for a task that others had by then. A follower that restarted fast stopped copying.
    [Theory, Seeds(Fixed = 3, Random = 2, RunsFailed = false, Failed =
        [3601929277730720374, 5958771157536710941, 7943650662614261103, 2901366389755734626, 6319425094159568190, 2340419690017954002])]
    public void Groups_read_everything_and_keep_what_they_have_done(ulong seed)
    {
        var cluster = Run(seed);
        output.WriteLine($"{cluster.Scheduler.EventCount} events, {string.Join(", ", cluster.Harms.Select(harm => $"{harm.Key} {harm.Value}"))}");
    }

    [Theory]
    [InlineData(NodeBug.GroupStateIsNotFlushed)]
    [InlineData(NodeBug.CoordinatorIsElectedUncleanly)]
    [InlineData(NodeBug.OffsetsAreDeleted)]
    [Trait("Suite", "Long")]
    public void A_mistake_with_the_state_of_groups_made_on_purpose_is_noticed(NodeBug bug) =>
        MadeOnPurpose.Notice(bug, MaxSeedsPerBug, seed => Run(seed, bug), output);

    private static NodeCluster Run(ulong seed, NodeBug bug = NodeBug.None)
    {
        using var cluster = new NodeCluster(seed, bug);
        cluster.Found();
        cluster.Configure(SimWorkers.Group, "share.auto.offset.reset", "earliest");
        var writer = new SimWriter(cluster, NodeCluster.Orders);
        var (readers, workers, streams) = (new SimReaders(cluster, GroupProtocol.Consumer), new SimWorkers(cluster), new SimStreams(cluster));
        var nemesis = new NodeNemesis(cluster);
        nemesis.Start();
        cluster.RunFor(HarmMs);

        nemesis.Stop();
        (readers.MayDie, workers.MayDie, streams.MayDie) = (false, false, false);
        writer.Stop();
        cluster.RunUntil(() => writer.IsIdle, 60_000, "the writer ends its work");
        cluster.RunUntil(readers.HasReadAll, 60_000, "the group has read everything");
        cluster.RunUntil(workers.HaveSeenAll, 60_000, "the share group has had everything");
        cluster.RunUntil(streams.RunAll, 60_000, "each task of the application is run by one");
        readers.Audit();
        // Whatever is handed out from now on was done before.
        cluster.RunFor(LateMs);
        return cluster;
    }
}
