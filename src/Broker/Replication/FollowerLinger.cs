using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>
/// Saves CPU time on a busy leader: a stream of small appends gets one response per follower and interval (ADR 28).
/// All followers share the intervals, so one timer serves them.
/// </summary>
/// <param name="interval">The longest wait.</param>
/// <param name="time">The clock.</param>
/// <param name="isBusy">Whether the CPUs are busy.</param>
/// <param name="delay">Waits precisely. It is not called again before it has completed.</param>
internal sealed class FollowerLinger(
    TimeSpan interval, TimeProvider time, Func<bool> isBusy, Func<TimeSpan, ValueTask> delay)
{
    /// <summary>A response of this size is worth its fixed cost, and delaying it could limit the throughput.</summary>
    public const int LargeBytes = 16 * 1024;

    /// <summary>For how many intervals fetches linger after the last pipelined produce request.</summary>
    public const int PipelinedIntervals = 32;

    private readonly long _start = time.GetTimestamp();
    private readonly Lock _lock = new();
    private List<Action>? _waiting;
    private long _pipelinedUntilTicks;

    private TimeSpan Now => time.GetElapsedTime(_start);

    private TimeSpan EndOfInterval => interval * ((Now.Ticks / interval.Ticks) + 1);

    /// <summary>A producer has sent a request before its previous one was replicated. If all producers wait for each
    /// acknowledgement, lingering collects nothing and only slows them down.</summary>
    public void OnPipelinedProduce()
    {
        // One write per interval, so that the cores rarely have to exchange the field.
        var until = (EndOfInterval + (PipelinedIntervals * interval)).Ticks;
        if (Volatile.Read(ref _pipelinedUntilTicks) != until)
            Volatile.Write(ref _pipelinedUntilTicks, until);
    }

    /// <summary>True if a fetch that has just arrived and found this should wait for the next interval.</summary>
    public bool ShouldLinger(ReplicaSession session, List<FetchedPartition> found)
    {
        var now = Now;
        if (now >= session.LingersUntil || now.Ticks >= Volatile.Read(ref _pipelinedUntilTicks))
            return false;
        // Only the first read checks the follower, so a second one would not repeat every error.
        if (found.Exists(static read => read.Data.ErrorCode != ErrorCode.None || read.Data.HasDivergingEpoch))
            return false;
        return FetchedPartition.BytesOf(found) < LargeBytes && isBusy();
    }

    public void OnResponse(ReplicaSession session, List<FetchedPartition> sent) =>
        session.LingersUntil = FetchedPartition.BytesOf(sent) is > 0 and < LargeBytes ? EndOfInterval : TimeSpan.Zero;

    /// <summary>Calls once, at the start of the next interval.</summary>
    public void WakeInNextInterval(Action wake)
    {
        lock (_lock)
        {
            (_waiting ??= []).Add(wake);
            if (_waiting.Count > 1)
                return;
        }
        _ = WakeAllAsync();
    }

    private async Task WakeAllAsync()
    {
        try
        {
            await delay(TimeSpan.FromTicks(interval.Ticks - (Now.Ticks % interval.Ticks)));
        }
        catch (Exception error) when (error is ObjectDisposedException or IOException)
        {
            // The broker is stopping, or the timer has failed. An early response is always correct.
        }
        List<Action> waiting;
        lock (_lock)
            (waiting, _waiting) = (_waiting!, null);
        foreach (var wake in waiting)
            wake();
    }
}
