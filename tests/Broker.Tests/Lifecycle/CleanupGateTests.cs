using Platform.Broker.Quorum;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>Retention and compaction while the configs cannot be confirmed.</summary>
public sealed class CleanupGateTests
{
    [Fact]
    public async Task Each_outage_of_the_controller_delays_deletions_for_a_limited_time()
    {
        var time = new FakeClock();
        var isConfirmed = false;
        var gate = new CleanupGate(() => Task.FromResult(isConfirmed), time);

        Assert.False(await gate.MayDeleteAsync());
        time.Advance(TimeSpan.FromMilliseconds(CleanupGate.MaxDelayMs));
        Assert.True(await gate.MayDeleteAsync());
        isConfirmed = true;
        Assert.True(await gate.MayDeleteAsync());
        isConfirmed = false;
        Assert.False(await gate.MayDeleteAsync());
    }
}
