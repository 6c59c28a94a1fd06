namespace Platform.Dashboard.Monitoring;

/// <summary>
/// The latest period in which a group had members. A batch job joins, catches up and leaves, so its lag between two
/// runs is not a stall. Times are in ms since 1970.
/// </summary>
internal readonly record struct GroupRun
{
    /// <summary>A batch job ends when a poll returns nothing. A service stays for longer.</summary>
    private const long MaxIdleBeforeExitMs = 15_000;

    /// <summary>Whether the latest complete run ended as soon as the group had caught up.</summary>
    public bool IsBatchJob { get; private init; }

    /// <summary>When consumers started after none were expected. A stall cannot begin earlier.</summary>
    public long ResumedAtMs { get; private init; }

    /// <summary>When the run began; null while the group has no members.</summary>
    private long? StartedAtMs { get; init; }

    /// <summary>When the run first caught up; null if it has not, or has fallen behind again.</summary>
    private long? CaughtUpAtMs { get; init; }

    private bool HasRunBefore { get; init; }

    /// <summary>False if the group was already running without lag when the dashboard first saw it.</summary>
    private bool IsStartObserved { get; init; }

    /// <summary>The state after a sample in which the group has members.</summary>
    public GroupRun WithMembers(IReadOnlyList<GroupPartition> partitions, bool isFirstSample, long nowMs)
    {
        var run = this;
        if (StartedAtMs is null)
        {
            run = run with
            {
                StartedAtMs = nowMs,
                ResumedAtMs = IsBatchJob || !HasRunBefore ? nowMs : ResumedAtMs,
                HasRunBefore = true,
                IsStartObserved = !isFirstSample || GroupPartition.SumLag(partitions) != 0,
            };
        }
        return run with { CaughtUpAtMs = run.IsCaughtUp(partitions) ? CaughtUpAtMs ?? nowMs : null };
    }

    /// <summary>The state after a sample in which the group has no members.</summary>
    public GroupRun WithoutMembers(long nowMs)
    {
        if (StartedAtMs is null)
            return this;
        var isBatchJob = IsStartObserved && nowMs - CaughtUpAtMs <= MaxIdleBeforeExitMs;
        return this with { StartedAtMs = null, CaughtUpAtMs = null, IsBatchJob = isBatchJob };
    }

    // Each partition must advance in this run. Otherwise a consumer that keeps crashing on one would pass for a job.
    private bool IsCaughtUp(IReadOnlyList<GroupPartition> partitions)
    {
        var startedAtMs = StartedAtMs;
        return partitions.Count > 0 && partitions.All(partition => partition.MinLag == 0
            || (partition.MovedAtMs >= startedAtMs
                && partition.Backlog <= LagTrend.NormalLagSeconds * Math.Max(1, partition.WrittenPerSecond)));
    }
}
