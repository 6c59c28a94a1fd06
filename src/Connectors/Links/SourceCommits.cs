namespace Platform.Connectors.Links;

/// <summary>
/// Notices consumers that still commit for a topic in the source. One that uses assign() is not a member of its group.
/// </summary>
internal sealed class SourceCommits
{
    /// <summary>Longer than the default of auto.commit.interval.ms.</summary>
    private const int QuietMs = 6000;

    private readonly Lock _lock = new();
    private Dictionary<(string Group, int Partition), (long Offset, long SinceMs)> _earlier = [];
    private Dictionary<(string Group, int Partition), (long Offset, long SinceMs)> _latest = [];

    /// <summary>Forgets the offsets that the last round has not observed.</summary>
    public void StartRound()
    {
        lock (_lock)
        {
            _earlier = _latest;
            _latest = [];
        }
    }

    /// <summary>Returns whether the offset is known to have been the same for a while.</summary>
    public bool Observe(string group, int partition, long offset, long nowMs)
    {
        lock (_lock)
        {
            var isSame = _earlier.TryGetValue((group, partition), out var seen) && seen.Offset == offset;
            var sinceMs = isSame ? seen.SinceMs : nowMs;
            _latest[(group, partition)] = (offset, sinceMs);
            return nowMs - sinceMs >= QuietMs;
        }
    }
}
