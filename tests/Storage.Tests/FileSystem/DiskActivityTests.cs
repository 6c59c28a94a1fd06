using Platform.Storage.FileSystem;

namespace Platform.Storage.Tests.FileSystem;

public sealed class DiskActivityTests
{
    private readonly FakeClock _clock = new();
    private readonly DiskActivity _activity;

    public DiskActivityTests() => _activity = new DiskActivity(_clock);

    [Fact]
    public void A_series_of_slow_writes_makes_the_directory_slow()
    {
        for (var call = 1; call < DiskActivity.SlowScore; call++)
            Call(DiskCallKind.Write, ms: 5);
        Assert.False(_activity.IsSlow);

        Call(DiskCallKind.Write, ms: 5);

        Assert.True(_activity.IsSlow);
    }

    [Fact]
    public void Single_delays_slow_flushes_and_large_copies_do_not()
    {
        for (var round = 0; round < 10 * DiskActivity.SlowScore; round++)
        {
            Call(DiskCallKind.Write, ms: 20);
            Call(DiskCallKind.Write, ms: 0);
            Call(DiskCallKind.Flush, ms: 500);
            Call(DiskCallKind.Read, ms: 5, bytes: 4_000_000);
        }

        Assert.False(_activity.IsSlow);
    }

    [Fact]
    public void A_call_is_noticed_while_it_is_still_in_flight()
    {
        using var stalled = _activity.Begin(DiskCallKind.Write);
        _clock.Advance(DiskActivity.BlockedMs + 1);
        Call(DiskCallKind.Write, ms: 0);

        Assert.InRange(_activity.Sample(), DiskActivity.BlockedMs, DiskActivity.BlockedMs + 1);
        Assert.True(_activity.IsSlow);
    }

    [Fact]
    public void A_directory_is_fast_again_some_time_after_its_last_slow_call()
    {
        Call(DiskCallKind.Read, ms: DiskActivity.BlockedMs + 1);

        _clock.Advance(DiskActivity.SlowLingerMs - 1);
        _activity.Sample();
        Assert.True(_activity.IsSlow);

        _clock.Advance(2);
        _activity.Sample();
        Assert.False(_activity.IsSlow);
    }

    [Fact]
    public void Totals_count_each_kind_of_call()
    {
        Call(DiskCallKind.Flush, ms: 250);
        Call(DiskCallKind.Flush, ms: 750);
        Call(DiskCallKind.Read, ms: 1);

        Assert.Equal((2, 1.0), _activity.TotalOf(DiskCallKind.Flush));
    }

    private void Call(DiskCallKind kind, int ms, int bytes = 0)
    {
        using var call = _activity.Begin(kind, bytes);
        _clock.Advance(ms);
    }
}
