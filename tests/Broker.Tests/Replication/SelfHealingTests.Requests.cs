using Platform.Operations.Admin;
using Platform.Operations.Balancing;

namespace Platform.Broker.Tests.Replication;

/// <content>The work that operators request.</content>
public sealed partial class SelfHealingTests
{
    [Fact]
    public async Task A_requested_drain_runs_with_the_mode_off_and_survives_a_controller_change()
    {
        await using var cluster = await StartAsync([Combined, Combined, Combined, "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1, 4], [4, 2]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 2);
        await SetAsync(admin, (Mode, "off"), (Throttle, "1"));

        await new Rebalancing(admin).RequestAsync(BalancerRequests.DrainOf(4), isDryRun: false, default);
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count > 0);
        var controller = cluster.Running.Single(node => node.Value.IsActiveController).Key;
        await cluster.StopAsync(controller);
        await cluster.StartAsync(controller);
        await using var after = cluster.Admin();
        await SetAsync(after, (Throttle, "50000000"));

        await Eventually.EqualAsync(0, () => ReplicasOnAsync(after, 4));
        await WhenCleanedUpAsync(after);
    }

    [Fact]
    public async Task A_canceled_reassignment_does_not_start_again_while_another_requested_one_continues()
    {
        await using var cluster = await StartAsync([Combined, "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1], [1]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 2);
        await SetAsync(admin, (Throttle, "1"), ("platform.balancer.current.requests", "reassign:orders:0:2,reassign:orders:1:2"));
        await Eventually.EqualAsync(2, async () => (await admin.ListPartitionReassignmentsAsync()).Count);

        await admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new("orders", 0)] = null });
        await SetAsync(admin, (Throttle, "50000000"));

        await WhenCleanedUpAsync(admin);
        Assert.Equal([1, 2], (await admin.DescribeTopicAsync("orders")).Partitions.SelectMany(one => one.Replicas));
    }

    [Fact]
    public async Task Two_requests_for_one_partition_run_one_after_the_other()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1]);

        await SetAsync(admin, ("platform.balancer.current.requests", "reassign:orders:0:2,reassign:orders:0:3"));

        await topic.WhenAsync(now => now.Replicas is [3]);
        await WhenCleanedUpAsync(admin);
    }

    [Fact]
    public async Task Switching_off_cancels_a_heal_although_a_blocked_drain_is_pending()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1, 4]);
        await admin.CreateTopicsAsync([new NewTopic("everywhere", 1, 4)]).ThrowIfAnyFailed();
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 1);
        await SetAsync(admin, (Mode, "heal"), (Throttle, "1"), ("platform.balancer.current.requests", "drain:2"));
        await cluster.KillAsync(4);
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count > 0);

        await SetAsync(admin, (Mode, "off"));

        await WhenReportedAsync(cluster, "canceled 1 reassignment, because platform.balancer.mode is off");
    }
}
