namespace Platform.Operations.Monitoring;

/// <summary>
/// What to ask in one round, so that the number of requests has a bound that does not grow with the cluster: of many
/// groups a part is asked each time, in turn, and large clusters are asked for offsets less often.
/// </summary>
internal sealed record SamplePlan(bool Topics, bool Offsets, bool StartOffsets, bool LogSizes, bool GroupList, bool DescribeGroups)
{
    /// <summary>Most groups whose offsets are asked for each second.</summary>
    public const int MaxGroupsPerSecond = 32;

    /// <summary>Partitions whose ends are asked for every second; twice as many are asked every two seconds.</summary>
    public const int PartitionsPerSecond = 5_000;

    /// <summary>Partitions that are listed every second; twice as many are listed every two seconds, or when a broker came or went.</summary>
    public const int PartitionsPerListing = 10_000;

    /// <summary>Most seconds between two rounds.</summary>
    public const int LongestPauseSeconds = 10;

    private const int PartitionsPerIdleSecond = 1_000;
    private const int SlowEvery = 5;
    private const int GroupListEvery = 2;
    private const int DescribeEvery = 3;

    /// <summary>What to ask in this second for a cluster of this many partitions.</summary>
    /// <param name="second">Seconds since the first round.</param>
    /// <param name="partitions">How many there are.</param>
    /// <param name="pause">Seconds since the round before: what fell due in between is asked now.</param>
    public static SamplePlan For(long second, int partitions, long pause = 1)
    {
        var offsetsEvery = 1 + partitions / PartitionsPerSecond;
        bool IsDue(int every) => second % every < pause;
        return new SamplePlan(
            Topics: IsDue(1 + partitions / PartitionsPerListing),
            Offsets: IsDue(offsetsEvery),
            StartOffsets: IsDue(SlowEvery * offsetsEvery),
            LogSizes: IsDue(SlowEvery * offsetsEvery),
            GroupList: IsDue(GroupListEvery),
            DescribeGroups: IsDue(DescribeEvery));
    }

    /// <summary>Time between two rounds: a second, and longer for a cluster of many partitions that nobody looks at.</summary>
    public static TimeSpan Pause(int partitions, bool isWatched) =>
        TimeSpan.FromSeconds(isWatched ? 1 : Math.Clamp(partitions / PartitionsPerIdleSecond, 1, LongestPauseSeconds));

    /// <summary>True when the groups of this round are to be described, too. Where not all groups are asked each time, one could
    /// else have its turn only in rounds that describe none.</summary>
    public bool Describes(int groups) => DescribeGroups || groups > MaxGroupsPerSecond;

    /// <summary>Those whose turn it is: the ones that follow the last one of the turn before, round and round. Whether they answered
    /// does not matter, or a few that never do would keep all others from being asked.</summary>
    /// <param name="all">All groups, in ordinal order.</param>
    /// <param name="last">The last group of the turn before; null at first.</param>
    /// <param name="pause">Seconds since that turn.</param>
    public static IReadOnlyList<GroupListing> Turn(IReadOnlyList<GroupListing> all, string? last, long pause = 1) =>
        Turn(all, static group => group.GroupId, last, MaxGroupsPerSecond * (int)pause);

    /// <summary>As above, of anything that has a name.</summary>
    public static IReadOnlyList<T> Turn<T>(IReadOnlyList<T> all, Func<T, string> nameOf, string? last, int most)
    {
        if (all.Count <= most)
            return all;
        var done = last is null ? 0 : all.Count(one => string.CompareOrdinal(nameOf(one), last) <= 0);
        return [.. all.Skip(done).Concat(all).Take(most)];
    }
}
