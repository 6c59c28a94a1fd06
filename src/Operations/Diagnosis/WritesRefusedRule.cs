using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Partitions with fewer copies in sync than min.insync.replicas refuse writes with acks=all.</summary>
internal static class WritesRefusedRule
{
    public const string Id = "writes-refused";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        var refusing = snapshot.Topics.SelectMany(topic => topic.Partitions).Where(partition => partition.RefusesWrites).ToList();
        if (refusing.Count == 0)
            return null;
        var first = refusing[0];
        var missing = string.Join(", ",
            refusing.SelectMany(partition => partition.Replicas.Except(partition.InSyncReplicas)).Distinct().Order());
        return new Finding(
            Id, HealthLevel.Impaired,
            $"{Words.Number(refusing.Count)} of {Words.Count(snapshot.Totals.Partitions, "partition")} "
            + $"{(refusing.Count == 1 ? "rejects" : "reject")} writes with acks=all ({first.Topic}-{first.Index}"
            + $"{(refusing.Count > 1 ? " and others" : "")}): the ISR has {Words.Count(first.InSyncReplicas.Count, "replica")}, "
            + $"and min.insync.replicas is {first.MinInSync}.",
            $"Check broker {missing}: it must be running, have free disk space and be able to reach the leaders.",
            $"topics/{Uri.EscapeDataString(first.Topic)}/partitions")
        { Question = Question.CopiesOf(first.Topic, first.Index) };
    }
}
