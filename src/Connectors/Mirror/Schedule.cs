namespace Platform.Connectors.Mirror;

/// <summary>Tells a task when a periodic activity is due. It is due at the start, and never if the interval is null.</summary>
internal sealed class Schedule(TimeSpan? interval, TimeProvider time)
{
    private long? _lastTimestamp;

    public bool IsDue()
    {
        if (interval is null || (_lastTimestamp is { } last && time.GetElapsedTime(last) < interval))
            return false;
        _lastTimestamp = time.GetTimestamp();
        return true;
    }
}
