namespace Platform.Cluster.Replication;

/// <summary>
/// Derives the health of a log directory from the age of its oldest call (ADR 35). A directory that stalls repeatedly needs
/// twice as long to recover each time, so that its leaderships do not flap.
/// </summary>
/// <param name="timeoutMs"><c>platform.log.dir.stall.timeout.ms</c>, which must be positive.</param>
public sealed class StallDetector(long timeoutMs)
{
    /// <summary>A longer gap between two updates means that the process was paused.</summary>
    internal const int MaxUpdateGapMs = 1_000;

    private const int RecoveryTimeouts = 3;
    private const int MaxDoublings = 4;

    /// <summary>A stall within this many timeouts after a recovery counts as a repetition.</summary>
    private const int RepetitionTimeouts = 60;

    private long? _updatedAtMs;
    private long _observingSinceMs;
    private long _responsiveSinceMs;
    private long? _recoveredAtMs;
    private int _doublings;

    /// <summary>The result of the last update.</summary>
    public DiskHealth Health { get; private set; }

    /// <summary>The age at which a call makes the directory unresponsive, in ms.</summary>
    public long UnresponsiveMs => Math.Max(1, timeoutMs / 4);

    /// <summary>How long the directory must be responsive after its last stall, in ms.</summary>
    public long RecoveryMs => (RecoveryTimeouts * timeoutMs) << _doublings;

    /// <summary>Call it several times a second.</summary>
    /// <param name="oldestCallMs">The age of the oldest call in flight; 0 if there is none.</param>
    /// <param name="nowMs">The time of a monotonic clock.</param>
    public DiskHealth Update(long oldestCallMs, long nowMs)
    {
        if (_updatedAtMs is null || nowMs - _updatedAtMs > MaxUpdateGapMs)
            _observingSinceMs = nowMs;
        _updatedAtMs = nowMs;
        if (Health is DiskHealth.Stalled or DiskHealth.Recovering)
            return Health = AfterStall(oldestCallMs, nowMs);
        // The disk is not at fault for the time in which the process did not run.
        var observedMs = Math.Min(oldestCallMs, nowMs - _observingSinceMs);
        if (observedMs < timeoutMs)
            return Health = observedMs < UnresponsiveMs ? DiskHealth.Healthy : DiskHealth.Unresponsive;
        var isRepetition = nowMs - _recoveredAtMs < RepetitionTimeouts * timeoutMs;
        _doublings = isRepetition ? Math.Min(_doublings + 1, MaxDoublings) : 0;
        _responsiveSinceMs = nowMs;
        return Health = DiskHealth.Stalled;
    }

    private DiskHealth AfterStall(long oldestCallMs, long nowMs)
    {
        if (oldestCallMs >= UnresponsiveMs)
        {
            _responsiveSinceMs = nowMs;
            return Health == DiskHealth.Stalled || oldestCallMs >= timeoutMs ? DiskHealth.Stalled : DiskHealth.Recovering;
        }
        if (nowMs - _responsiveSinceMs < RecoveryMs)
            return DiskHealth.Recovering;
        _recoveredAtMs = nowMs;
        return DiskHealth.Healthy;
    }
}
