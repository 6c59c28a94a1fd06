using Platform.Storage;

namespace Platform.Broker.Replication;

/// <summary>
/// Extends a partition's rejection for a full disk to the requests that are pipelined behind it. If space is freed in
/// between, they would overtake the rejected one, and only idempotent producers have sequence numbers to prevent that.
/// Thread-safe.
/// </summary>
internal sealed class FullDiskRejections(LogAppendInfo rejection, long rejectedAtMs)
{
    /// <summary>Half of the clients' default retry.backoff.ms. After such a pause, a request is a retry.</summary>
    internal const int PauseMs = 50;

    /// <summary>The retries of many producers may leave no pause.</summary>
    internal const int MaxExtensionMs = 1_000;

    private readonly long _endMs = rejectedAtMs + MaxExtensionMs;
    private long _lastMs = rejectedAtMs;

    /// <summary>Returns the rejection if it also applies to a request that arrives now.</summary>
    public LogAppendInfo? Extend(long nowMs)
    {
        if (nowMs >= _endMs || nowMs - Volatile.Read(ref _lastMs) >= PauseMs)
            return null;
        Volatile.Write(ref _lastMs, nowMs);
        return rejection;
    }
}
