using Platform.Broker.Replication;

namespace Platform.Broker.Tests.Replication;

/// <summary>Deadlines of requests that wait.</summary>
public sealed class TimingWheelTests : IDisposable
{
    private readonly FakeClock _time = new();
    private readonly TimingWheel _wheel;

    public TimingWheelTests() => _wheel = new TimingWheel(_time, stripes: 3);

    public void Dispose() => _wheel.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(500)]
    [InlineData(30_000)]
    public void A_deadline_ends_on_time_whatever_else_waits(int delayMs)
    {
        Node node = new(), later = new();
        _wheel.Schedule(later, delayMs + 60_000);
        _wheel.Schedule(node, delayMs);

        Pass(delayMs - 1);
        var early = node.IsExpired;
        Pass(2 * TimingWheel.TickMs);

        Assert.Equal((false, true, false), (early, node.IsExpired, later.IsExpired));
        Assert.Equal(1, _wheel.Count);
    }

    [Fact]
    public void What_was_cancelled_does_not_end()
    {
        var node = new Node();
        _wheel.Schedule(node, 100);

        var stripe = node.Stripe!;
        Assert.True(stripe.Cancel(node));
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.False(node.IsExpired);
        Assert.False(stripe.Cancel(node));
    }

    [Fact]
    public void An_earlier_deadline_that_comes_later_is_kept()
    {
        Node late = new(), early = new();
        _wheel.Schedule(late, 5_000);
        _time.Advance(TimeSpan.FromSeconds(2));
        _wheel.Schedule(early, 50);

        _time.Advance(TimeSpan.FromMilliseconds(70));

        Assert.Equal((true, false), (early.IsExpired, late.IsExpired));
    }

    // By single ticks, as a clock does.
    private void Pass(int ms)
    {
        for (var left = ms; left > 0; left -= TimingWheel.TickMs)
            _time.Advance(TimeSpan.FromMilliseconds(Math.Min(left, TimingWheel.TickMs)));
    }

    private sealed class Node : TimerNode
    {
        public bool IsExpired { get; private set; }

        public override void OnExpired() => IsExpired = true;
    }
}
