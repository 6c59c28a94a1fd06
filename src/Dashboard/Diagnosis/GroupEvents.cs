using Platform.Client.Observability;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Diagnosis;

/// <summary>A group when it was listed last.</summary>
internal readonly record struct KnownGroup(GroupState State, long SeenMs);

/// <summary>The groups of the last round, and those that it did not list and that may come back.</summary>
internal sealed record KnownGroups(ClusterSnapshot? Last, IReadOnlyDictionary<string, KnownGroup> Missing)
{
    public static KnownGroups None { get; } = new(null, new Dictionary<string, KnownGroup>());

    public IEnumerable<KnownGroup> All => (Last?.Groups ?? []).Select(group => new KnownGroup(group, Last!.TakenAtMs)).Concat(Missing.Values);

    public GroupState? Find(string id) => Last?.Group(id) ?? Missing.GetValueOrDefault(id).State;
}

/// <summary>What happened to consumer groups between two rounds. No broker keeps that; whoever looks each second sees it. Pure.</summary>
internal static class GroupEvents
{
    public const string Emptied = "GroupEmptied";
    public const string Rebalanced = "GroupRebalanced";
    public const string Stuck = "GroupStuck";
    public const string Reset = "GroupOffsetsReset";
    public const string Deleted = "GroupDeleted";

    /// <summary>A group whose coordinator changes is listed by nobody for a moment.</summary>
    private const long GoneMs = 15_000;

    /// <summary>Consoles that share what they keep see the same thing at slightly different times.</summary>
    private const long TogetherMs = 10_000;

    /// <summary>Between samples that are further apart, a consumer may have joined, committed and left.</summary>
    private const long MaxUnobservedMs = 5_000;

    /// <summary>What happened, and the groups to be given in the next round.</summary>
    public static (IReadOnlyList<ClusterEventView> Told, KnownGroups Known) Next(KnownGroups known, ClusterSnapshot snapshot)
    {
        var told = new List<ClusterEventView>();
        foreach (var group in snapshot.Groups)
            if (known.Find(group.GroupId) is { } before && !ReferenceEquals(before, group))
                told.AddRange(Between(before, group, snapshot));
        var missing = new Dictionary<string, KnownGroup>(StringComparer.Ordinal);
        foreach (var group in known.All.Where(group => snapshot.Group(group.State.GroupId) is null))
            if (!snapshot.Brokers.All(static broker => broker.IsUp))
                missing[group.State.GroupId] = group with { SeenMs = snapshot.TakenAtMs };
            else if (snapshot.TakenAtMs - group.SeenMs < GoneMs)
                missing[group.State.GroupId] = group;
            else
                told.Add(Event(Deleted, group.State, group.SeenMs, $"Group {group.State.GroupId} was deleted, or its offsets expired."));
        return (told, new KnownGroups(snapshot, missing));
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
        if (DescribeOffsetJump(before, now) is { } jump)
            yield return Event(Reset, now, now.SampledAtMs, jump);
        else if (IsStalled(now, snapshot.Limits) && !IsStalled(before, snapshot.Limits))
            yield return Event(Stuck, now, now.SampledAtMs,
                $"Group {now.GroupId} is stalled with a lag of {Words.Count(now.MinLag, "record")}.");
    }

    private static string? DescribeOffsetJump(GroupState before, GroupState now)
    {
        // A share group has no committed offsets. Its position is estimated from its lag, and moves both ways.
        if (now.Type == GroupDescription.Share)
            return null;
        var offsets = before.Partitions.ToDictionary(static partition => partition.Partition, static partition => partition.Committed);
        var moves = now.Partitions.Select(partition => partition.Committed - offsets.GetValueOrDefault(partition.Partition)).OfType<long>().ToList();
        var hasConsumers = before.HasConsumers || now.Members.Count > 0;

        var back = -moves.Where(static move => move < 0).Sum();
        if (back > 0)
            return $"The offsets of group {now.GroupId} {(hasConsumers ? "moved back" : "were reset")}: {Words.Count(back, "record")} will be consumed again.";

        // Consumers that use assign() commit without being members, so an advance is a reset only if the group's consumers normally join it.
        var forward = moves.Where(static move => move > 0).Sum();
        if (forward > 0 && !hasConsumers && now.Activity.HadMembers && now.SampledAtMs - before.SampledAtMs <= MaxUnobservedMs)
            return $"The offsets of group {now.GroupId} were reset: {Words.Count(forward, "record")} will be skipped.";
        return null;
    }

    private static bool IsStalled(GroupState group, AlertLimits limits) => group.HasConsumers && group.IsStalled(limits.Standstill);

    private static ClusterEventView Event(string kind, GroupState group, long atMs, string text) =>
        new(atMs, kind, group.GroupId, text, [group.CoordinatorId], $"{kind}/{group.GroupId}/{atMs / TogetherMs}");
}
