using System.Collections.Immutable;

namespace Platform.Operations.Monitoring;

/// <summary>What a group went through while it was watched.</summary>
/// <param name="State">Its state, as the coordinator says.</param>
/// <param name="SinceMs">When it was first seen in it, in ms since 1970.</param>
/// <param name="Rebalances">When its partitions were found to be given out in another way, in ms since 1970.</param>
public sealed record GroupStory(string State, long SinceMs, ImmutableArray<long> Rebalances)
{
    /// <summary>Rebalances of this long are remembered, in ms.</summary>
    public const long MemoryMs = 600_000;

    private const int MaxRebalances = 50;

    internal static GroupStory Unknown { get; } = new("", 0, []);

    /// <summary>The members that were seen to join and leave, for coordinators without a history.</summary>
    internal ImmutableArray<MemberChange> MemberChanges { get; init; } = [];

    internal GroupStory Next(string state, GroupDescription? before, GroupDescription? now, long nowMs)
    {
        var next = state == State ? this : this with { State = state, SinceMs = nowMs };
        if (before is null || now is null || HaveSameWork(before, now))
            return next;
        var kept = next.Rebalances.Where(at => nowMs - at < MemoryMs).TakeLast(MaxRebalances - 1);
        var changes = MemberChanges.Where(change => nowMs - change.AtMs < MemoryMs)
            .Concat(Changes(before, now, RebalanceCauseKind.Left, nowMs))
            .Concat(Changes(now, before, RebalanceCauseKind.Joined, nowMs));
        return next with { Rebalances = [.. kept, nowMs], MemberChanges = [.. changes.TakeLast(MaxRebalances)] };
    }

    private static IEnumerable<MemberChange> Changes(
        GroupDescription with, GroupDescription without, RebalanceCauseKind kind, long nowMs) => with.Members
        .ExceptBy(without.Members.Select(static member => member.MemberId), static member => member.MemberId)
        .Select(member => new MemberChange(nowMs, kind, member.MemberId, member.ClientId));

    private static bool HaveSameWork(GroupDescription before, GroupDescription now) => ReferenceEquals(before, now)
        || (before.Members.Count == now.Members.Count && before.Members.All(member => now.Members.Any(other =>
            other.MemberId == member.MemberId && other.Assignment.Count == member.Assignment.Count
            && member.Assignment.All(other.Assignment.Contains))));
}

/// <summary>A member that joined or left between two samples.</summary>
internal readonly record struct MemberChange(long AtMs, RebalanceCauseKind Kind, string MemberId, string ClientId);
