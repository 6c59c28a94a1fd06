using System.Diagnostics;
using System.Runtime.Versioning;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Tests.Network.Sockets;

[Requires(Need.Linux), SupportedOSPlatform("linux")]
public sealed class PolledTimerTests
{
    [Fact]
    public async Task Each_delay_lasts_at_least_its_time()
    {
        using var timer = new PolledTimer(SocketPoller.Shared);

        foreach (var delay in (TimeSpan[])[TimeSpan.Zero, TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(1.5)])
        {
            var clock = Stopwatch.StartNew();
            await timer.DelayAsync(delay).AsTask().WaitAsync(Eventually.Timeout);
            Assert.True(clock.Elapsed >= delay);
        }
    }

    [Fact]
    public async Task Disposal_ends_a_delay()
    {
        var timer = new PolledTimer(SocketPoller.Shared);
        var delay = timer.DelayAsync(TimeSpan.FromHours(1)).AsTask();

        timer.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => delay);
    }
}
