using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>
/// Partitions with a copy missing or behind; at risk when a partition is down to its last copy of several.
/// </summary>
internal static class UnderReplicatedRule
{
    public const string Id = "under-replicated";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        // Counted when the topics were asked for: most of the time there is nothing to look for among thousands.
        if (snapshot.Totals.UnderReplicated == 0)
            return null;
        var behind = snapshot.Topics.SelectMany(topic => topic.Partitions)
            .Where(partition => partition is { IsUnderReplicated: true, IsOffline: false }).ToList();
        if (behind.Count == 0)
            return null;
        var last = behind.Count(partition => partition.InSyncReplicas.Count == 1);
        var missing = string.Join(", ",
            behind.SelectMany(partition => partition.Replicas.Where(partition.IsMissingAt)).Distinct().Order());
        var risk = last == 0 ? Works(behind, snapshot)
            : $"{Words.Count(last, "partition")} {(last == 1 ? "has" : "have")} only one in-sync replica, so another failure can lose data.";
        return new Finding(
            Id, last == 0 ? HealthLevel.Degraded : HealthLevel.AtRisk,
            $"{Words.Number(behind.Count)} of {Words.Count(snapshot.Totals.Partitions, "partition")} "
            + $"{(behind.Count == 1 ? "is" : "are")} under-replicated. {risk}",
            $"Check broker {missing}: it must be running, have free disk space and be able to reach the leaders.",
            "topics?urp=1")
        { Question = Question.Copies };
    }

    // Whether writes with acks=all are taken depends on a setting that not every cluster tells.
    private static string Works(List<PartitionState> behind, ClusterSnapshot snapshot) =>
        behind.TrueForAll(partition => partition is { MinInSync: not null, RefusesWrites: false }
            && snapshot.Broker(partition.LeaderId) is not { HasFullDirectory: true })
            ? "This does not block reads or writes."
            : "This does not block reads.";
}
