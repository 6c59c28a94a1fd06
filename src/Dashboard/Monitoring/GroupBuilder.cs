namespace Platform.Dashboard.Monitoring;

/// <summary>Groups with their lag, from what this round asked and what earlier ones remember.</summary>
internal static class GroupBuilder
{
    /// <summary>Commits come in bursts; consumption is averaged over this time, in ms.</summary>
    private const long ConsumedWindowMs = 10_000;

    public static (IReadOnlyList<GroupState> States, IReadOnlyDictionary<string, GroupMemory> Memory) Build(
        SampleState state, ClusterFacts facts, long nowMs)
    {
        var found = facts.Groups.ToDictionary(group => group.GroupId, StringComparer.Ordinal);
        var memory = new Dictionary<string, GroupMemory>(state.GroupList.Count, StringComparer.Ordinal);
        var states = new List<GroupState>(state.GroupList.Count);
        foreach (var listing in state.GroupList.OrderBy(group => group.GroupId, StringComparer.Ordinal))
        {
            var before = state.Groups.GetValueOrDefault(listing.GroupId, GroupMemory.None);
            // Of many groups each has its turn; until then it stays as it is.
            if (before.Shown is { } shown && shown.Listing == listing && !found.ContainsKey(listing.GroupId))
            {
                memory[listing.GroupId] = before;
                states.Add(shown.State);
                continue;
            }
            var remembered = Update(before, found.GetValueOrDefault(listing.GroupId), state, facts, nowMs);
            remembered = remembered with { Story = before.Story.Next(listing.State, before.Description, remembered.Description, nowMs) };
            if (listing.State is "Empty" or "Dead")
                remembered = WithoutMembers(remembered);
            remembered = remembered with { Activity = Activity(before, remembered, nowMs) };
            var partitions = Partitions(remembered, state);
            if (remembered.CommittedAtMs == nowMs)
                remembered = WithLag(remembered, partitions.Sum(partition => partition.Lag ?? 0), nowMs);
            states.Add(State(listing, remembered, partitions));
            memory[listing.GroupId] = remembered with { Shown = (listing, states[^1]) };
        }
        return (states, memory);
    }

    private static GroupMemory Update(GroupMemory memory, GroupFacts? found, SampleState state, ClusterFacts facts, long nowMs)
    {
        if (found is null)
            return memory;
        memory = memory with { Description = found.Description ?? memory.Description };
        if (found.Committed is not { } committed)
            return memory;
        var advanced = committed.Sum(entry =>
            memory.Paces.TryGetValue(entry.Key, out var before) ? Math.Max(0, entry.Value.Offset - before.Committed) : 0);
        var consumed = memory.Consumed;
        while (consumed.Length > 1 && nowMs - consumed[1].AtMs >= ConsumedWindowMs)
            consumed = consumed.RemoveAt(0);
        consumed = consumed.Add(new ConsumedPoint(nowMs, advanced + (consumed.Length == 0 ? 0 : consumed[^1].Total)));
        return memory with
        {
            CommittedAtMs = nowMs,
            Consumed = consumed,
            Paces = committed.ToDictionary(entry => entry.Key, entry => memory.Paces.GetValueOrDefault(entry.Key, PartitionPace.Unseen)
                .Next(entry.Value.Offset, state.StartOffsets.GetValueOrDefault(entry.Key), state.EndOffsets.GetValueOrDefault(entry.Key, -1), nowMs)
                .CheckRange(state.EndOffsetAtMs(entry.Key), nowMs)
                .With(entry.Key, facts.NextRecords, nowMs)),
        };
    }

    private static GroupActivity Activity(GroupMemory before, GroupMemory now, long nowMs)
    {
        var hasCommitted = before.Consumed is [.., var last] && now.Consumed[^1].Total > last.Total;
        // A consumer commits once more when it closes, and the sample that sees this commit no longer sees the member.
        var hasMembers = now.Description?.Members.Count > 0 || before.Description?.Members.Count > 0;
        return before.Activity.Next(hasMembers, hasCommitted, nowMs);
    }

    private static double ConsumedPerSecond(GroupMemory memory) => memory.Consumed is [var first, .., var last]
        ? SnapshotBuilder.PerSecond(last.Total - first.Total, last.AtMs - first.AtMs) : 0;

    // Groups are listed more often than described: what is listed as empty has no members any longer.
    private static GroupMemory WithoutMembers(GroupMemory memory) =>
        memory with { Description = memory.Description is { } last ? last with { Members = [] } : null };

    private static GroupMemory WithLag(GroupMemory memory, long lag, long nowMs)
    {
        var window = memory.Window.SinceMs == 0 ? new LagWindow(nowMs, lag)
            : memory.Window with { Least = Math.Min(memory.Window.Least, lag) };
        if (nowMs - window.SinceMs < LagTrend.WindowMs)
            return memory with { Window = window };
        var history = memory.LagHistory;
        if (history.Length >= LagTrend.MaxPoints)
            history = history.RemoveRange(0, history.Length - LagTrend.MaxPoints + 1);
        history = history.Add(new LagPoint(nowMs, window.Least));
        return memory with
        {
            Window = new LagWindow(nowMs, lag),
            LagHistory = history,
            LagSlope = LagTrend.Slope(history.AsSpan()),
        };
    }

    private static IReadOnlyList<GroupPartition> Partitions(GroupMemory memory, SampleState state)
    {
        var owners = new Dictionary<TopicPartition, GroupMemberState>();
        foreach (var member in memory.Description?.Members ?? [])
            foreach (var partition in member.Assignment)
                owners[partition] = Member(member);
        var read = owners.Keys.Select(partition => partition.Topic).ToHashSet(StringComparer.Ordinal);
        return [.. memory.Paces.Keys.Union(owners.Keys)
            .OrderBy(partition => partition.Topic, StringComparer.Ordinal).ThenBy(partition => partition.Partition)
            .Select(partition => Partition(partition, memory, state, isRead: read.Count == 0 || read.Contains(partition.Topic)) with
            {
                Owner = owners.GetValueOrDefault(partition),
            })];
    }

    private static GroupPartition Partition(TopicPartition partition, GroupMemory memory, SampleState state, bool isRead)
    {
        if (!memory.Paces.TryGetValue(partition, out var pace))
        {
            // Without a commit, the lag is known only if the partition is empty.
            var end = state.EndOffsets.GetValueOrDefault(partition, -1);
            long? lag = end >= 0 && end == state.StartOffsets.GetValueOrDefault(partition) ? 0 : null;
            return new GroupPartition(partition, Committed: null, end, lag, Owner: null) { BehindMs = lag };
        }
        // The commits for a topic stay for days after the members have unsubscribed from it.
        return new GroupPartition(partition, pace.Committed, pace.End, isRead ? pace.Lag : null, Owner: null)
        {
            ReadPerSecond = pace.Consumed.PerSecond,
            WrittenPerSecond = pace.Produced.PerSecond,
            MovedAtMs = pace.MovedAtMs,
            BehindMs = isRead ? pace.TimeLagMs(memory.CommittedAtMs) : null,
            IsOutOfRange = isRead && pace.IsOutOfRange,
            IsNextRecordKeyed = pace.NextRecord?.HasKey,
        };
    }

    private static GroupState State(
        GroupListing listing, GroupMemory memory, IReadOnlyList<GroupPartition> partitions) => new(
        listing.GroupId, listing.State.Length > 0 ? listing.State : memory.Description?.State ?? "", listing.Type,
        memory.Description?.Assignor ?? "", memory.Description?.CoordinatorId ?? -1,
        [.. (memory.Description?.Members ?? []).Select(Member)], partitions, ConsumedPerSecond(memory),
        memory.LagHistory, memory.LagSlope, memory.CommittedAtMs)
        {
            Story = memory.Story,
            Activity = memory.Activity,
        };

    private static GroupMemberState Member(GroupMember member) =>
        new(member.MemberId, member.InstanceId, member.ClientId, member.Host, member.Assignment);
}
