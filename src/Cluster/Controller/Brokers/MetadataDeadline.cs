namespace Platform.Cluster.Controller;

/// <summary>Tracks the metadata offset that every working broker has had the time to apply.</summary>
internal sealed class MetadataDeadline
{
    /// <summary>A broker normally applies committed metadata within milliseconds.</summary>
    internal const int MaxLagMs = 2_000;

    private readonly Queue<(long Offset, long AtMs)> _recent = new();
    private long _dueOffset = -1;

    public void OnCommitted(long offset, long nowMs)
    {
        Advance(nowMs);
        _recent.Enqueue((offset, nowMs));
    }

    public bool IsMissed(long appliedOffset, long nowMs)
    {
        Advance(nowMs);
        return appliedOffset < _dueOffset;
    }

    private void Advance(long nowMs)
    {
        while (_recent.TryPeek(out var oldest) && nowMs - oldest.AtMs >= MaxLagMs)
            _dueOffset = _recent.Dequeue().Offset;
    }
}
