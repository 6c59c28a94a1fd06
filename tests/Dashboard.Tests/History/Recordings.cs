using Platform.Client.Network;
using Platform.Dashboard.History;
using Platform.Operations.Records;

namespace Platform.Dashboard.Tests.History;

/// <summary>The history that a dashboard has recorded at an earlier time.</summary>
internal static class Recordings
{
    public const string ConsoleTopic = "_console";
    public const string Topic = "_console-history";

    /// <summary>A cluster with the topic orders, and groups that have this lag.</summary>
    public static ClusterSnapshot Snapshot(long atMs, params (string Group, long Lag)[] groups)
    {
        const long End = 1_000_000;
        var cluster = new FakeCluster().WithBrokers(1).WithTopic("orders").At("orders", 0, start: 0, End);
        foreach (var (group, lag) in groups)
            cluster.WithGroup(group, "Stable", 1, "orders", End - lag);
        return cluster.Snapshot() with { TakenAtMs = atMs };
    }

    public static IReadOnlyList<RecordedMinute> Minutes(params IEnumerable<ClusterSnapshot> snapshots)
    {
        var recent = new RecentMinutes();
        foreach (var snapshot in snapshots)
            recent.Add(snapshot);
        recent.Close();
        return recent.Closed;
    }

    public static HistoryWriter Writer(KafkaCluster cluster)
    {
        var admin = new AdminClient(cluster);
        var log = new HistoryLog(Topic, admin, new KafkaRecordSource(cluster, admin));
        return new HistoryWriter(log, cluster.Options, admin);
    }
}
