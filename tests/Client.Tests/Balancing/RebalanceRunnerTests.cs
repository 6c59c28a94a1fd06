using Platform.Client.Admin;
using Platform.Client.Balancing;

namespace Platform.Client.Tests.Balancing;

/// <summary>How a plan is run: gently, resumably, to its end.</summary>
public sealed class RebalanceRunnerTests
{
    private static readonly RebalanceRunSettings Settings = new()
    {
        BytesPerSecond = 1000,
        LeastBytesPerSecond = 100,
        MaxConcurrentMoves = 2,
        Interval = TimeSpan.FromMilliseconds(1),
    };

    private static PlannedMove Move(int partition, bool leaderOnly = false) => new(
        new TopicPartition("t", partition), [1, 2], leaderOnly ? [2, 1] : [1, 3], 10, "because");

    private static RebalancePlan Plan(params PlannedMove[] moves) => new(moves, [], [], [], false);

    [Fact]
    public async Task Few_partitions_are_copied_at_a_time_and_all_in_the_end()
    {
        var cluster = new FakeRebalanceCluster();

        var end = await new RebalanceRunner(cluster, Settings, TimeProvider.System, _ => { })
            .RunAsync(Plan([.. Enumerable.Range(0, 7).Select(number => Move(number))]));

        Assert.Equal((7, 0), (end.Done, end.Waiting));
        Assert.Equal(2, cluster.MostUnderWay);
        Assert.Equal(7, cluster.Elected.Count);
        Assert.False(cluster.IsThrottled);
    }

    [Fact]
    public async Task Moves_that_only_change_the_leader_do_not_wait_for_copies()
    {
        var cluster = new FakeRebalanceCluster { NeverCompletes = true };
        using var stop = new CancellationTokenSource();
        RebalanceProgress? last = null;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new RebalanceRunner(cluster, Settings, TimeProvider.System, progress =>
            {
                last = progress;
                if (progress.Done == 2)
                    stop.Cancel();
            }).RunAsync(Plan(Move(0, leaderOnly: true), Move(1, leaderOnly: true), Move(2)), stop.Token));

        Assert.Equal([new TopicPartition("t", 0), new TopicPartition("t", 1)], cluster.Elected);
        Assert.True(cluster.IsThrottled);
    }

    [Fact]
    public async Task A_run_that_is_broken_off_knows_that_its_throttle_stays()
    {
        using var stop = new CancellationTokenSource();
        var runner = new RebalanceRunner(new FakeRebalanceCluster { NeverCompletes = true }, Settings, TimeProvider.System, _ => stop.Cancel());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runner.RunAsync(Plan(Move(0)), stop.Token));

        Assert.True(runner.IsThrottling);
    }

    [Fact]
    public async Task A_run_that_was_stopped_is_resumed_by_waiting_for_what_moves_already()
    {
        var cluster = new FakeRebalanceCluster();
        cluster.Moving.Add(new TopicPartition("other", 0));

        var runner = new RebalanceRunner(cluster, Settings, TimeProvider.System, _ => { });
        var end = await runner.RunAsync(Plan());

        Assert.Empty(end.UnderWay);
        Assert.Equal((false, false), (cluster.IsThrottled, runner.IsThrottling));
    }

    [Fact]
    public async Task A_move_that_is_refused_is_told_and_the_others_go_on()
    {
        var cluster = new FakeRebalanceCluster { Refuse = new TopicPartition("t", 1) };

        var end = await new RebalanceRunner(cluster, Settings, TimeProvider.System, _ => { })
            .RunAsync(Plan(Move(0), Move(1), Move(2)));

        Assert.Equal(2, end.Done);
        Assert.Equal("t-1: no such broker", end.Failed.Single());
    }

    [Fact]
    public void No_copy_begins_while_the_cluster_suffers()
    {
        var throttle = new AdaptiveThrottle(1000, 100);
        var run = new RebalanceRun(Plan(Move(0), Move(1)), Settings, throttle);
        throttle.Observe(new ClusterHealth(0, 5));
        throttle.Observe(new ClusterHealth(3, 5));

        var held = run.Next([]);
        throttle.Observe(new ClusterHealth(0, 5));
        var begun = run.Next([]);

        Assert.Empty(held.Begin);
        Assert.False(held.IsDone);
        Assert.Equal(2, begun.Begin.Count);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Earlier_reassignments_leave_room_for_a_supervised_plan(bool areStalled, int started)
    {
        var run = new RebalanceRun(
            Plan(Move(0), Move(1), Move(2)), Settings, new AdaptiveThrottle(1000, 100), new Supervisor(areStalled));
        TopicPartition[] earlier = [new("earlier", 0), new("earlier", 1)];

        var first = run.Next(earlier);
        var second = run.Next([.. earlier, .. first.Begin.Select(move => move.Partition)]);

        Assert.Equal(started, first.Begin.Count);
        Assert.Empty(second.Begin);
    }

    [Fact]
    public async Task Before_the_first_copy_the_cluster_is_watched_and_not_again_for_the_next_plan()
    {
        var cluster = new FakeRebalanceCluster();
        var runner = new RebalanceRunner(cluster, Settings, TimeProvider.System, _ => { });

        await runner.RunAsync(Plan(Move(0)));
        var first = cluster.LooksAtRest;
        await runner.RunAsync(Plan(Move(1)));

        Assert.Equal(AdaptiveThrottle.LooksToLearn, first);
        Assert.Equal(first, cluster.LooksAtRest);
    }

    private sealed class Supervisor(bool areEarlierStalled) : IRunSupervisor
    {
        public bool IsStalled(TopicPartition partition) => areEarlierStalled && partition.Topic == "earlier";

        public Task<bool> ShouldEndAsync(RebalanceProgress progress, CancellationToken cancellation) =>
            Task.FromResult(false);
    }
}
