using Platform.Operations.Explanations.Lag;

namespace Platform.Operations.Monitoring;

/// <summary>
/// The latest period in which a group had members. A batch job joins, catches up and leaves, so its lag between two
/// runs is not a stall. Times are in ms since 1970.
/// </summary>
internal readonly record struct GroupRun
{
    /// <summary>A batch job ends when a poll returns nothing. A service stays for longer.</summary>
    private const long MaxIdleBeforeExitMs = 15_000;

    /// <summary>An application that stays for this long after it has caught up is a service.</summary>
    private const long ServiceIdleMs = 120_000;

    /// <summary>After this many consecutive runs like a job, a late exit is more likely a slow host.</summary>
    private const int RunsOfKnownJob = 2;

    /// <summary>The type that a user has declared, which replaces the inference from the runs.</summary>
    public WorkloadType Declared { get; init; }

    public bool IsBatchJob => Declared == WorkloadType.Undeclared ? JobRuns > 0 : Declared == WorkloadType.BatchJob;

    /// <summary>The last sample that found members. They may have left at any time before the next one.</summary>
    public long MembersSeenAtMs { get; init; }

    /// <summary>How many of the latest complete runs ended like a job, up to <see cref="RunsOfKnownJob"/>.</summary>
    private int JobRuns { get; init; }

    /// <summary>When consumers started after none were expected. A stall cannot begin earlier.</summary>
    public long ResumedAtMs { get; private init; }

    /// <summary>When the run began; null before the first run.</summary>
    public long? StartedAtMs { get; private init; }

    /// <summary>After a quick restart, this is later than the start of the run.</summary>
    private ConsumerStart LatestStart { get; init; }

    /// <summary>When the last member left; null while the group has members.</summary>
    private long? EndedAtMs { get; init; }

    /// <summary>When the run first caught up; null if it has not, or has fallen behind again.</summary>
    private long? CaughtUpAtMs { get; init; }

    /// <summary>When the run had consumed the records that existed at its start; null if it has not.</summary>
    private long? PassedStartAtMs { get; init; }

    /// <summary>Whether this run has lasted for <see cref="ServiceIdleMs"/> without lag.</summary>
    private bool IsService { get; init; }

    /// <summary>Whether the previous run was a service. One short run after it is a failed deployment.</summary>
    private bool WasService { get; init; }

    /// <summary>False if the group was already running without lag when the dashboard first saw it.</summary>
    private bool IsStartObserved { get; init; }

    /// <summary>The state after a sample in which the group has members.</summary>
    /// <param name="partitions">The group's partitions.</param>
    /// <param name="isFirstSample">Whether the dashboard has only just started.</param>
    /// <param name="areMembersNew">Whether the previous sample had none of the members.</param>
    /// <param name="nowMs">The time of the sample.</param>
    public GroupRun WithMembers(
        IReadOnlyList<GroupPartition> partitions, bool isFirstSample, bool areMembersNew, long nowMs)
    {
        var run = this with { EndedAtMs = null };
        if (StartedAtMs is null || nowMs - EndedAtMs >= RunHistory.MinPause.TotalMilliseconds)
        {
            run = new GroupRun
            {
                JobRuns = JobRuns,
                StartedAtMs = nowMs,
                ResumedAtMs = IsBatchJob || StartedAtMs is null ? nowMs : ResumedAtMs,
                WasService = IsService,
                IsStartObserved = !isFirstSample || GroupPartition.SumLag(partitions) != 0,
            };
        }
        var maxAgeMs = nowMs - run.StartedAtMs + RunHistory.StartupTime.TotalMilliseconds;
        var isCaughtUp = run.HasAdvanced(partitions, static one => one is { Backlog: not null, HasBacklog: false });
        var hasPassedStart = run.HasAdvanced(partitions, partition => partition.BehindMs <= maxAgeMs);
        return run with
        {
            LatestStart = (areMembersNew ? new ConsumerStart(nowMs) : LatestStart).Next(partitions),
            CaughtUpAtMs = isCaughtUp ? run.CaughtUpAtMs ?? nowMs : null,
            PassedStartAtMs = run.PassedStartAtMs ?? (hasPassedStart ? nowMs : null),
            IsService = run.IsService || nowMs - run.CaughtUpAtMs > ServiceIdleMs,
        };
    }

    /// <summary>The state after a sample in which the group has no members.</summary>
    public GroupRun WithoutMembers(long nowMs)
    {
        if (StartedAtMs is null || EndedAtMs is not null)
            return this;
        var maxIdleMs = JobRuns == RunsOfKnownJob ? ServiceIdleMs : MaxIdleBeforeExitMs;
        var isDone = MembersSeenAtMs - CaughtUpAtMs <= maxIdleMs || MembersSeenAtMs - PassedStartAtMs <= maxIdleMs;
        // A consumer that exits on a record advances that partition only before its first restart.
        var isJob = isDone && LatestStart.HasAdvanced && IsStartObserved && !IsService && !WasService;
        return this with { EndedAtMs = nowMs, JobRuns = isJob ? Math.Min(JobRuns + 1, RunsOfKnownJob) : 0 };
    }

    // Each partition must advance in this run. Otherwise a consumer that keeps crashing on one would pass for a job.
    private bool HasAdvanced(IReadOnlyList<GroupPartition> partitions, Func<GroupPartition, bool> isFarEnough)
    {
        var startedAtMs = StartedAtMs;
        return partitions.Count > 0 && partitions.All(partition =>
            partition.MinLag == 0 || (partition.MovedAtMs >= startedAtMs && isFarEnough(partition)));
    }
}
