using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>
/// Recognizes the rolling restart of a Kafka Streams application. Its instances do not leave their group, so each
/// rebalance waits for a session timeout, and the group can go for minutes without a commit. Pure.
/// </summary>
internal static class RollingRestart
{
    /// <summary>Kafka Streams derives the client id of each consumer from the name of its thread.</summary>
    private const string StreamsClientId = "-StreamThread-";

    /// <summary>The longest stall that a restart explains, as a multiple of the group's stall limit.</summary>
    private const int MaxStallLimits = 5;

    /// <summary>An instance that is replaced more often within one stall is in a crash loop.</summary>
    private const int MaxExitsPerMember = 2;

    /// <summary>Whether members were replaced recently, and the group has not had the time to commit since.</summary>
    public static bool IsInProgress(GroupState group, AlertLimits limits)
    {
        if (!group.Members.Any(static member => member.ClientId.Contains(StreamsClientId, StringComparison.Ordinal)))
            return false;
        var nowMs = group.SampledAtMs;
        var limitMs = (long)group.StallLimit(limits.Standstill).TotalMilliseconds;
        var earliestMs = nowMs - MaxStallLimits * limitMs;
        var stalledAtMs = group.Partitions.Min(static one => one.MinLag > 0 ? one.MovedAtMs : null) ?? nowMs;
        if (stalledAtMs < earliestMs || nowMs - group.Story.Rebalances.LastOrDefault() > limitMs)
            return false;
        var changes = group.Story.MemberChanges.Where(change => change.AtMs >= earliestMs).ToList();
        var exits = changes.Count(change => change.Kind == RebalanceCauseKind.Left && change.AtMs >= stalledAtMs);
        return changes.Count > 0 && exits <= MaxExitsPerMember * group.Members.Count;
    }
}
