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
            var remembered = Update(before, found.GetValueOrDefault(listing.GroupId), state.EndOffsets, nowMs);
            remembered = remembered with { Story = before.Story.Next(listing.State, before.Description, remembered.Description, nowMs) };
            if (listing.State is "Empty" or "Dead")
                remembered = WithoutMembers(remembered);
            var partitions = Partitions(remembered, state);
            if (remembered.CommittedAtMs == nowMs)
                remembered = WithLag(remembered, partitions.Sum(partition => partition.Lag ?? 0), nowMs);
            states.Add(State(listing, remembered, partitions));
            memory[listing.GroupId] = remembered with { Shown = (listing, states[^1]) };
        }
        return (states, memory);
    }

    private static GroupMemory Update(
        GroupMemory memory, GroupFacts? found, IReadOnlyDictionary<TopicPartition, long> ends, long nowMs)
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
            Paces = committed.ToDictionary(entry => entry.Key,
                entry => Pace(memory, entry.Key, entry.Value.Offset, ends.GetValueOrDefault(entry.Key, -1), nowMs)),
        };
    }

    private static PartitionPace Pace(GroupMemory memory, TopicPartition partition, long committed, long end, long nowMs) =>
        (memory.Paces.TryGetValue(partition, out var pace) ? pace.Next(committed, end, nowMs) : PartitionPace.First(committed, end, nowMs)) with { End = end };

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
            .Select(partition => new GroupPartition(
                partition, memory.Paces.TryGetValue(partition, out var pace) ? pace.Committed : null, End(partition, memory, state),
                // A group whose members read other topics by now has left this one; its commits stay for days.
                read.Count == 0 || read.Contains(partition.Topic) ? Lag(partition, memory, state) : null,
                owners.GetValueOrDefault(partition))
            {
                ReadPerSecond = pace.PerSecond,
                MovedAtMs = memory.Paces.ContainsKey(partition) ? pace.MovedAtMs : null,
                BehindMs = memory.Paces.ContainsKey(partition) ? pace.Age.Ms(memory.CommittedAtMs) : null,
            })];
    }

    private static long End(TopicPartition partition, GroupMemory memory, SampleState state) =>
        memory.Paces.TryGetValue(partition, out var pace) ? pace.End : state.EndOffsets.GetValueOrDefault(partition, -1);

    private static long? Lag(TopicPartition partition, GroupMemory memory, SampleState state)
    {
        if (!memory.Paces.TryGetValue(partition, out var pace) || pace.End < 0)
            return null;
        // Nobody can read what retention has deleted. The end may be a little older than the commit; a group is never ahead
        // of the log.
        var next = Math.Max(pace.Committed, state.StartOffsets.GetValueOrDefault(partition));
        return Math.Max(0, pace.End - next);
    }

    private static GroupState State(
        GroupListing listing, GroupMemory memory, IReadOnlyList<GroupPartition> partitions) => new(
        listing.GroupId, listing.State.Length > 0 ? listing.State : memory.Description?.State ?? "", listing.Type,
        memory.Description?.Assignor ?? "", memory.Description?.CoordinatorId ?? -1,
        [.. (memory.Description?.Members ?? []).Select(Member)], partitions, ConsumedPerSecond(memory),
        memory.LagHistory, memory.LagSlope, memory.CommittedAtMs)
        {
            Story = memory.Story,
        };

    private static GroupMemberState Member(GroupMember member) =>
        new(member.MemberId, member.InstanceId, member.ClientId, member.Host, member.Assignment);
}
