namespace Platform.Dashboard.Tests.Monitoring;

/// <summary>Goal: a day of curves in little memory. Method: a point a second, of which the second curve is not always known.</summary>
public sealed class DayHistoryTests
{
    private readonly DayHistory _day = new(curves: 2);

    [Fact]
    public void A_minute_is_told_by_its_average()
    {
        for (var second = 0; second < 60; second++)
            Assert.Null(_day.Add(second * 1_000, [second, second < 30 ? null : 4]));

        var minute = _day.Add(60_000, [1_000, null]);

        Assert.Equal(60_000, minute!.AtMs);
        Assert.Equal([29.5, 4], minute.Values);
        Assert.Equal([60_000], _day.ToFrame().Times);
    }

    [Fact]
    public void What_was_kept_comes_before_what_is_seen_and_nothing_comes_twice()
    {
        _day.Add(new MinutePoint(60_000, [1, 1]));
        _day.Add(new MinutePoint(120_000, [2, null]));
        _day.Add(new MinutePoint(120_000, [9, 9]));
        _day.Add(new MinutePoint(180_000, [9, 9, 9]));
        _day.Add(190_000, [3, 3]);
        _day.Add(240_000, [4, 4]);

        var all = _day.ToFrame();

        Assert.Equal([60_000, 120_000, 240_000], all.Times);
        Assert.Equal([1, 2, 3], all.Values[0]);
    }

    [Fact]
    public void Minutes_that_an_earlier_release_stored_with_fewer_curves_are_kept()
    {
        _day.Add(new MinutePoint(60_000, [7]));

        Assert.Equal([[7], [null]], _day.ToFrame().Values);
    }

    [Fact]
    public void A_stored_minute_that_is_read_late_takes_its_place()
    {
        _day.Add(new MinutePoint(120_000, [2, 2]));
        _day.Add(new MinutePoint(60_000, [1, 1]));

        Assert.Equal([1, 2], _day.ToFrame().Values[0]);
    }

    [Fact]
    public void More_than_a_day_is_not_kept()
    {
        for (var minute = 1; minute <= 2_000; minute++)
            _day.Add(new MinutePoint(minute * 60_000L, [minute, 0]));

        Assert.Equal(DayHistory.Minutes, _day.ToFrame().Times.Length);
        Assert.Equal(2_000, _day.ToFrame().Values[0][^1]);
    }
}
