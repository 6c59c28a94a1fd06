using Platform.Client.Observability;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>A group when it was listed last.</summary>
internal readonly record struct KnownGroup(GroupState State, long SeenMs);

/// <summary>The groups of the last round, and those that it did not list and that may come back.</summary>
internal sealed record KnownGroups(ClusterSnapshot? Last, IReadOnlyDictionary<string, KnownGroup> Missing)
{
    public static KnownGroups None { get; } = new(null, new Dictionary<string, KnownGroup>());

    public IEnumerable<KnownGroup> All => (Last?.Groups ?? []).Select(group => new KnownGroup(group, Last!.TakenAtMs)).Concat(Missing.Values);

    public GroupState? Find(string id) => Last?.Group(id) ?? Missing.GetValueOrDefault(id).State;
}

/// <summary>Offsets that advanced between two samples without members, in a group whose consumers join it.</summary>
internal sealed record OffsetAdvance(GroupState Group, long SinceMs, long Records);

/// <summary>What happened to consumer groups between two rounds. No broker keeps that; whoever looks each second sees it. Pure.</summary>
internal static class GroupEvents
{
    public const string Emptied = "GroupEmptied";
    public const string Rebalanced = "GroupRebalanced";
    public const string Stuck = "GroupStuck";
    public const string Reset = "GroupOffsetsReset";
    public const string Advanced = "GroupOffsetsAdvanced";
    public const string Deleted = "GroupDeleted";

    /// <summary>A group whose coordinator changes is listed by nobody for a moment.</summary>
    private const long GoneMs = 15_000;

    /// <summary>Consoles that share what they keep see the same thing at slightly different times.</summary>
    private const long TogetherMs = 10_000;

    /// <summary>Between samples that are further apart, a consumer may have joined, committed and left.</summary>
    private const long MaxUnobservedMs = 5_000;

    /// <summary>The members of a sample can be this much older than its offsets.</summary>
    private const long MaxMembersAgeMs = 5_000;

    /// <summary>What happened, the advances for <see cref="Explain"/>, and the groups for the next round.</summary>
    public static (IReadOnlyList<ClusterEventView> Told, IReadOnlyList<OffsetAdvance> Advances, KnownGroups Known) Next(
        KnownGroups known, ClusterSnapshot snapshot)
    {
        var told = new List<ClusterEventView>();
        var advances = new List<OffsetAdvance>();
        foreach (var group in snapshot.Groups)
        {
            if (known.Find(group.GroupId) is not { } before || ReferenceEquals(before, group))
                continue;
            told.AddRange(Between(before, group, snapshot));
            if (AdvanceWithoutMembers(before, group) is { } advance)
                advances.Add(advance);
        }
        var missing = new Dictionary<string, KnownGroup>(StringComparer.Ordinal);
        foreach (var group in known.All.Where(group => snapshot.Group(group.State.GroupId) is null))
            if (!snapshot.Brokers.All(static broker => broker.IsUp))
                missing[group.State.GroupId] = group with { SeenMs = snapshot.TakenAtMs };
            else if (snapshot.TakenAtMs - group.SeenMs < GoneMs)
                missing[group.State.GroupId] = group;
            else
                told.Add(Event(Deleted, group.State, group.SeenMs, $"Group {group.State.GroupId} was deleted, or its offsets expired."));
        return (told, advances, new KnownGroups(snapshot, missing));
    }

    /// <summary>
    /// A member can join, commit and leave between two samples, so only the coordinator's history shows a reset.
    /// Returns null if a member explains the advance.
    /// </summary>
    public static ClusterEventView? Explain(OffsetAdvance advance, IReadOnlyList<GroupRebalance>? history)
    {
        var group = advance.Group;
        var records = Words.Count(advance.Records, "record");
        if (history is not [.., var last])
        {
            return Event(Advanced, group, group.SampledAtMs, $"The offsets of group {group.GroupId} advanced by "
                + $"{records} while it had no known members: a short-lived consumer committed, or they were reset.");
        }
        if (last.StartedAt.ToUnixTimeMilliseconds() >= advance.SinceMs - MaxMembersAgeMs)
            return null;
        return Event(Reset, group, group.SampledAtMs,
            $"The offsets of group {group.GroupId} were reset: {records} will be skipped.");
    }

    private static IEnumerable<ClusterEventView> Between(GroupState before, GroupState now, ClusterSnapshot snapshot)
    {
        if (now.State == "Empty" && before.State is not ("Empty" or "" or "Dead"))
            yield return Event(Emptied, now, snapshot.TakenAtMs, $"The last member of group {now.GroupId} left.");
        else if (now.Members.Count > 0 && now.Story.Rebalances is [.., var last] && last != before.Story.Rebalances.LastOrDefault())
            yield return Event(Rebalanced, now, last, $"Group {now.GroupId} rebalanced: {Words.Count(now.Members.Count, "member")}, "
                + $"{Words.Count(now.Members.Sum(static member => member.Assignment.Count), "partition")} assigned.");
        if (now.SampledAtMs == before.SampledAtMs)
            yield break;
        if (DescribeRewind(before, now) is { } jump)
            yield return Event(Reset, now, now.SampledAtMs, jump);
        else if (IsStalled(now, snapshot.Limits) && !IsStalled(before, snapshot.Limits))
            yield return Event(Stuck, now, now.SampledAtMs,
                $"Group {now.GroupId} is stalled with a lag of {Words.Count(now.MinLag, "record")}.");
    }

    private static string? DescribeRewind(GroupState before, GroupState now)
    {
        var back = -Moves(before, now).Where(static move => move < 0).Sum();
        if (back == 0)
            return null;
        var verb = before.HasConsumers || now.Members.Count > 0 ? "moved back" : "were reset";
        return $"The offsets of group {now.GroupId} {verb}: {Words.Count(back, "record")} will be consumed again.";
    }

    // Consumers that use assign() commit without being members, so only groups that have had members count.
    private static OffsetAdvance? AdvanceWithoutMembers(GroupState before, GroupState now)
    {
        if (now.Members.Count > 0 || !now.Activity.HadMembers || now.Activity.LastCommitMs != now.SampledAtMs
            || now.SampledAtMs - before.SampledAtMs is 0 or > MaxUnobservedMs || before.HasConsumers)
            return null;
        var moves = Moves(before, now).ToList();
        return moves.Sum() > 0 && moves.Min() >= 0 ? new OffsetAdvance(now, before.SampledAtMs, moves.Sum()) : null;
    }

    private static IEnumerable<long> Moves(GroupState before, GroupState now)
    {
        // A share group has no committed offsets. Its position is estimated from its lag, and moves both ways.
        if (now.Type == GroupDescription.Share)
            return [];
        var offsets = before.Partitions.ToDictionary(static one => one.Partition, static one => one.Committed);
        return now.Partitions.Select(one => one.Committed - offsets.GetValueOrDefault(one.Partition)).OfType<long>();
    }

    private static bool IsStalled(GroupState group, AlertLimits limits) =>
        group.HasConsumers && group.IsStalled(limits.Standstill) && !RollingRestart.IsInProgress(group, limits);

    private static ClusterEventView Event(string kind, GroupState group, long atMs, string text) =>
        new(atMs, kind, group.GroupId, text, [group.CoordinatorId], $"{kind}/{group.GroupId}/{atMs / TogetherMs}");
}
