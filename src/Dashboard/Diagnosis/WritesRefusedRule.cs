using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Diagnosis;

/// <summary>Partitions with fewer copies in sync than min.insync.replicas refuse writes with acks=all.</summary>
internal static class WritesRefusedRule
{
    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        var refusing = snapshot.Topics.SelectMany(topic => topic.Partitions).Where(partition => partition.RefusesWrites).ToList();
        if (refusing.Count == 0)
            return null;
        var first = refusing[0];
        var missing = string.Join(", ",
            refusing.SelectMany(partition => partition.Replicas.Except(partition.InSyncReplicas)).Distinct().Order());
        return new Finding(
            "writes-refused", HealthLevel.Impaired,
            $"{Words.Count(refusing.Count, "partition")} of {snapshot.Totals.Partitions} "
            + $"{(refusing.Count == 1 ? "refuses" : "refuse")} writes with acks=all ({first.Topic}-{first.Index}"
            + $"{(refusing.Count > 1 ? " and others" : "")}): {first.InSyncReplicas.Count} in sync, "
            + $"min.insync.replicas asks for {first.MinInSync}.",
            $"Check broker {missing}: it should be running, have free disk, and reach the leaders.",
            $"topics/{Uri.EscapeDataString(first.Topic)}/partitions")
        { Question = Question.CopiesOf(first.Topic, first.Index) };
    }
}
