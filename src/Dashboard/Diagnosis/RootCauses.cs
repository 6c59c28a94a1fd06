using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Diagnosis;

/// <summary>Merges findings with one root cause for display. Alerts stay separate, because alert routing depends on their names. Pure.</summary>
internal static class RootCauses
{
    private static readonly string[] ReplicationRules = [OfflinePartitionsRule.Id, WritesRefusedRule.Id, UnderReplicatedRule.Id];

    /// <summary>Returns the findings, the worst first, without those that another finding explains.</summary>
    public static IReadOnlyList<ActiveFinding> Fold(ClusterSnapshot snapshot, IReadOnlyList<ActiveFinding> findings) =>
        FoldDownBrokers(snapshot, [.. findings.Where(active => !IsExplained(active.Finding, findings))]);

    private static bool IsExplained(Finding effect, IReadOnlyList<ActiveFinding> findings) =>
        effect.CauseKey is not null && findings.Any(cause =>
            cause.Mute is null && cause.Finding.Level >= effect.Level && cause.Finding.Key == effect.CauseKey);

    /// <summary>Returns the findings, the worst first, with one finding for unavailable brokers and all of their effects on replication.</summary>
    private static IReadOnlyList<ActiveFinding> FoldDownBrokers(
        ClusterSnapshot snapshot, IReadOnlyList<ActiveFinding> findings)
    {
        var root = findings.FirstOrDefault(static active => active is { Finding.RuleId: UnreachableBrokerRule.Id, Mute: null });
        if (root is null || !AreOnlyDownBrokersOutOfSync(snapshot))
            return findings;
        var effects = findings.Where(static active => active.Mute is null && ReplicationRules.Contains(active.Finding.RuleId)).ToList();
        if (effects.Count == 0)
            return findings;

        var down = snapshot.Brokers.Where(static broker => !broker.IsAlive).Select(static broker => broker.Id).ToList();
        var merged = root.Finding with
        {
            Level = effects.Max(static active => active.Finding.Level),
            Summary = $"{Words.Sentence(Words.Brokers(down))} {(down.Count == 1 ? "is" : "are")} down. {Effects(snapshot.Totals)}",
        };
        return [.. findings.Except(effects).Select(active => active == root ? root with { Finding = merged } : active)
            .OrderBy(static active => active.Mute is not null)
            .ThenByDescending(static active => active.Finding.Urgency)];
    }

    private static bool AreOnlyDownBrokersOutOfSync(ClusterSnapshot snapshot) =>
        snapshot.Brokers.All(static broker => !broker.IsAlive || broker.OutOfSync == 0);

    private static string Effects(ClusterTotals totals)
    {
        var effects = new List<string>();
        if (totals.Offline > 0)
            effects.Add($"{Words.Number(totals.Offline)} offline");
        if (totals.UnderMinIsr > 0)
            effects.Add($"{Words.Number(totals.UnderMinIsr)} under min ISR (acks=all is rejected)");
        if (totals.UnderReplicated > 0)
            effects.Add($"{Words.Number(totals.UnderReplicated)} under-replicated");
        return $"Of {Words.Count(totals.Partitions, "partition")}: {string.Join(", ", effects)}.";
    }
}
