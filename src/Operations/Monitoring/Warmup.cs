namespace Platform.Operations.Monitoring;

/// <summary>
/// The measurements that a process has completed since its start. Until then, a sum would be too small and a rate would
/// be 0. Times are in ms since 1970. Pure.
/// </summary>
internal sealed record Warmup
{
    /// <summary>A group that cannot be read delays the totals by this time plus two turns of all groups.</summary>
    private const long MaxReadDelayMs = 30_000;

    /// <summary>Two commits of a Connect sink.</summary>
    private const long MaxRateDelayMs = 130_000;

    public static Warmup None { get; } = new();

    /// <summary>When all coordinators had listed their groups; null until then.</summary>
    public long? GroupsListedAtMs { get; private init; }

    /// <summary>When the offsets and the members of all groups had been read; null until then.</summary>
    public long? GroupsReadAtMs { get; private init; }

    /// <summary>Whether the log end offsets have been read twice.</summary>
    public bool HasProduceRates { get; private init; }

    /// <summary>Whether the consume rates of all groups have been measured.</summary>
    public bool HasConsumeRates { get; private init; }

    /// <param name="previous">The state before this sample.</param>
    /// <param name="facts">This sample.</param>
    /// <param name="groups">The groups after this sample.</param>
    /// <param name="offsetsTopic">The topic of the committed offsets; null if the cluster does not list it.</param>
    /// <param name="nowMs">The time of this sample.</param>
    public Warmup Next(
        SampleState previous, ClusterFacts facts, IReadOnlyList<GroupState> groups, TopicState? offsetsTopic,
        long nowMs)
    {
        if (HasProduceRates && HasConsumeRates)
            return this;
        var listedAtMs = GroupsListedAtMs ?? (IsListComplete(previous, facts, offsetsTopic, nowMs) ? nowMs : null);
        var turnMs = 1_000L * groups.Count / SamplePlan.MaxGroupsPerSecond;
        var isRead = listedAtMs is not null && (nowMs - listedAtMs > MaxReadDelayMs + 2 * turnMs || groups.All(IsRead));
        var readAtMs = GroupsReadAtMs ?? (isRead ? nowMs : null);
        return new Warmup
        {
            GroupsListedAtMs = listedAtMs,
            GroupsReadAtMs = readAtMs,
            HasProduceRates = HasProduceRates || (facts.EndOffsets is not null && previous.EndOffsetsAtMs > 0),
            HasConsumeRates = HasConsumeRates || (readAtMs is not null
                && (nowMs - readAtMs > MaxRateDelayMs + 2 * turnMs || groups.All(static group => group.HasRate))),
        };
    }

    private static bool IsListComplete(SampleState previous, ClusterFacts facts, TopicState? offsetsTopic, long nowMs)
    {
        if (facts.GroupList is not { } listed || facts.IsGroupListIncomplete)
            return false;
        if (offsetsTopic is null)
            return true;
        if (nowMs - previous.Snapshot?.WatchedSinceMs > MaxReadDelayMs)
            return offsetsTopic.Offline == 0;
        // A broker that is starting lists no groups, without an error, until it has opened its partitions. The groups
        // are listed before the offsets are read, so an empty list counts only after an earlier sample had the offsets.
        return IsOpen(offsetsTopic) && (listed.Count > 0 || offsetsTopic.Messages == 0
            || (previous.Snapshot?.Topic(offsetsTopic.Name) is { } earlier && IsOpen(earlier)));
    }

    private static bool IsOpen(TopicState topic) =>
        topic.Partitions.All(static partition => partition is { IsOffline: false, EndOffset: >= 0 });

    private static bool IsRead(GroupState group) => group is { SampledAtMs: > 0, CoordinatorId: >= 0 }
        && group.Partitions.All(static partition => partition.EndOffset >= 0);
}
