using System.Collections.Immutable;

namespace Platform.Dashboard.Diagnosis;

/// <summary>
/// Decides when a finding becomes an alert, and when that is over. What comes and goes within seconds tells nobody anything, neither at its
/// start nor at its end. Pure.
/// </summary>
/// <param name="Open">Alerts that fire, and findings that may become some, by their keys.</param>
/// <param name="Ended">Alerts that are over, the newest first.</param>
internal sealed record AlertBook(ImmutableDictionary<string, Alert> Open, ImmutableList<Alert> Ended)
{
    private const int MaxEnded = 200;

    /// <summary>The bound if older resolved alerts still wait for the webhook.</summary>
    private const int MaxEndedUndelivered = 10_000;

    public static AlertBook Empty { get; } = new(ImmutableDictionary<string, Alert>.Empty, []);

    /// <summary>For how long something is wrong, or well, before people are told.</summary>
    public AlertLimits Limits { get; init; } = new();

    /// <summary>False without a webhook. A dashboard that has one can then still send the alerts that fire.</summary>
    public bool Notifies { get; init; } = true;

    private double CalmMs => Limits.Calm.TotalMilliseconds;

    /// <summary>Alerts that fire, the worst first.</summary>
    public IEnumerable<Alert> Firing => Open.Values.Where(static alert => alert.IsFiring)
        .OrderByDescending(static alert => alert.Finding.Level).ThenBy(static alert => alert.SinceMs);

    /// <summary>The alerts that fire, as earlier findings for the health rules.</summary>
    public IReadOnlyList<ActiveFinding> FiringFindings =>
        [.. Firing.Select(static alert => new ActiveFinding(alert.Finding, alert.SinceMs))];

    /// <summary>The book after a sample.</summary>
    /// <param name="findings">What is wrong now. Of two findings with one key, the first counts.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public AlertBook Next(IEnumerable<ActiveFinding> findings, long nowMs)
    {
        var open = ImmutableDictionary.CreateBuilder<string, Alert>();
        foreach (var active in findings.Where(static active => active.Finding.RaisesAlert))
            open.TryAdd(active.Finding.Key, Found(active, nowMs));
        var resolved = new List<Alert>();
        foreach (var alert in Firing.Where(alert => !open.ContainsKey(alert.Finding.Key)))
        {
            if (nowMs - alert.SeenMs < CalmMs)
                open[alert.Finding.Key] = alert;
            else
                resolved.Add(alert with { EndedMs = alert.SeenMs });
        }
        return this with { Open = open.ToImmutable(), Ended = Bounded(resolved.Concat(Ended)) };
    }

    /// <summary>The notifications that are due: the oldest of each problem, so that an end follows its start.</summary>
    public IReadOnlyList<Alert> Undelivered() => [.. Ended.Reverse().Concat(Firing).Where(IsUndelivered)
        .DistinctBy(static alert => alert.Finding.Key)
        .Select(static alert => alert.IsStartDelivered ? alert : alert with { EndedMs = null })];

    /// <summary>The book after the webhook has accepted some results of <see cref="Undelivered"/>.</summary>
    public AlertBook Delivered(IEnumerable<Alert> notifications)
    {
        var sent = notifications.ToDictionary(static alert => alert.Id);
        Alert Marked(Alert alert) => sent.TryGetValue(alert.Id, out var notification)
            ? alert with { IsStartDelivered = true, IsEndDelivered = notification.EndedMs is not null }
            : alert;

        return this with
        {
            Open = Open.ToImmutableDictionary(static entry => entry.Key, entry => Marked(entry.Value)),
            Ended = [.. Ended.Select(Marked)],
        };
    }

    /// <summary>Replaces the firing and the resolved alerts with stored ones.</summary>
    public AlertBook Restore(IReadOnlyList<Alert> stored, long nowMs)
    {
        // Two dashboards that could not see each other may each have stored an alert for one problem.
        var firing = stored.Where(static alert => alert.EndedMs is null)
            .OrderByDescending(static alert => alert.IsStartDelivered).ThenBy(static alert => alert.SinceMs)
            .Select(alert => alert with { IsFiring = true, SeenMs = nowMs });
        var open = firing.Concat(Open.Values.Where(static alert => !alert.IsFiring));
        var ended = stored.Where(static alert => alert.EndedMs is not null);
        return this with
        {
            Open = open.DistinctBy(static alert => alert.Finding.Key)
                .ToImmutableDictionary(static alert => alert.Finding.Key),
            Ended = Bounded(ended.OrderByDescending(static alert => alert.EndedMs)),
        };
    }

    private static bool IsUndelivered(Alert alert) =>
        alert.IsTold && !(alert.EndedMs is null ? alert.IsStartDelivered : alert.IsEndDelivered);

    private static ImmutableList<Alert> Bounded(IEnumerable<Alert> newestFirst) =>
        [.. newestFirst.Where(static (alert, index) => index < MaxEnded || IsUndelivered(alert))
            .Take(MaxEndedUndelivered)];

    private Alert Found(ActiveFinding active, long nowMs)
    {
        var alert = Open.GetValueOrDefault(active.Finding.Key) ?? new Alert(active.Finding, active.SinceMs, nowMs);
        if (!alert.IsFiring && alert.Finding.FirstBroker != active.Finding.FirstBroker)
            alert = alert with { SinceMs = active.SinceMs };
        alert = alert with { Finding = active.Finding, SeenMs = nowMs };
        if (!alert.IsFiring && nowMs - alert.SinceMs < Limits.Hold.TotalMilliseconds)
            return alert;
        return alert with
        {
            IsFiring = true,
            FiredAs = alert.FiredAs ?? active.Finding,
            IsTold = alert.IsTold || (Notifies && active.Mute is null),
        };
    }
}
