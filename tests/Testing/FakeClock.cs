using Microsoft.Extensions.Time.Testing;

namespace Platform.Testing;

/// <summary>Time passes only in <c>Advance</c>, which runs the due timers on the calling thread.</summary>
public sealed class FakeClock(long startMs = FakeClock.StartMs)
    : FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(startMs))
{
    /// <summary>2025-01-01T00:00:00Z.</summary>
    public const long StartMs = 1_735_689_600_000;

    /// <summary>Shifts the wall clock, as an operator or NTP does. Timers and timestamps are not affected.</summary>
    public TimeSpan Skew { get; set; }

    public long NowMs => GetUtcNow().ToUnixTimeMilliseconds();

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skew;

    public override long GetTimestamp() => base.GetUtcNow().UtcTicks;

    public void Advance(long milliseconds) => Advance(TimeSpan.FromMilliseconds(milliseconds));
}
