using Platform.Cluster.Diagnosis.Reasons;

namespace Platform.Cluster.Diagnosis.Lag;

/// <summary>Answers why a group lags, by rules that stand in the order of how much they explain: where records cannot be read at all, it
/// does not matter how fast the consumer is.</summary>
public static class LagExplanation
{
    /// <summary>The part of the lag that a cause must explain to be named first.</summary>
    private const double MinShare = 0.5;

    private static readonly Rule<LagFacts>[] Blocking =
    [
        new(SpeedRules.Expiring, "no record expires unread"),
        new(TimelineRules.LatePoll, ""),
        new(TimelineRules.Flapping, ""),
        new(BlockedRules.NoMembers, "consumers are connected"),
        new(BlockedRules.NoLeader, "every partition has a leader"),
        new(BlockedRules.OpenTransaction, "no transaction holds readers back"),
        new(MemberRules.Rebalancing, "the group does not rebalance") { IsInDoubt = TimelineRules.HasDropouts },
        new(BlockedRules.Unowned, "every partition has a consumer"),
        new(MemberRules.Throttled, "no quota slows it down"),
        new(StandstillRule.Stuck, "no partition stands still"),
    ];

    private static readonly Rule<LagFacts>[] Rules =
    [
        .. Blocking,
        new(SpeedRules.HotPartition, "the load is spread over the partitions"),
        new(MemberRules.SlowMember, "no consumer is much slower than the others"),
        new(SpeedRules.CatchingUp, ""),
        new(SpeedRules.TooSlow, ""),
    ];

    /// <summary>Explains the lag of a group; there is nothing to explain without any.</summary>
    public static Explanation Of(LagFacts facts)
    {
        if (facts.Lag == 0)
            return Explanation.None;
        return SpeedRules.BetweenCommits(facts) is { } usual ? new([usual], []) : Rules.Explain(facts, MinShare);
    }

    /// <summary>True while a partition stands still for no known reason, and too briefly to tell whether it is stuck.</summary>
    public static bool NeedsLongerLook(LagFacts facts) => StandstillRule.MayBeStuck(facts) && Blocking.All(rule => rule.Explain(facts) is null);
}
