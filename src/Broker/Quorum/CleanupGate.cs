namespace Platform.Broker.Quorum;

/// <summary>Keeps retention and compaction from deleting records by a config that has been replaced.</summary>
/// <param name="tryConfirmConfigs">See <see cref="MetadataBarrier.TryConfirmConfigsAsync"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class CleanupGate(Func<Task<bool>> tryConfirmConfigs, TimeProvider time)
{
    /// <summary>After this time without a controller, the known configs apply, so that the disks do not fill.</summary>
    public const long MaxDelayMs = 5 * 60_000;

    private const long NotFailing = long.MaxValue;

    private long _failingSinceMs = NotFailing;

    /// <summary>Returns false if the caller must skip this round.</summary>
    public async Task<bool> MayDeleteAsync()
    {
        var startMs = time.SteadyMs();
        if (await tryConfirmConfigs())
        {
            Volatile.Write(ref _failingSinceMs, NotFailing);
            return true;
        }
        return Interlocked.CompareExchange(ref _failingSinceMs, startMs, NotFailing) <= time.SteadyMs() - MaxDelayMs;
    }

    /// <summary>Wraps an action that starts a round. A call does nothing while the previous one still waits.</summary>
    public Action Guard(Action startRound)
    {
        var pending = Task.CompletedTask;
        return () =>
        {
            if (pending.IsCompleted)
                pending = StartAsync(startRound);
        };
    }

    private async Task StartAsync(Action startRound)
    {
        if (await MayDeleteAsync())
            startRound();
    }
}
