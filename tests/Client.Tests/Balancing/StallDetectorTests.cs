using Platform.Operations.Balancing;

namespace Platform.Client.Tests.Balancing;

public sealed class StallDetectorTests
{
    private const long WindowMs = 100;
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly StallDetector _detector = new();

    [Fact]
    public void A_lag_that_does_not_shrink_for_a_whole_window_is_reported_once()
    {
        Assert.Empty(Observe(nowMs: 0, lagBytes: 50));
        Assert.Empty(Observe(nowMs: 99, lagBytes: 60));
        Assert.Single(Observe(nowMs: 100, lagBytes: 50));
        Assert.Empty(Observe(nowMs: 200, lagBytes: 90));
        Assert.True(_detector.IsStalled(Partition));
    }

    [Fact]
    public void A_stall_ends_when_the_lag_shrinks_even_if_it_is_above_its_first_value()
    {
        Observe(nowMs: 0, lagBytes: 50);
        Observe(nowMs: 100, lagBytes: 90);

        Assert.Empty(Observe(nowMs: 200, lagBytes: 80));
        Assert.False(_detector.IsStalled(Partition));
    }

    [Fact]
    public void A_reassignment_that_has_ended_is_forgotten()
    {
        Observe(nowMs: 0, lagBytes: 50);
        Observe(nowMs: 100, lagBytes: 90);

        _detector.Observe([], nowMs: 101, WindowMs);

        Assert.False(_detector.IsStalled(Partition));
    }

    private List<PartitionFacts> Observe(long nowMs, long lagBytes) =>
        _detector.Observe([new PartitionFacts(Partition, [1, 2], [1], 100) { LagBytes = lagBytes }], nowMs, WindowMs);
}
