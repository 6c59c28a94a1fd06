using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Rebalances;

namespace Platform.Cluster.Groups.Classic;

/// <summary>The <see cref="RebalanceNotes"/> for the phases of the classic protocol.</summary>
internal static class ClassicRebalanceNotes
{
    public static void Begin(
        this GroupShardState shard, ClassicGroup group, ClassicGroupMember member, RebalanceEvent what, CoordinatorCall call) =>
        shard.Begin(group.GroupId, new(member.MemberId, member.ClientId, what), call);

    /// <summary>All members have joined; the last of them with this call, unless time was up.</summary>
    public static void Join(this GroupShardState shard, ClassicGroup group, CoordinatorCall call)
    {
        var last = group.Members.FirstOrDefault(member => member.JoinRequestId == call.Context.RequestId)?.MemberId ?? "";
        call.Remember(() => shard.RebalancesOf(group.GroupId).Join(call.NowMs, last));
    }

    /// <summary>The leader of a classic group has brought an assignment.</summary>
    public static void Assign(this GroupShardState shard, ClassicGroup group, IReadOnlyDictionary<string, byte[]> assignments, CoordinatorCall call)
    {
        var moves = !group.UsesConsumerProtocol ? [] : group.Members.Select(member => (member.MemberId,
            Before: ConsumerAssignments.Read(member.Assignment, shard.Metadata),
            After: ConsumerAssignments.Read(assignments.GetValueOrDefault(member.MemberId) ?? [], shard.Metadata))).ToList();
        call.Remember(() =>
        {
            var log = shard.RebalancesOf(group.GroupId);
            foreach (var (member, before, after) in moves)
                log.Move(member, after.Except(before).Count(), before.Except(after).Count());
            log.End(call.NowMs, "");
        });
    }
}
