using Platform.Cluster.Replication;

namespace Platform.Cluster.Tests.Replication;

public sealed class StallDetectorTests
{
    private const int TimeoutMs = 10_000;
    private const int StepMs = 100;

    private readonly StallDetector _detector = new(TimeoutMs);
    private long _nowMs;

    public StallDetectorTests() => _detector.Update(oldestCallMs: 0, _nowMs);

    [Theory]
    [InlineData(2_400, DiskHealth.Healthy)]
    [InlineData(2_500, DiskHealth.Unresponsive)]
    [InlineData(9_900, DiskHealth.Unresponsive)]
    [InlineData(10_000, DiskHealth.Stalled)]
    public void The_health_follows_the_age_of_the_oldest_call(int callMs, DiskHealth expected) => Assert.Equal(expected, Block(callMs));

    [Fact]
    public void A_call_that_ends_before_the_timeout_needs_no_recovery()
    {
        Block(TimeoutMs - StepMs);

        Assert.Equal(StepMs, TimeToRecover());
    }

    [Fact]
    public void Each_repeated_stall_doubles_the_recovery_time_up_to_a_limit()
    {
        var recoverySeconds = Enumerable.Range(0, 6).Select(_ =>
        {
            Block(TimeoutMs);
            return TimeToRecover() / 1_000;
        });

        Assert.Equal([30, 60, 120, 240, 480, 480], recoverySeconds.ToList());
    }

    [Fact]
    public void A_slow_call_restarts_the_recovery()
    {
        Block(TimeoutMs);
        Block(StepMs);

        Assert.Equal(DiskHealth.Recovering, Block(TimeoutMs / 2));

        Assert.Equal(3 * TimeoutMs, TimeToRecover());
    }

    [Fact]
    public void A_pause_of_the_process_is_not_a_stall() =>
        Assert.Equal(DiskHealth.Healthy, _detector.Update(oldestCallMs: 6 * TimeoutMs, nowMs: 6 * TimeoutMs));

    private DiskHealth Block(int callMs)
    {
        for (var ageMs = StepMs; ageMs <= callMs; ageMs += StepMs)
            _detector.Update(ageMs, _nowMs += StepMs);
        return _detector.Health;
    }

    private long TimeToRecover()
    {
        var startMs = _nowMs;
        while (_detector.Health != DiskHealth.Healthy)
            _detector.Update(oldestCallMs: 0, _nowMs += StepMs);
        return _nowMs - startMs;
    }
}
