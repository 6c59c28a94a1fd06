using Platform.Operations.Explanations.Lag;

namespace Platform.Operations.Monitoring;

/// <summary>Groups with their lag, from what this round asked and what earlier ones remember.</summary>
internal static class GroupBuilder
{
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
            var remembered = Update(listing, before, found.GetValueOrDefault(listing.GroupId), state, facts, nowMs);
            var partitions = Partitions(listing, remembered, state);
            remembered = WithActivity(before, remembered, partitions, state, nowMs);
            if (remembered.CommittedAtMs == nowMs)
                remembered = WithLagPoint(remembered, partitions, nowMs);
            states.Add(State(listing, remembered, partitions, state, facts));
            memory[listing.GroupId] = remembered with { Shown = (listing, states[^1]) };
        }
        return (states, memory);
    }

    private static GroupMemory Update(
        GroupListing listing, GroupMemory before, GroupFacts? found, SampleState state, ClusterFacts facts, long nowMs)
    {
        var memory = before with { Description = found?.Description ?? before.Description };
        if (before.Shown is null)
            memory = memory with { Cadence = CommitCadence.Initial(listing.GroupId) };
        if (listing.State is "Empty" or "Dead")
            memory = WithoutMembers(memory);
        var story = before.Story.Next(listing.State, before.Description, memory.Description, nowMs);
        memory = memory with
        {
            Story = story,
            Abandoned = before.Abandoned.Next(memory.Description),
            Workload = facts.WorkloadTypes.GetValueOrDefault(listing.GroupId),
        };
        if (found?.Committed is not { } committed)
            return memory;
        memory = WithOffsets(memory, committed, state, facts, nowMs);
        return memory with
        {
            Uncommitted = UncommittedPartitions.Next(listing, memory, state, facts, nowMs),
            FetchRates = FetchRate.Next(listing, memory, facts.Positions, nowMs),
        };
    }

    private static GroupMemory WithOffsets(
        GroupMemory memory, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> committed, SampleState state,
        ClusterFacts facts, long nowMs)
    {
        var paces = new Dictionary<TopicPartition, PartitionPace>(committed.Count);
        long? longestWaitMs = null;
        foreach (var (partition, commit) in committed)
        {
            var before = memory.Paces.GetValueOrDefault(partition, PartitionPace.Unseen);
            var start = state.StartOffsets.GetValueOrDefault(partition);
            paces[partition] = before
                .Next(commit.Offset, start, state.EndOffsets.GetValueOrDefault(partition, -1), nowMs)
                .CheckRange(state.EndOffsetAtMs(partition), nowMs)
                .With(partition, facts.NextRecords, nowMs);
            // The wait ends at the previous sample, so that infrequent samples do not look like infrequent commits.
            if (before.Committed >= 0 && commit.Offset > before.Committed)
                longestWaitMs = Math.Max(longestWaitMs ?? 0, memory.CommittedAtMs - before.MovedAtMs);
        }
        if (longestWaitMs is not null)
            MarkWaitingPartitions(memory, paces);
        memory = memory with { CommittedAtMs = nowMs, Paces = paces };
        if (longestWaitMs is { } waitMs)
            memory = memory with { AdvancedAtMs = nowMs, Cadence = memory.Cadence.After(waitMs) };
        return memory;
    }

    // A consumer commits its positions in all its partitions at once. One that did not advance is not between two
    // commits: its records are waiting to be processed.
    private static void MarkWaitingPartitions(GroupMemory before, Dictionary<TopicPartition, PartitionPace> paces)
    {
        foreach (var member in before.Description?.Members ?? [])
        {
            var byAdvance = member.Assignment.Where(one => paces.ContainsKey(one) && before.Paces.ContainsKey(one))
                .ToLookup(one => paces[one].Committed != before.Paces[one].Committed);
            if (!byAdvance.Contains(true))
                continue;
            foreach (var waiting in byAdvance[false].Where(one => paces[one].Lag > 0))
                paces[waiting] = paces[waiting] with { LagAtOwnersCommit = before.Paces[waiting].Lag };
        }
    }

    private static GroupMemory WithActivity(
        GroupMemory before, GroupMemory now, IReadOnlyList<GroupPartition> partitions, SampleState state, long nowMs)
    {
        // A group that appears after the first complete list is new, so its start has been observed.
        var isFirstSample = before.Shown is null && state.Snapshot?.Warmup.GroupsListedAtMs is null;
        // A consumer commits once more when it closes, and the sample that sees this commit no longer sees the member.
        var isRunning = now.Description?.Members.Count > 0;
        var hasMembers = isRunning || before.AwaitsLastCommit;
        now = now with { AwaitsLastCommit = isRunning || (hasMembers && now.CommittedAtMs != nowMs) };
        var run = hasMembers
            ? before.Run.WithMembers(partitions, isFirstSample, AreMembersNew(before, now), nowMs)
            : before.Run.WithoutMembers(nowMs);
        run = run with { Declared = now.Workload };
        if (isRunning && now.CommittedAtMs == nowMs)
            run = run with { MembersSeenAtMs = nowMs };
        now = now with { Activity = before.Activity.Next(hasMembers, now.AdvancedAtMs == nowMs, nowMs), Run = run };
        // The lag that accumulated before the consumers started says nothing about their speed.
        return run.ResumedAtMs == nowMs ? now with { LagHistory = [], LagSlope = null } : now;
    }

    // A restart can be too quick for any sample to see the group empty.
    private static bool AreMembersNew(GroupMemory before, GroupMemory now)
    {
        if (now.Description?.Members is not { Count: > 0 } members)
            return false;
        var earlier = (before.Description?.Members ?? []).Select(static member => member.MemberId);
        return !members.IntersectBy(earlier, static member => member.MemberId).Any();
    }

    // Groups are listed more often than described: what is listed as empty has no members any longer.
    private static GroupMemory WithoutMembers(GroupMemory memory) =>
        memory with { Description = memory.Description is { } last ? last with { Members = [] } : null };

    private static GroupMemory WithLagPoint(GroupMemory memory, IReadOnlyList<GroupPartition> partitions, long nowMs)
    {
        if (memory.LagHistory is [.., var last] && nowMs - last.AtMs < LagTrend.WindowMs)
            return memory;
        var isCommitPending = false;
        foreach (var partition in partitions.Where(static partition => partition.Lag > 0))
        {
            if (partition.Backlog is null)
                return memory;
            isCommitPending |= nowMs - partition.MovedAtMs <= memory.Cadence.OverdueMs;
        }
        if (isCommitPending && memory.AdvancedAtMs != nowMs)
            return memory;
        var point = new LagPoint(nowMs, partitions.Sum(static partition => partition.Backlog ?? 0));
        var history = LagTrend.Append(memory.LagHistory, point);
        return memory with { LagHistory = history, LagSlope = LagTrend.Slope(history.AsSpan()) };
    }

    private static IReadOnlyList<GroupPartition> Partitions(GroupListing listing, GroupMemory memory, SampleState state)
    {
        var owners = new Dictionary<TopicPartition, GroupMemberState>();
        foreach (var member in memory.Description?.Members ?? [])
            foreach (var partition in member.Assignment)
                owners[partition] = Member(member);
        var read = owners.Keys.Select(partition => partition.Topic).ToHashSet(StringComparer.Ordinal);
        // The commits for a topic stay for days after the members have unsubscribed from it.
        bool IsRead(string topic) => read.Count == 0 || read.Contains(topic)
            || memory.Workload == WorkloadType.Service || memory.Abandoned.Contains(topic);
        GroupPartition Row(TopicPartition partition) => memory.Paces.TryGetValue(partition, out var pace)
            ? Partition(partition, pace, memory, IsRead(partition.Topic))
            : PartitionWithoutCommit(partition, listing, memory, state, isAssigned: owners.ContainsKey(partition));

        // The waits are as old as the group's offsets, so a member may have left since.
        var unassigned = memory.Uncommitted
            .Where(one => !one.Value.IsAssigned && one.Value.End > state.StartOffsets.GetValueOrDefault(one.Key))
            .Select(static one => one.Key);
        var rows = memory.Paces.Keys.Union(owners.Keys).Union(unassigned).Select(Row).Select(row => row with
        {
            Owner = owners.GetValueOrDefault(row.Partition),
            RecordsPerSecond = OffsetsPerSecond(row, listing, memory) * state.Markers.RecordShare(row.Partition),
        });
        return [.. rows.OrderBy(static row => row.Partition.Topic, StringComparer.Ordinal)
            .ThenBy(static row => row.Partition.Partition)];
    }

    // Null if the rate is unknown.
    private static double? OffsetsPerSecond(GroupPartition row, GroupListing listing, GroupMemory memory)
    {
        // The rate of its last commits would otherwise outlast a failed sink by two minutes.
        if (listing.State == "Empty" && ServiceGroups.SinkOf(listing.GroupId) is not null)
            return 0;
        var hasConsumers = memory.Description?.Members.Count > 0 || memory.Activity.IsCommitting(memory.CommittedAtMs);
        if (memory.Paces.ContainsKey(row.Partition))
            return !hasConsumers || HasRate(memory, row) ? row.ReadPerSecond : null;
        if (row.Lag is not null)
            return 0;
        if (UncommittedPartitions.HasNoCommits(listing, memory))
            return memory.FetchRates.GetValueOrDefault(row.Partition).PerSecond;
        // Many consumers commit only the partitions from which they have received records.
        return row.ArrivedRecords == 0 ? 0 : null;
    }

    private static GroupPartition Partition(TopicPartition partition, PartitionPace pace, GroupMemory memory, bool isRead)
    {
        var lag = isRead ? pace.Lag : null;
        var waitMs = memory.CommittedAtMs - pace.MovedAtMs;
        return new GroupPartition(partition, pace.Committed, pace.End, lag, Owner: null)
        {
            Backlog = lag is null or 0 || waitMs > memory.Cadence.OverdueMs ? lag
                : pace.LagAtOwnersCommit ?? pace.LagAtCommit,
            ExpiredOffsets = pace.ExpiredOffsets,
            NextOffset = pace.FirstUnconsumed,
            ReadPerSecond = waitMs > memory.Cadence.IdleMs ? 0 : pace.Consumed.PerSecond,
            MaxReadPerSecond = waitMs > memory.Cadence.OverdueMs ? null : pace.MaxReadPerSecond(memory.CommittedAtMs),
            WrittenPerSecond = pace.Produced.PerSecond,
            MovedAtMs = pace.MovedAtMs,
            BehindMs = isRead ? pace.TimeLagMs(memory.CommittedAtMs) : null,
            IsOutOfRange = isRead && pace.IsOutOfRange,
            UnsubscribedLag = isRead ? null : pace.Lag ?? 0,
            IsNextRecordKeyed = pace.NextRecord?.HasKey,
        };
    }

    private static GroupPartition PartitionWithoutCommit(
        TopicPartition partition, GroupListing listing, GroupMemory memory, SampleState state, bool isAssigned)
    {
        var end = state.EndOffsets.GetValueOrDefault(partition, -1);
        var start = state.StartOffsets.GetValueOrDefault(partition);
        var row = new GroupPartition(partition, Committed: null, end, Lag: null, Owner: null);
        if (end == start)
            return row with { Lag = 0, BehindMs = 0 };
        if (!memory.Uncommitted.TryGetValue(partition, out var wait))
            return row;
        if (!isAssigned)
            return row with { Lag = end - start, Backlog = end - start, MovedAtMs = wait.SinceMs };
        // Without a commit, the position of a member is unknown, and there is only a lower bound of the lag.
        return UncommittedPartitions.HasNoCommits(listing, memory)
            ? row with { ArrivedRecords = wait.UnfetchedRecords, MovedAtMs = wait.FetchedAtMs }
            : row with { ArrivedRecords = wait.ArrivedRecords, MovedAtMs = wait.SinceMs };
    }

    private static GroupState State(
        GroupListing listing, GroupMemory memory, IReadOnlyList<GroupPartition> partitions, SampleState state,
        ClusterFacts facts)
    {
        var isCommittingWithoutMembers = memory.Description is not { Members.Count: > 0 }
            && memory.Activity is { HadMembers: false, WasActive: true };
        var waits = UncommittedPartitions.HasNoCommits(listing, memory) ? memory.Uncommitted.Values : [];
        var growth = GrowthWithoutCommits(memory, partitions);
        return new GroupState(
            listing.GroupId, listing.State.Length > 0 ? listing.State : memory.Description?.State ?? "", listing.Type,
            memory.Description?.Assignor ?? "", memory.Description?.CoordinatorId ?? -1,
            [.. (memory.Description?.Members ?? []).Select(Member)], partitions,
            partitions.Sum(static partition => partition.ReadPerSecond),
            memory.LagHistory, growth ?? memory.LagSlope, memory.CommittedAtMs)
        {
            IsInternal = facts.Catalog.IsHiddenGroup(listing.GroupId),
            Story = memory.Story,
            OmittedPartitions = isCommittingWithoutMembers ? UncommittedPartitions.Omitted(memory, state) : [],
            WithoutCommitsSinceMs = waits.Min(static wait => wait.ArrivedRecords > 0 ? wait.SinceMs : (long?)null),
            AreFetchesKnown = waits.All(static wait => wait.FetchOffset is not null),
            Activity = memory.Activity,
            Cadence = memory.Cadence,
            Run = memory.Run,
            BacklogSlope = memory.LagSlope,
            IsGrowingWithoutCommits = growth is not null,
            HasRate = memory.Shown?.State.HasRate == true || HasRate(memory, partitions),
        };
    }

    // The slope of the backlog needs commits, or minutes without them. Null unless commits are missing and lag grows.
    private static double? GrowthWithoutCommits(GroupMemory memory, IReadOnlyList<GroupPartition> partitions)
    {
        // Without a slope, the commit interval may not be known yet either.
        var limitMs = memory.LagSlope is null ? memory.Cadence.OverdueMs : memory.Cadence.IdleMs;
        var stalled = 0.0;
        var others = 0.0;
        for (var index = 0; index < partitions.Count; index++)
        {
            var partition = partitions[index];
            if (partition.Lag > 0 && memory.CommittedAtMs - partition.MovedAtMs > limitMs)
                stalled += partition.WrittenPerSecond;
            else if (partition.HasBacklog)
                others += partition.WrittenPerSecond - partition.ReadPerSecond;
        }
        return stalled > 0 && stalled + others > 0 ? stalled + others : null;
    }

    // A rate takes two commits. Once the next commit is overdue, a rate of 0 is a measurement too.
    private static bool HasRate(GroupMemory memory, IReadOnlyList<GroupPartition> partitions) =>
        memory.CommittedAtMs > 0 && partitions.Where(static one => one is { Owner: not null, Committed: not null })
            .All(one => HasRate(memory, one));

    private static bool HasRate(GroupMemory memory, GroupPartition row) =>
        memory.Paces[row.Partition].HasRate || memory.CommittedAtMs - row.MovedAtMs > memory.Cadence.OverdueMs;

    private static GroupMemberState Member(GroupMember member) =>
        new(member.MemberId, member.InstanceId, member.ClientId, member.Host, member.Assignment);
}
