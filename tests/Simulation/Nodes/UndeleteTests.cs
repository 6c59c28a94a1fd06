using Xunit.Abstractions;

namespace Platform.Simulation.Nodes;

/// <summary>
/// Topics are deleted under load, created again, undeleted and purged while nodes crash, lose disks and are cut off. The invariants follow
/// each topic through its names: its replicas agree byte for byte, and its leaders have every acknowledged record.
/// </summary>
[Trait("Suite", "Slow")]
public sealed class UndeleteTests(ITestOutputHelper output)
{
    private const int HarmMs = 25_000;

    private static readonly Dictionary<string, string> Settings = new()
    {
        // A deleted topic must neither expire when a clock jumps, nor be created again by a client.
        ["platform.topic.undelete.ms"] = $"{long.MaxValue}",
        ["auto.create.topics.enable"] = "false",
        // Nodes start from snapshots that contain deleted topics.
        ["metadata.log.max.record.bytes.between.snapshots"] = "4000",
    };

    // A new log inherited the high watermark of a deleted one. A follower was elected without the marker that the first leader had.
    // The power failed between the rename of a restored log and its flush.
    [Theory, Seeds(Fixed = 3, Random = 2, RunsFailed = false, Failed = [3859030203863519332, 1755145813237849315, 8832500063591604520])]
    public void Undeleted_topics_keep_their_records_transactions_and_offsets_among_faults(ulong seed)
    {
        using var cluster = new NodeCluster(seed, moreSettings: Settings);
        cluster.Found();
        var undeleter = new SimUndeleter(cluster);
        var nemesis = new NodeNemesis(cluster);
        nemesis.Start();
        cluster.RunFor(HarmMs);

        nemesis.Stop();
        undeleter.Stop();
        cluster.RunUntil(() => undeleter.HasStopped, 120_000, "all deleted topics are undeleted, and all replicas are in sync");
        cluster.RunUntil(cluster.IsSettled, 60_000, "all replicas are in sync and hold the same");
        undeleter.Audit();
        cluster.Invariants.CheckAllAgain();
        cluster.RunUntil(() => cluster.Machines.All(static machine => machine.Node!.Logs.Retained.IsEmpty), 10_000, "no log is retained");
        cluster.RunFor(1);
        output.WriteLine($"{undeleter.Undeletes} undeletes, {string.Join(", ", cluster.Harms.Select(harm => $"{harm.Key} {harm.Value}"))}");
    }
}
