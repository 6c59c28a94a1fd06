using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>The record with which a dashboard claims or renews the lease.</summary>
/// <param name="Holder">The id of the dashboard's process.</param>
/// <param name="HasWebhook">Whether that dashboard sends notifications.</param>
/// <param name="AtMs">Its wall clock. The lease does not depend on it.</param>
/// <param name="Limits">Its thresholds, for <c>platform doctor</c>.</param>
internal sealed record LeaseRecord(string Holder, bool HasWebhook, long AtMs, AlertLimits? Limits);

/// <summary>
/// Decides which of the dashboards on one topic stores alerts and sends notifications: the author of the topic's last
/// lease record. The holder renews the lease only while it has alerts, so a healthy cluster gets no writes. All times
/// are in ms on this process's steady clock. Pure.
/// </summary>
/// <param name="Self">The id of this process.</param>
/// <param name="HasWebhook">Whether this dashboard sends notifications.</param>
internal sealed record NotifierLease(string Self, bool HasWebhook)
{
    public const long RenewalMs = 5_000;

    /// <summary>A dashboard with alerts takes the lease from a holder that has not renewed it for this long.</summary>
    public const long TakeoverMs = 20_000;

    /// <summary>A new holder waits this long before it notifies, because another claim may be in flight.</summary>
    public const long SettleMs = 3_000;

    /// <summary>Without a usable topic, a standby notifies after this long, at the risk of duplicates.</summary>
    public const long LastResortMs = 120_000;

    /// <summary>The last lease record in the topic; null if none was read.</summary>
    public LeaseRecord? Last { get; private init; }

    public bool IsHeld => Last?.Holder == Self;

    /// <summary>When the holder last changed.</summary>
    private long ChangedAtMs { get; init; }

    /// <summary>When this process last wrote a lease record; null if it never has.</summary>
    private long? WrittenAtMs { get; init; }

    /// <summary>Since when this process has had alerts without a record of another holder.</summary>
    private long WaitingSinceMs { get; init; }

    /// <summary>The same, but only while the topic was available, so that the holder could have written.</summary>
    private long SilentSinceMs { get; init; }

    public NotifierLease Read(LeaseRecord record, long nowMs)
    {
        var next = this with { Last = record, ChangedAtMs = record.Holder == Last?.Holder ? ChangedAtMs : nowMs };
        return next.IsHeld ? next : next with { WaitingSinceMs = nowMs, SilentSinceMs = nowMs };
    }

    /// <summary>Returns the next state, and whether to write a lease record now.</summary>
    /// <param name="hasAlerts">Whether an alert is open or a notification is due.</param>
    /// <param name="isTopicAvailable">Whether the topic was read to its end, and accepts writes.</param>
    /// <param name="nowMs">The time.</param>
    public (NotifierLease Lease, bool MustWrite) Next(bool hasAlerts, bool isTopicAvailable, long nowMs)
    {
        var next = this with
        {
            WaitingSinceMs = hasAlerts ? WaitingSinceMs : nowMs,
            SilentSinceMs = hasAlerts && isTopicAvailable ? SilentSinceMs : nowMs,
        };
        if (!isTopicAvailable || nowMs - WrittenAtMs < RenewalMs || !next.WantsToWrite(hasAlerts, nowMs))
            return (next, false);
        return (next with { WrittenAtMs = nowMs }, true);
    }

    public bool MayNotify(long nowMs)
    {
        if (IsHeld)
            return nowMs - ChangedAtMs >= SettleMs;
        return nowMs - WaitingSinceMs >= (Last is null ? TakeoverMs : LastResortMs);
    }

    private bool WantsToWrite(bool hasAlerts, long nowMs)
    {
        if (IsHeld)
            return hasAlerts;
        if (Last is null || nowMs - SilentSinceMs >= TakeoverMs)
            return true;
        if (HasWebhook != Last.HasWebhook)
            return HasWebhook;
        // A process that starts takes the lease at once, because the holder is usually its own predecessor.
        return WrittenAtMs is null;
    }
}
