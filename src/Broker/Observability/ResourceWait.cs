using Platform.Cluster.Diagnosis;

namespace Platform.Broker.Observability;

/// <summary>Measures for how long requests have waited for a resource without a break. One thread updates it, and any may read.</summary>
/// <param name="resource">One of the constants of <see cref="Waits"/>.</param>
/// <param name="name">The pool or directory; empty if there is only one.</param>
/// <param name="reportAfterMs">Shorter waits are normal under load.</param>
/// <param name="isWaiting">Whether requests wait now.</param>
internal sealed class ResourceWait(string resource, string name, long reportAfterMs, Func<bool> isWaiting)
{
    private const long NotWaiting = -1;

    private long _sinceMs;
    private long _durationMs = NotWaiting;

    public string Resource => resource;

    public string Name => name;

    public long Seconds => Math.Max(0, Volatile.Read(ref _durationMs)) / 1_000;

    /// <summary>True if the wait is long enough to report it.</summary>
    public bool IsLasting => Volatile.Read(ref _durationMs) >= reportAfterMs;

    public void Update(long nowMs)
    {
        if (_durationMs == NotWaiting)
            _sinceMs = nowMs;
        Volatile.Write(ref _durationMs, isWaiting() ? nowMs - _sinceMs : NotWaiting);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Waits.Describe(resource, name)} for {Seconds} s";
}
