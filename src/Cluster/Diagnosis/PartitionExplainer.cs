using Platform.Cluster.Metadata;

namespace Platform.Cluster.Diagnosis;

/// <summary>What a change of a partition means.</summary>
internal sealed class PartitionExplainer(
    string name, PartitionRegistration before, PartitionRegistration now, Causes causes, long nowMs)
{
    /// <summary>What happened, with the text still to be made: when a broker goes, of thousands only a few are told.</summary>
    internal IEnumerable<(ClusterEventKind Kind, Func<ClusterEvent> Tell)> Explain()
    {
        if (before.PartitionEpoch == now.PartitionEpoch)
            yield break;
        if (Unclean() is { } unclean)
            yield return Told(ClusterEventKind.UncleanElection, () => unclean);
        else if (before.Leader != now.Leader)
            yield return Told(ClusterEventKind.LeaderMoved, Leader);
        if (before.Isr.Except(now.Isr).ToList() is { Count: > 0 } left)
            yield return Told(ClusterEventKind.IsrShrank, () => Left(left));
        // An elected leader is in sync with itself: nothing was caught up.
        if (now.Isr.Except(before.Isr).Where(id => id != now.Leader).ToList() is { Count: > 0 } joined)
            yield return Told(ClusterEventKind.IsrGrew, () =>
                $"{Brokers(joined)} joined the ISR of {name} [{List(now.Isr)}]: {(joined.Count > 1 ? "they have" : "it has")} caught up with the leader");
        if (!before.IsReassigning && now.IsReassigning)
            yield return Told(ClusterEventKind.ReassignmentBegan, Moving);
        else if (before.IsReassigning && !now.IsReassigning)
            yield return Told(ClusterEventKind.ReassignmentEnded, Moved);
    }

    /// <summary>Key of a change of in-sync replicas, the same for the leader that asked for it.</summary>
    internal static string Key(ClusterEventKind kind, string name, int partitionEpoch) => $"{kind}:{name}@{partitionEpoch}";

    private (ClusterEventKind, Func<ClusterEvent>) Told(ClusterEventKind kind, Func<string> text) =>
        (kind, () => new ClusterEvent(nowMs, kind, name, text(), Key(kind, name, now.PartitionEpoch)));

    private string? Unclean() => before.LeaderRecoveryState == LeaderRecoveryState.Recovered
        && now is { LeaderRecoveryState: LeaderRecoveryState.Recovering, HasLeader: true } && !LedLast
            ? $"{name} had an unclean leader election: out-of-sync broker {now.Leader} became leader because no member of the ISR [{List(before.Isr)}] "
                + "was available. unclean.leader.election.enable or an operator allowed it. Records that only the ISR had are lost"
            : null;

    // Elected without being in sync, when all were killed, since it must have the most (KIP-966). Its death may not be seen, where
    // this change holds both that and its return; then its disk must still be the same.
    private bool LedLast => before.LastKnownElr.Contains(now.Leader)
        || (before.Leader == now.Leader && before.DirectoryOf(now.Leader) == now.DirectoryOf(now.Leader));

    private string Leader() => (before.Leader, now.Leader) switch
    {
        (_, PartitionRegistration.NoLeader) =>
            $"{name} has no leader: {Why()}, and no other member of the ISR [{List(before.Isr)}] is available",
        (PartitionRegistration.NoLeader, var next) => $"{name} is online again with broker {next} as leader: "
            + (before.LastKnownElr.Contains(next) ? "it was the last leader, "
                + "and no replica is known to have more records" : "it is available again and was in sync"),
        var (last, next) => $"the leadership of {name} moved from broker {last} to broker {next}: {Why()}",
    };

    private string Why()
    {
        if (causes.Of(before.Leader, now) is { } cause)
            return cause;
        if (!now.Replicas.Contains(before.Leader))
            return $"the reassignment removes the replica on broker {before.Leader}";
        if (!now.Isr.Contains(before.Leader))
            return $"broker {before.Leader} is no longer in sync, or has a stalled or full disk";
        return now.Leader == now.PreferredLeader
            ? $"broker {now.Leader} is the preferred leader and is in sync"
            : "an election was requested";
    }

    private string Left(List<int> left)
    {
        var reasons = left.Select(id => causes.Of(id, now)
            ?? (now.Replicas.Contains(id) ? null : $"the reassignment removed the replica on broker {id}"))
            .OfType<string>().ToList();
        var why = reasons.Count > 0
            ? string.Join(", ", reasons)
            : $"{(left.Count > 1 ? "they" : "it")} did not catch up with the leader, broker {now.Leader}, within replica.lag.time.max.ms, "
                + "or reported a stalled or full disk";
        return $"{Brokers(left)} left the ISR of {name} [{List(now.Isr)}]: {why}";
    }

    private string Moving() => $"{name} is being reassigned from [{List(before.Replicas)}] to [{List(now.Replicas.Except(now.RemovingReplicas))}]: "
        + $"{(now.AddingReplicas.Count > 0 ? $"adding {Brokers(now.AddingReplicas)}" : "no replica is added")}"
        + (now.RemovingReplicas.Count > 0 ? $", then removing {Brokers(now.RemovingReplicas)}" : "");

    private string Moved() => before.AddingReplicas.All(now.Replicas.Contains) && !before.RemovingReplicas.Any(now.Replicas.Contains)
        ? $"{name} was reassigned to [{List(now.Replicas)}]: all new replicas are in sync"
        : $"the reassignment of {name} was cancelled: its replicas remain [{List(now.Replicas)}]";

    private static string Brokers(IEnumerable<int> ids)
    {
        var all = ids.ToList();
        return all.Count == 1 ? $"broker {all[0]}" : $"brokers {string.Join(" and ", all)}";
    }

    private static string List(IEnumerable<int> ids) => string.Join(' ', ids);
}
