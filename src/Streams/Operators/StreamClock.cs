using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The stream time of an operator in one task.</summary>
/// <remarks>
/// It normally follows the records. Behind a repartition topic, the records of several source partitions arrive in any
/// order, so there it advances only up to a watermark (ADR 49).
/// </remarks>
internal sealed class StreamClock
{
    private const byte LatestPart = 1;

    private readonly StoredNumber _time;

    /// <summary>The largest timestamp so far. Without a watermark, it is the stream time itself.</summary>
    private readonly StoredNumber _latest;

    private readonly Func<long>? _partitionTime;
    private Func<long> _closeWindows = static () => long.MaxValue;

    /// <param name="state">The operator's state.</param>
    /// <param name="partitionTime">
    /// Returns the partition time at the source of the current record if that record is out of order there, or else
    /// -1. A clock without this function has no watermark.
    /// </param>
    /// <param name="section">The section of the state that the clock uses.</param>
    public StreamClock(OperatorState state, Func<long>? partitionTime = null, byte section = 0)
    {
        _time = new StoredNumber(state, section);
        _latest = partitionTime is null ? _time : new StoredNumber(state, section, LatestPart);
        _partitionTime = partitionTime;
    }

    /// <summary>The time up to which windows have closed for all records.</summary>
    public long Time => _time.Value;

    public long LatestTimestamp => Math.Max(_latest.Value, Time);

    /// <summary>The time up to which the stream time may advance.</summary>
    public long Watermark { get; set; } = -1;

    /// <summary>Whether the stream time is behind the records.</summary>
    public bool IsHeld => LatestTimestamp > Time;

    public bool CanAdvance => IsHeld && Watermark > Time;

    /// <summary>The time up to which windows have closed for the current record.</summary>
    public long TimeForRecord => Math.Max(Time, LimitToPartitionTime(LatestTimestamp));

    /// <summary>Whether a clock with a watermark has observed a record in this state.</summary>
    public static bool IsStoredIn(OperatorState state, byte section) =>
        state.Store.Get([section, LatestPart]) is not null;

    /// <summary>Lowers a timestamp to what preceded the current record in its source partition, or to -1.</summary>
    public long LimitToPartitionTime(long timestamp) => Math.Min(timestamp, _partitionTime?.Invoke() ?? -1);

    /// <summary>Sets the function that closes the due windows and returns the next due time.</summary>
    public void OnAdvance(Func<long> closeWindows) => _closeWindows = closeWindows;

    public void Observe(long timestamp) => _latest.Advance(timestamp);

    /// <summary>Advances to the next due time at most, because a backlog's results may not fit in memory.</summary>
    public void AdvanceOneStep()
    {
        var nextDue = _closeWindows();
        _time.Advance(Math.Min(nextDue, Math.Min(Watermark, LatestTimestamp)));
        _closeWindows();
    }
}
