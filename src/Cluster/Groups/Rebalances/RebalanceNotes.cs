using Platform.Cluster.Coordination;

namespace Platform.Cluster.Groups.Rebalances;

/// <summary>Notes what calls do to groups. It counts once their records are in the log.</summary>
internal static class RebalanceNotes
{
    public static void Begin(this GroupShardState shard, string groupId, RebalanceCause cause, CoordinatorCall call) =>
        call.Remember(() => shard.RebalancesOf(groupId).Begin(call.NowMs, cause));

    /// <summary>The last member of a classic group has gone.</summary>
    public static void End(this GroupShardState shard, string groupId, CoordinatorCall call) =>
        call.Remember(() => shard.RebalancesOf(groupId).End(call.NowMs, ""));

    /// <summary>A member of a group that the broker assigns has taken a step, which may have been the last of all.</summary>
    public static void Step<T>(
        this GroupShardState shard, string groupId, Func<bool> isSettled, string member, IReadOnlySet<T> before, IReadOnlySet<T> now, CoordinatorCall call)
    {
        var (got, gave) = (now.Count(one => !before.Contains(one)), before.Count(one => !now.Contains(one)));
        call.Remember(() =>
        {
            var log = shard.RebalancesOf(groupId);
            log.Move(member, got, gave);
            if (isSettled())
                log.End(call.NowMs, member);
        });
    }
}
