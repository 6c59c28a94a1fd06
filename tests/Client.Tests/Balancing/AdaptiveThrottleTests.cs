using Platform.Client.Balancing;

namespace Platform.Client.Tests.Balancing;

/// <summary>The rate at which partitions are copied, from nothing but looks at the cluster.</summary>
public sealed class AdaptiveThrottleTests
{
    private static readonly ClusterHealth Well = new(0, AnswerMs: 5, ProduceMs: 30);
    private readonly AdaptiveThrottle _throttle = new(1000, 100);

    [Theory]
    [InlineData(1, 5, 30, "1 partitions are under-replicated, up from 0")]
    [InlineData(0, 90, 30, "broker response time is 90 ms, up from 5 ms")]
    [InlineData(0, 5, 61, "produce latency is 61 ms, up from 30 ms")]
    public void The_rate_is_halved_when_the_cluster_suffers(int underReplicated, double answerMs, double produceMs, string complaint)
    {
        Observe(Well, times: 3);

        var changed = _throttle.Observe(new ClusterHealth(underReplicated, answerMs, produceMs));

        Assert.True(changed);
        Assert.Equal((500, complaint), (_throttle.BytesPerSecond, _throttle.Complaint));
    }

    [Fact]
    public void The_rate_keeps_a_rest_and_grows_back_step_by_step()
    {
        Observe(Well, times: 3);
        Observe(Well with { ProduceMs = 500 }, times: 10);
        var least = _throttle.BytesPerSecond;

        _throttle.Observe(Well);

        Assert.Equal((100, 200, null), (least, _throttle.BytesPerSecond, _throttle.Complaint));
    }

    [Fact]
    public void Slow_looks_right_after_a_start_do_not_hide_that_producers_wait_later()
    {
        Observe(Well with { ProduceMs = 400 }, times: 3);
        Observe(Well, times: 4);

        _throttle.Observe(Well with { ProduceMs = 200 });

        Assert.Equal("produce latency is 200 ms, up from 30 ms", _throttle.Complaint);
    }

    [Fact]
    public void One_quick_look_does_not_make_the_usual_wait_a_long_one()
    {
        Observe(Well, times: 3);
        _throttle.Observe(Well with { ProduceMs = 1 });

        _throttle.Observe(Well with { ProduceMs = 45 });

        Assert.Null(_throttle.Complaint);
    }

    [Fact]
    public void Waits_that_always_differ_do_not_hold_back_more_and_more()
    {
        double[] waits = [55, 45, 70, 20, 25, 60, 80, 50, 30];

        foreach (var waited in Enumerable.Repeat(waits, 100).SelectMany(each => each))
            _throttle.Observe(Well with { ProduceMs = waited });

        Assert.Equal((1000, null), (_throttle.BytesPerSecond, _throttle.Complaint));
    }

    [Fact]
    public void What_stays_slow_while_next_to_nothing_is_copied_is_taken_as_usual()
    {
        var busierDay = Well with { ProduceMs = 100 };
        Observe(Well, times: 3);
        Observe(busierDay, times: 4 + AdaptiveThrottle.LooksToAccept);
        Assert.Equal("produce latency is 100 ms, up from 30 ms", _throttle.Complaint);

        Observe(busierDay, times: 10);

        Assert.Equal((1000, null), (_throttle.BytesPerSecond, _throttle.Complaint));
    }

    [Fact]
    public void A_cluster_that_nobody_writes_to_is_judged_by_its_answers()
    {
        Observe(Well with { ProduceMs = null }, times: 3);

        _throttle.Observe(new ClusterHealth(0, AnswerMs: 26));

        Assert.Equal("broker response time is 26 ms, up from 5 ms", _throttle.Complaint);
    }

    private void Observe(ClusterHealth health, int times)
    {
        for (var i = 0; i < times; i++)
            _throttle.Observe(health);
    }
}
