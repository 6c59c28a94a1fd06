namespace Platform.Cluster.Replication;

/// <summary>How far a follower has come, as its fetches tell the leader.</summary>
internal sealed class FollowerProgress(int brokerId)
{
    private long _answeredAtMs = long.MinValue;
    private long _leaderEndAtLastFetch = -1;
    private FollowerContact? _contact;

    // An earlier log end offset of the leader that the follower has yet to reach, and its time.
    private (long Offset, long AtMs)? _pursued;

    public int BrokerId { get; } = brokerId;

    /// <summary>End of its log; -1 until it fetched from this leader.</summary>
    public long LogEndOffset { get; private set; } = -1;

    /// <summary>Start of its log; -1 while unknown.</summary>
    public long LogStartOffset { get; private set; } = -1;

    /// <summary>Epoch of the broker that it gave when it fetched; -1 when it gave none.</summary>
    public long BrokerEpoch { get; private set; } = -1;

    /// <summary>The last moment at which it held everything that the leader had.</summary>
    public long CaughtUpAtMs { get; set; }

    /// <summary>The high watermark waits for a follower outside the ISR only if it has caught up since this time.</summary>
    public long AwaitedFromMs { get; set; } = long.MinValue;

    /// <summary>When its log end offset last changed.</summary>
    public long ProgressAtMs { get; private set; } = long.MinValue;

    /// <summary>When a fetch of it last named this partition.</summary>
    public long LastFetchAtMs { get; private set; }

    /// <summary>When it asked for what it had been answered when it asked last: the last fetch itself may have lain here
    /// unread for long.</summary>
    public long AnsweredAtMs => Math.Max(_answeredAtMs, _contact?.AnsweredMs ?? long.MinValue);

    /// <summary>A fetch from an offset proves that everything below it is there.</summary>
    public void OnFetch(in FollowerFetch fetch, long leaderEnd, long nowMs)
    {
        // Under steady appends a follower never asks for the very end. One that now has what was the end when it asked
        // before, had caught up with that moment.
        if (fetch.Offset >= leaderEnd)
            CaughtUpAtMs = Math.Max(CaughtUpAtMs, nowMs);
        else if (_leaderEndAtLastFetch >= 0 && fetch.Offset >= _leaderEndAtLastFetch)
            CaughtUpAtMs = Math.Max(CaughtUpAtMs, LastFetchAtMs);
        if (fetch.Offset != LogEndOffset)
            ProgressAtMs = nowMs;
        LogEndOffset = fetch.Offset;
        if (fetch.LogStartOffset >= 0)
            LogStartOffset = fetch.LogStartOffset;
        BrokerEpoch = fetch.BrokerEpoch;
        (_answeredAtMs, LastFetchAtMs) = (LastFetchAtMs, nowMs);
        _leaderEndAtLastFetch = Math.Max(leaderEnd, _leaderEndAtLastFetch);
        _contact = fetch.Contact;
    }

    /// <summary>
    /// Unlike in Kafka, a connection's produce requests overlap, so a slow follower can always be several fetches
    /// behind. It stays in the ISR while it reaches the leader's earlier log end offsets in time.
    /// </summary>
    public void OnFetchInIsr(long leaderEnd, long nowMs)
    {
        if (_pursued is { } pursued)
        {
            if (LogEndOffset < pursued.Offset)
                return;
            CaughtUpAtMs = Math.Max(CaughtUpAtMs, pursued.AtMs);
        }
        _pursued = (leaderEnd, nowMs);
    }

    /// <summary>The leader's log is about to grow. Up to its last fetch, which need not have named this partition, a follower that has all so
    /// far had all that there was.</summary>
    public void OnLeaderAppend(long leaderEnd)
    {
        if (_contact is { } contact && LogEndOffset >= leaderEnd)
            CaughtUpAtMs = Math.Max(CaughtUpAtMs, contact.LastFetchMs);
    }

    /// <summary>Time since it had everything, in ms.</summary>
    public long LagMs(long leaderEnd, long nowMs) => LogEndOffset >= leaderEnd ? 0 : Math.Max(0, nowMs - CaughtUpAtMs);

    public bool IsCaughtUp(long leaderEnd, long nowMs, long maxLagMs) =>
        LogEndOffset == leaderEnd || nowMs - CaughtUpAtMs <= maxLagMs;
}

/// <summary>What a follower says in a fetch of one partition.</summary>
/// <param name="BrokerId">The follower.</param>
/// <param name="BrokerEpoch">Epoch of its registration; -1 when it gave none.</param>
/// <param name="Offset">End of its log.</param>
/// <param name="LogStartOffset">Start of its log; -1 when it gave none.</param>
/// <param name="Contact">Tells when it fetches without naming the partition; null when it names all of them each time.</param>
public readonly record struct FollowerFetch(
    int BrokerId, long BrokerEpoch, long Offset, long LogStartOffset = -1, FollowerContact? Contact = null);
