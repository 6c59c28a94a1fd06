using System.Collections.Immutable;

namespace Platform.Dashboard.Monitoring;

/// <summary>A consumer group.</summary>
/// <param name="GroupId">Its id.</param>
/// <param name="State">Its state as the coordinator says: Stable, Empty, PreparingRebalance and others.</param>
/// <param name="Type">classic, consumer or share; empty when the broker is too old to tell.</param>
/// <param name="Assignor">How partitions are given to members.</param>
/// <param name="CoordinatorId">Broker that coordinates it, or -1.</param>
/// <param name="Members">Its members.</param>
/// <param name="Partitions">What it has committed or is assigned, ordered by topic and number.</param>
/// <param name="ConsumedPerSecond">Growth of the committed offsets.</param>
/// <param name="LagHistory">Lag over the last minutes, oldest first.</param>
/// <param name="LagSlope">How fast the lag changes, in records per second; null while too little is known.</param>
/// <param name="SampledAtMs">When its offsets were asked for, in ms since 1970.</param>
public sealed record GroupState(
    string GroupId, string State, string Type, string Assignor, int CoordinatorId,
    IReadOnlyList<GroupMemberState> Members, IReadOnlyList<GroupPartition> Partitions, double ConsumedPerSecond,
    ImmutableArray<LagPoint> LagHistory, double? LagSlope, long SampledAtMs)
{
    /// <summary>The sum of the lag that is known.</summary>
    public long TotalLag => Partitions.Sum(partition => partition.Lag ?? 0);

    /// <summary>Whether the lag of a partition is unknown, for example because its consumer has never committed.</summary>
    public bool HasUnknownLag => SampledAtMs == 0 || Partitions.Any(static partition => partition.IsLagUnknown);

    /// <summary>Whether the committed offset of a partition is beyond its log end offset.</summary>
    public bool IsOutOfRange => Partitions.Any(static partition => partition.IsOutOfRange);

    /// <summary>The lag to display: null instead of 0 if the lag of a partition is unknown.</summary>
    public long? Lag => GroupPartition.SumLag(Partitions, isSomeUnknown: SampledAtMs == 0);

    /// <summary>The age of the oldest unconsumed record in ms; null if it is unknown.</summary>
    public long? BehindMs
    {
        get
        {
            if (Lag is null or 0)
                return Lag;
            return Partitions.Max(static partition => partition.Lag > 0 ? partition.BehindMs : null);
        }
    }

    /// <summary>Evidence that an application uses the group.</summary>
    public GroupActivity Activity { get; init; }

    /// <summary>Whether the group has members, or consumers that commit without joining it.</summary>
    public bool HasConsumers => Members.Count > 0 || Activity.IsCommitting(SampledAtMs);

    /// <summary>Whether the lag is more than accumulates between two commits.</summary>
    public bool IsLagUnusual => TotalLag > NormalLag;

    /// <summary>Whether a partition with lag has had no commit for longer than <paramref name="limit"/> and than two commit intervals.</summary>
    public bool IsStalled(TimeSpan limit)
    {
        var limitMs = Math.Max(limit.TotalMilliseconds, 2 * Activity.CommitIntervalMs ?? 0);
        return Partitions.Any(partition => partition.Lag > 0 && SampledAtMs - partition.MovedAtMs > limitMs);
    }

    /// <summary>True when the lag grows, and is more than what lies between two commits.</summary>
    public bool IsFallingBehind => LagSlope > SteadySlope && LagHistory[^1].Lag > NormalLag;

    /// <summary>True when the lag shrinks, and is more than what lies between two commits.</summary>
    public bool IsCatchingUp => LagSlope < -SteadySlope && LagHistory[^1].Lag > NormalLag;

    private double SteadySlope => Math.Max(LagTrend.MinSlope, LagTrend.MinShare * ConsumedPerSecond);

    private double NormalLag => LagTrend.NormalLagSeconds * ConsumedPerSecond;

    /// <summary>What it went through while it was watched.</summary>
    public GroupStory Story { get; init; } = GroupStory.Unknown;

    /// <summary>Topics that it reads, ordered by name.</summary>
    public IReadOnlyList<string> Topics =>
        [.. Partitions.Select(partition => partition.Partition.Topic).Distinct(StringComparer.Ordinal)];
}

/// <summary>The lag of a group at one moment.</summary>
/// <param name="AtMs">When, in ms since 1970.</param>
/// <param name="Lag">Records still to be read.</param>
public readonly record struct LagPoint(long AtMs, long Lag);

/// <summary>A member of a group.</summary>
/// <param name="MemberId">Id given by the coordinator.</param>
/// <param name="InstanceId">Id of a static member, or null.</param>
/// <param name="ClientId">The client's name for itself.</param>
/// <param name="Host">Where it connects from.</param>
/// <param name="Assignment">Its partitions.</param>
public sealed record GroupMemberState(
    string MemberId, string? InstanceId, string ClientId, string Host, IReadOnlyList<TopicPartition> Assignment);

/// <summary>A partition as a group sees it.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Committed">Next offset that the group would read, or null when it has committed none.</param>
/// <param name="EndOffset">The partition's end, or -1 when not known.</param>
/// <param name="Lag">Records still to be read, or null when it cannot be told, or when the group reads other topics by now.</param>
/// <param name="Owner">The member that reads it, or null.</param>
public sealed record GroupPartition(
    TopicPartition Partition, long? Committed, long EndOffset, long? Lag, GroupMemberState? Owner)
{
    /// <summary>Records that the group reads of it per second.</summary>
    public double ReadPerSecond { get; init; }

    /// <summary>Records produced to it per second, averaged over the same time as <see cref="ReadPerSecond"/>.</summary>
    public double WrittenPerSecond { get; init; }

    /// <summary>The age of the oldest unconsumed record in ms; null if it is unknown.</summary>
    public long? BehindMs { get; init; }

    /// <summary>Whether the oldest unconsumed record has a key; null if it was not read.</summary>
    public bool? IsNextRecordKeyed { get; init; }

    /// <summary>Whether the group consumes this partition and its lag cannot be determined.</summary>
    public bool IsLagUnknown => Lag is null && (Owner is not null || EndOffset < 0 || IsOutOfRange);

    /// <summary>Whether the committed offset is beyond the log end offset, which leaves the lag undefined.</summary>
    public bool IsOutOfRange { get; init; }

    /// <summary>The sum of the known lag; null instead of 0 if some lag is unknown.</summary>
    public static long? SumLag(IEnumerable<GroupPartition> partitions, bool isSomeUnknown = false)
    {
        var sum = 0L;
        foreach (var partition in partitions)
        {
            sum += partition.Lag ?? 0;
            isSomeUnknown |= partition.IsLagUnknown;
        }
        return sum == 0 && isSomeUnknown ? null : sum;
    }

    /// <summary>When the group moved there last, or had read all, in ms since 1970; null when it has committed nothing.</summary>
    public long? MovedAtMs { get; init; }
}
