using System.Collections.Immutable;
using Platform.Operations.Explanations.Lag;

namespace Platform.Operations.Monitoring;

/// <summary>
/// How long a group usually takes to commit. The lag of a consumer that keeps up grows until its next commit, so the
/// rules must know when that commit is due. Times are in ms.
/// </summary>
internal sealed record CommitCadence
{
    /// <summary>With commits this far apart, a trend takes minutes.</summary>
    public const long RareMs = 30_000;

    /// <summary>The longest default interval of common consumers: Connect's <c>offset.flush.interval.ms</c>.</summary>
    private const long SinkIntervalMs = 60_000;

    /// <summary>How much later than usual a commit may be.</summary>
    private const long MaxDelayMs = 15_000;

    /// <summary>Until then, a lag without a commit can belong to any consumer with a default config.</summary>
    private const long MinOverdueMs = SinkIntervalMs + 5_000;

    private const long MinIdleMs = 10_000;
    private const int MaxWaits = 5;

    /// <summary>For each recent commit, how long its partitions had been seen with lag and without a commit.</summary>
    private ImmutableArray<long> Waits { get; init; } = [];

    /// <summary>The interval that the type of the application implies before any commit was seen.</summary>
    private long AssumedMs { get; init; }

    public static CommitCadence Unknown { get; } = new();

    /// <summary>The usual time between two commits; 0 if it is unknown.</summary>
    public long IntervalMs { get; private init; }

    /// <summary>A partition that has waited this long for a commit is not between two commits.</summary>
    public long OverdueMs => Math.Max(MinOverdueMs, 2 * IntervalMs);

    /// <summary>A partition that has waited this long for a commit has a consume rate of 0.</summary>
    public long IdleMs => Math.Max(MinIdleMs, 2 * IntervalMs);

    /// <summary>No partition counts as stalled sooner, whatever <c>alert.stuck.seconds</c> is.</summary>
    public long MinStallMs => IntervalMs + Math.Min(IntervalMs, MaxDelayMs);

    /// <summary>The cadence of a group before its first sample.</summary>
    public static CommitCadence Initial(string groupId) => ServiceGroups.SinkOf(groupId) is not null
        ? new CommitCadence { AssumedMs = SinkIntervalMs, IntervalMs = SinkIntervalMs }
        : Unknown;

    /// <summary>The cadence after a commit that ended a wait of <paramref name="waitMs"/>.</summary>
    public CommitCadence After(long waitMs)
    {
        ImmutableArray<long> waits = [.. Waits.TakeLast(MaxWaits - 1), waitMs];
        long[] longest = [.. waits.OrderDescending(), 0];
        // A single long wait is a stall that has ended. It becomes the interval only if it repeats.
        var intervalMs = longest[0] <= MinOverdueMs ? longest[0] : longest[1];
        return this with { Waits = waits, IntervalMs = Math.Max(intervalMs, AssumedMs) };
    }
}
