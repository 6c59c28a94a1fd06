using Platform.Client.Balancing;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Replication;

/// <summary>Plans that run on real brokers: draining one, and the throttle that moves keep to.</summary>
public sealed class RebalanceTests
{
    private static readonly TopicPartition Orders = new("orders", 0);

    [Fact]
    public async Task A_drained_broker_holds_nothing_takes_nothing_and_gets_its_share_when_it_comes_back()
    {
        await using var cluster = await TestCluster.StartThreeAsync();
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 6, 2)]).ThrowIfAnyFailed();
        var target = new AdminRebalanceCluster(admin, TimeProvider.System);

        await target.CordonAsync(2, isCordoned: true, default);
        await RunAsync(target, new RebalanceSettings { DrainOnly = true }, drained: 2);
        await Eventually.TrueAsync(async () => await TryCreateAsync(admin, 3) == ErrorCode.InvalidReplicationFactor);
        var drained = await target.ReadAsync([], default);

        Assert.True(drained.Brokers.Single(broker => broker.Id == 2).IsDrained);
        Assert.DoesNotContain(drained.Partitions, partition => partition.Replicas.Contains(2));

        await target.CordonAsync(2, isCordoned: false, default);
        var end = await RunAsync(target, new RebalanceSettings());
        var even = RebalancePlanner.Plan(await target.ReadAsync([], default));

        Assert.Empty(end.Failed);
        Assert.All(even.Before, load => Assert.Equal((4, 2), (load.Replicas, load.Leaders)));
        await Eventually.TrueAsync(async () => (await admin.DescribeTopicAsync("orders"))
            .Partitions.All(partition => partition.LeaderId == partition.Replicas[0]));
    }

    [Fact]
    public async Task The_next_topic_after_a_cordon_or_an_uncordon_is_placed_accordingly()
    {
        await using var cluster = await TestCluster.StartThreeAsync();
        await using var admin = cluster.Admin();
        var target = new AdminRebalanceCluster(admin, TimeProvider.System);

        await target.CordonAsync(2, isCordoned: true, default);
        var whileCordoned = await TryCreateAsync(admin, 3);
        await target.CordonAsync(2, isCordoned: false, default);
        var afterwards = await TryCreateAsync(admin, 3);

        Assert.Equal((ErrorCode.InvalidReplicationFactor, ErrorCode.None), (whileCordoned, afterwards));
    }

    [Fact]
    public async Task A_broker_that_is_down_is_emptied_without_being_told()
    {
        await using var cluster = await TestCluster.StartThreeAsync();
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 6, 2)]).ThrowIfAnyFailed();
        var target = new AdminRebalanceCluster(admin, TimeProvider.System);
        await cluster.StopAsync(3);
        await Eventually.TrueAsync(async () => (await admin.DescribeClusterAsync()).Brokers.Count == 2);

        var isTold = await target.CordonAsync(3, isCordoned: true, default);
        await RunAsync(target, new RebalanceSettings { DrainOnly = true }, drained: 3);

        Assert.False(isTold);
        Assert.DoesNotContain((await target.ReadAsync([], default)).Partitions, partition => partition.Replicas.Contains(3));
        // By now nothing tells it from a broker that never was.
        var unknown = await Assert.ThrowsAsync<KafkaException>(() => target.CordonAsync(3, isCordoned: true, default));
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, unknown.Code);
    }

    [Fact]
    public async Task A_move_keeps_to_its_throttle_until_that_is_lifted()
    {
        await using var cluster = await TestCluster.StartThreeAsync(new() { ["replica.fetch.max.bytes"] = "4096" });
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders")
        {
            ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = [1] },
        }]).ThrowIfAnyFailed();
        await using (var producer = cluster.Producer())
        {
            for (var i = 0; i < 20; i++)
                await producer.SendAsync(new ProducerRecord("orders", new byte[4000]));
        }
        var target = new AdminRebalanceCluster(admin, TimeProvider.System);
        var move = new PlannedMove(Orders, [1], [2], 80_000, "test");

        // A byte per second: after the first batch there is debt for an hour.
        await target.ThrottleAsync([move], 1, default);
        await target.BeginAsync([move], default).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => await SizeAsync(admin, 2) > 0);
        var held = await SizeAsync(admin, 2);
        var moving = await target.MovesAsync(default);
        var throttles = await target.ThrottlesAsync(default);
        await target.UnthrottleAsync(default);
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count == 0);

        Assert.InRange(held, 1, 40_000);
        Assert.Equal([new(1, 1), new(2, 1), new(3, 1)], throttles);
        Assert.Empty(await target.ThrottlesAsync(default));
        Assert.Equal([2], moving.Single().Adding);
        Assert.Equal([1], moving.Single().Removing);
        Assert.Equal([2], (await admin.DescribeTopicAsync("orders")).Partitions[0].Replicas);
        Assert.True(await SizeAsync(admin, 2) > 80_000);
    }

    private static async Task<RebalanceProgress> RunAsync(
        AdminRebalanceCluster target, RebalanceSettings settings, params int[] drained)
    {
        var plan = RebalancePlanner.Plan(await target.ReadAsync(drained, default), settings);
        return await new RebalanceRunner(target,
            new RebalanceRunSettings { Interval = TimeSpan.FromMilliseconds(20) }, TimeProvider.System, _ => { })
            .RunAsync(plan);
    }

    private static async Task<ErrorCode> TryCreateAsync(AdminClient admin, short replicas) =>
        (await admin.CreateTopicsAsync([new NewTopic("probe", 1, replicas)], validateOnly: true)).Single().Error;

    private static async Task<long> SizeAsync(AdminClient admin, int broker) =>
        (await admin.DescribeLogDirsAsync(broker)).SelectMany(directory => directory.Replicas)
            .Where(replica => replica.Partition == Orders).Sum(replica => replica.SizeInBytes);
}
