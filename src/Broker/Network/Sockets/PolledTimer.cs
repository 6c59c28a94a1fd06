using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Platform.Broker.Network.Sockets;

/// <summary>A timer for one waiter, which continues on a thread of a poller. .NET's timers are too coarse for a
/// millisecond, and wake two threads.</summary>
[SupportedOSPlatform("linux")]
internal sealed class PolledTimer : IDisposable
{
    private const int MonotonicClock = 1;

    private readonly SafeFileHandle _handle;
    private readonly SocketWatch _watch;

    public PolledTimer(SocketPoller poller)
    {
        var descriptor = Linux.TimerCreate(MonotonicClock, Linux.CloseOnExec);
        _handle = descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Linux.LastError();
        _watch = new SocketWatch(poller, _handle);
    }

    /// <exception cref="ObjectDisposedException">The timer is disposed, now or during the delay.</exception>
    public ValueTask DelayAsync(TimeSpan delay)
    {
        // Zero would disarm the timer.
        var (seconds, ticks) = Math.DivRem(Math.Max(1, delay.Ticks), TimeSpan.TicksPerSecond);
        // Setting a timer also clears its last expiration, so the descriptor is never read.
        ReadOnlySpan<long> intervalAndDelay = [0, 0, seconds, ticks * TimeSpan.NanosecondsPerTick];
        if (Linux.TimerSet(_handle, flags: 0, intervalAndDelay, previous: 0) != 0)
            throw Linux.LastError();
        return _watch.WaitAsync(Readiness.Readable);
    }

    public void Dispose()
    {
        _watch.Dispose();
        _handle.Dispose();
    }
}
