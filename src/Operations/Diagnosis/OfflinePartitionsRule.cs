using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Partitions without a leader can be neither written nor read.</summary>
internal static class OfflinePartitionsRule
{
    public const string Id = "offline-partitions";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        if (snapshot.Totals.Offline == 0)
            return null;
        var offline = snapshot.Topics.SelectMany(topic => topic.Partitions)
            .Where(partition => partition.IsOffline).ToList();
        if (offline.Count == 0)
            return null;
        var first = offline[0];
        var replicas = string.Join(", ", offline.SelectMany(partition => partition.Replicas).Distinct().Order());
        return new Finding(
            Id,
            offline.Count * 2 > snapshot.Totals.Partitions ? HealthLevel.Down : HealthLevel.Impaired,
            $"{Words.Number(offline.Count)} of {Words.Count(snapshot.Totals.Partitions, "partition")} "
            + $"{(offline.Count == 1 ? "has" : "have")} no leader ({first.Topic}-{first.Index}"
            + $"{(offline.Count > 1 ? " and others" : "")}): produce and fetch requests fail.",
            $"Start a broker that has a replica ({replicas}). If it is already running, check its log.",
            $"topics/{Uri.EscapeDataString(first.Topic)}/partitions")
        { Question = Question.Copies };
    }
}
