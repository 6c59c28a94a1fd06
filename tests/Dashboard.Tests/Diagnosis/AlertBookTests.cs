using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>Goal: people are told of what lasts, once, and once more when it is over. Method: one look a second.</summary>
public sealed class AlertBookTests
{
    private static readonly Finding Wrong = new("under-replicated", HealthLevel.Degraded, "A copy is missing.", "Start broker 2.", "topics?urp=1");

    private readonly List<(int Second, bool IsOver)> _told = [];
    private AlertBook _book = AlertBook.Empty;
    private int _second;
    private bool _isWebhookUp = true;

    [Fact]
    public void What_lasts_is_told_once()
    {
        Look(seconds: 100, Wrong);

        Assert.Equal([(30, false)], _told);
        Assert.Equal(Wrong, Assert.Single(_book.Firing).Finding);
    }

    [Fact]
    public void What_comes_and_goes_within_seconds_is_told_to_nobody()
    {
        for (var i = 0; i < 10; i++)
        {
            Look(seconds: 20, Wrong);
            Look(seconds: 1);
        }

        Assert.Empty(_told);
        Assert.Empty(_book.Ended);
    }

    [Fact]
    public void It_is_over_when_all_has_been_well_for_a_while()
    {
        Look(seconds: 40, Wrong);
        Look(seconds: 50);
        Look(seconds: 10, Wrong);
        Look(seconds: 100);

        Assert.Equal([(30, false), (159, true)], _told);
        Assert.Equal(99_000, Assert.Single(_book.Ended).EndedMs);
        Assert.Empty(_book.Open);
    }

    [Fact]
    public void What_is_muted_is_told_only_if_it_is_still_there_when_the_time_is_over()
    {
        Look(seconds: 60, Wrong, isMuted: true);
        Assert.Empty(_told);

        Look(seconds: 10, Wrong);

        Assert.Equal([(60, false)], _told);
    }

    [Fact]
    public void A_group_that_nobody_uses_is_no_alert()
    {
        Look(seconds: 100, Wrong with { Level = HealthLevel.Healthy });

        Assert.Empty(_told);
    }

    [Fact]
    public void An_alert_that_ends_while_the_webhook_is_down_is_sent_later_with_its_start_first()
    {
        _isWebhookUp = false;
        Look(seconds: 40, Wrong);
        Look(seconds: 100);
        _isWebhookUp = true;

        Look(seconds: 10);

        Assert.Equal([(140, false), (141, true)], _told);
    }

    [Fact]
    public void A_resolved_alert_keeps_the_cause_that_it_fired_with()
    {
        Look(seconds: 40, Wrong);
        Look(seconds: 10, Wrong with { NextStep = "Wait." });
        Look(seconds: 100);

        Assert.Equal(Wrong, Assert.Single(_book.Ended).FiredAs);
    }

    [Fact]
    public void A_restored_alert_is_not_sent_again_but_its_end_is()
    {
        Look(seconds: 40, Wrong);
        _second += 3_600;
        _book = AlertBook.Empty.Restore([.. _book.Firing], _second * 1_000);

        Look(seconds: 100);

        Assert.Equal([(30, false), (3_700, true)], _told);
    }

    [Fact]
    public void Only_the_latest_200_resolved_alerts_are_kept()
    {
        for (var i = 0; i < 210; i++)
        {
            Look(seconds: 31, Wrong);
            Look(seconds: 62);
        }

        Assert.Equal(200, _book.Ended.Count);
    }

    private void Look(int seconds, Finding? finding = null, bool isMuted = false)
    {
        for (var end = _second + seconds; _second < end; _second++)
        {
            ActiveFinding[] found = finding is null ? []
                : [new ActiveFinding(finding, _second * 1_000) { Mute = isMuted ? new Mute(finding.Key, long.MaxValue, "") : null }];
            _book = _book.Next(found, _second * 1_000);
            var toTell = _isWebhookUp ? _book.Undelivered() : [];
            _book = _book.Delivered(toTell);
            _told.AddRange(toTell.Select(alert => (_second, alert.EndedMs is not null)));
        }
    }
}
