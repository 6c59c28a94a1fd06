namespace Platform.Operations.Monitoring;

/// <summary>Chooses the positions at which one sample reads a record. The cost is bounded, and a group that keeps up costs nothing. Pure.</summary>
internal static class NextRecordPlan
{
    public const int MaxTopicsPerSample = 4;

    public const int MaxPartitionsPerSample = 100;

    /// <summary>At most one position per partition. Groups with members come first; the other positions wait for a later sample.</summary>
    public static IReadOnlyList<LogPosition> For(SampleState state, ClusterFacts facts, long nowMs)
    {
        var topics = new HashSet<string>(StringComparer.Ordinal);
        var chosen = new Dictionary<TopicPartition, LogPosition>();
        var candidates = facts.Groups.SelectMany(group => Candidates(group, state, facts, nowMs));
        foreach (var candidate in candidates.OrderByDescending(static one => one.HasMembers).ThenBy(static one => one.LastReadMs))
        {
            var partition = candidate.Position.Partition;
            if (topics.Count == MaxTopicsPerSample && !topics.Contains(partition.Topic))
                continue;
            topics.Add(partition.Topic);
            chosen.TryAdd(partition, candidate.Position);
            if (chosen.Count == MaxPartitionsPerSample)
                break;
        }
        return [.. chosen.Values];
    }

    private static IEnumerable<Candidate> Candidates(GroupFacts group, SampleState state, ClusterFacts facts, long nowMs)
    {
        if (group.Committed is not { } committed)
            yield break;
        var memory = state.Groups.GetValueOrDefault(group.GroupId, GroupMemory.None);
        var hasMembers = (group.Description ?? memory.Description)?.Members.Count > 0;
        foreach (var (partition, commit) in committed)
        {
            var start = (facts.StartOffsets ?? state.StartOffsets).GetValueOrDefault(partition);
            var end = (facts.EndOffsets ?? state.EndOffsets).GetValueOrDefault(partition, -1);
            var pace = memory.Paces.GetValueOrDefault(partition, PartitionPace.Unseen).Next(commit.Offset, start, end, nowMs);
            if (pace.OffsetToRead(memory.Activity.WasActive, nowMs) is { } offset)
                yield return new Candidate(new LogPosition(partition, offset), hasMembers, pace.ReadAtMs);
        }
    }

    private readonly record struct Candidate(LogPosition Position, bool HasMembers, long LastReadMs);
}
