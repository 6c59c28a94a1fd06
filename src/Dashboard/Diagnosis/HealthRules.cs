using System.Collections.Immutable;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Diagnosis;

/// <summary>Runs all rules over a snapshot, and remembers since when each fires.</summary>
internal static class HealthRules
{
    /// <summary>Every rule about the cluster as a whole, one per file. A new one is added here.</summary>
    private static readonly Func<ClusterSnapshot, Finding?>[] All =
    [
        NoControllerRule.Evaluate,
        OfflinePartitionsRule.Evaluate,
        WritesRefusedRule.Evaluate,
        SilentBrokerRule.Evaluate,
        UnderReplicatedRule.Evaluate,
        UnreachableBrokerRule.Evaluate,
        VoterDownRule.Evaluate,
        FullDiskRule.Evaluate,
        RefusedWritesRule.Evaluate,
        UnevenLeadersRule.Evaluate,
    ];

    /// <summary>What is wrong, the worst first; rules that fired before keep their time.</summary>
    /// <param name="snapshot">The cluster now.</param>
    /// <param name="before">What was wrong a moment ago.</param>
    /// <param name="lag">What was found out about groups that lag.</param>
    public static IReadOnlyList<ActiveFinding> Evaluate(
        ClusterSnapshot snapshot, IReadOnlyList<ActiveFinding> before, IReadOnlyDictionary<string, LagDetails>? lag = null)
    {
        var since = before.ToDictionary(
            active => active.Finding.Key, active => active.SinceMs, StringComparer.Ordinal);
        return [.. All.Select(rule => rule(snapshot)).OfType<Finding>()
            .Concat(OfflineLogDirRule.Evaluate(snapshot))
            .Concat(WaitingBrokerRule.Evaluate(snapshot))
            .Concat(LaggingGroupsRule.Evaluate(snapshot, lag ?? ImmutableDictionary<string, LagDetails>.Empty, before))
            .Concat(OffsetOutOfRangeRule.Evaluate(snapshot))
            .Select(finding => new ActiveFinding(finding, since.GetValueOrDefault(finding.Key, snapshot.TakenAtMs)))
            .OrderByDescending(active => active.Finding.Level)];
    }
}
