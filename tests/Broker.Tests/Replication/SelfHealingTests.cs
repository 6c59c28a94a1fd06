using Platform.Client.Balancing;
using Platform.Client.Producing;
using Platform.Cluster.Diagnosis;
using Platform.Operations.Balancing;

namespace Platform.Broker.Tests.Replication;

/// <summary>The balancer on real brokers, whose disks are in memory and have a known size.</summary>
[Trait("Suite", "Slow")]
public sealed partial class SelfHealingTests
{
    private const long DiskBytes = 1 << 30;
    private const string Combined = "broker,controller";
    private const string Mode = "platform.balancer.mode";
    private const string Throttle = "platform.balancer.throttle.bytes.per.second";

    private readonly Dictionary<int, MemoryFileSystem> _disks =
        Enumerable.Range(1, 5).ToDictionary(id => id, _ => new MemoryFileSystem { Capacity = DiskBytes });

    [Fact]
    public async Task A_broker_that_dies_under_load_is_healed_across_a_controller_change_without_a_lost_record()
    {
        await using var cluster = await StartAsync([Combined, Combined, Combined, "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1, 2, 4], [2, 3, 4], [4, 3, 1]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 3);
        using var stop = new CancellationTokenSource();
        var producing = ProduceUntilAsync(topic, producer, stop.Token);
        await SetAsync(admin, (Mode, "heal"), (Throttle, "1"));

        await cluster.KillAsync(4);
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count > 0);
        // The restart must not count as a second failure.
        await SetAsync(admin, ("platform.balancer.heal.after.ms", "10000"));
        var controller = cluster.Running.Single(node => node.Value.IsActiveController).Key;
        await cluster.StopAsync(controller);
        await cluster.StartAsync(controller);
        await using var after = cluster.Admin();
        await SetAsync(after, (Throttle, "50000000"));

        for (var partition = 0; partition < 3; partition++)
            await topic.WhenAsync(now => !now.Replicas.Contains(4) && now.InSyncReplicas.Count == 3, partition);
        await stop.CancelAsync();
        var sent = await producing;
        Assert.Equal(Enumerable.Range(0, sent), (await topic.ReadAsync(sent)).Select(record => record.Value));
        await WhenCleanedUpAsync(after);
        await WhenReportedAsync(cluster, "to re-create lost replicas: broker 4 is down.");
    }

    [Fact]
    public async Task Advise_only_shows_the_plan_and_balance_fills_a_new_broker_under_a_dedicated_controller()
    {
        await using var cluster = await StartAsync(["controller", "broker", "broker"]);
        await using var admin = cluster.Admin();
        await CreateAsync(cluster, [2, 3], [3, 2], [2, 3], [3, 2], [2, 3], [3, 2]);

        await cluster.AddBrokerAsync(4);
        await WhenReportedAsync(cluster, "but platform.balancer.mode is advise");
        await Eventually.EqualAsync(
            4, async () => (await AdviceAsync(admin)).Plan.Moves.Count(move => move.Adding.Contains(4)));
        Assert.Equal(0, await ReplicasOnAsync(admin, 4));

        await SetAsync(admin, (Mode, "balance"));
        await Eventually.EqualAsync(4, () => ReplicasOnAsync(admin, 4));
        await WhenCleanedUpAsync(admin);
        Assert.Equal(BalancerGoal.None, (await AdviceAsync(admin)).Goal);
    }

    [Fact]
    public async Task Switching_off_cancels_the_reassignments_of_the_balancer_and_keeps_those_of_an_operator()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1, 4], [1, 3]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 2);
        var operators = new AdminRebalanceCluster(admin, TimeProvider.System);
        var own = new PlannedMove(new TopicPartition("orders", 1), [1, 3], [1, 2], 0, "test");
        await operators.ThrottleAsync([own], 1, default);
        await operators.BeginAsync([own], default).ThrowIfAnyFailed();
        await SetAsync(admin, (Mode, "heal"));
        await cluster.StopAsync(4);
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count == 2);

        await SetAsync(admin, (Mode, "off"));

        await WhenReportedAsync(cluster, "canceled 1 reassignment, because platform.balancer.mode is off");
        await Eventually.EqualAsync(
            "follower.replication.throttled.replicas=1:2 leader.replication.throttled.replicas=1:1,1:3",
            () => ThrottleConfigsAsync(admin));
        Assert.Equal(own.Partition, Assert.Single(await admin.ListPartitionReassignmentsAsync()).Partition);
        Assert.Equal([new(1, 1), new(2, 1), new(3, 1)], await operators.ThrottlesAsync([1, 2, 3], default));
    }

    [Fact]
    public async Task A_target_that_dies_during_the_copy_is_replaced()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [1, 4]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 1);
        await SetAsync(admin, (Mode, "heal"), (Throttle, "1"));
        await cluster.StopAsync(4);
        await topic.WhenAsync(now => now.Replicas.Contains(2));

        await cluster.StopAsync(2);
        await WhenReportedAsync(cluster, "canceled 1 reassignment, because a new replica is offline");
        await SetAsync(admin, (Throttle, "50000000"));

        await topic.WhenAsync(now => now.Replicas.SequenceEqual([1, 3]) && now.InSyncReplicas.Count == 2);
    }

    [Fact]
    public async Task Reassignments_that_cannot_catch_up_are_reported_and_do_not_block_other_healing()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker", "broker", "broker"]);
        await using var admin = cluster.Admin();
        // Six partitions are more than the balancer reassigns at once. The last two are empty and need no bandwidth.
        var topic = await CreateAsync(cluster, [1, 4], [1, 4], [1, 4], [1, 4], [1, 4], [1, 4], [1, 5], [1, 5]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 6);
        await SetAsync(admin, ("platform.balancer.maintenance.brokers", "5"), (Mode, "heal"), (Throttle, "1"));
        await cluster.StopAsync(4);
        await WhenReportedAsync(cluster, "is not shrinking");
        await Eventually.EqualAsync(6, async () => (await admin.ListPartitionReassignmentsAsync()).Count);

        await cluster.StopAsync(5);
        await SetAsync(admin, ("platform.balancer.maintenance.brokers", ""));

        await topic.WhenAsync(now => now.Replicas.Any(broker => broker is 2 or 3), partition: 6);
        await topic.WhenAsync(now => now.Replicas.Any(broker => broker is 2 or 3), partition: 7);
        await WhenReportedAsync(cluster, "to re-create lost replicas: broker 5 is down.");
        // The balancer still owns the reassignments of the first plan.
        await SetAsync(admin, (Mode, "off"));
        await Eventually.TrueAsync(async () => (await admin.ListPartitionReassignmentsAsync()).Count == 0);
        await WhenCleanedUpAsync(admin);
    }

    [Fact]
    public async Task A_reassignment_keeps_its_throttle_and_its_owner_while_its_source_restarts()
    {
        await using var cluster = await StartAsync([Combined, "broker", "broker", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [3, 4], [1, 2]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 1);
        await SetAsync(admin, (Mode, "heal"), (Throttle, "1"));
        await cluster.StopAsync(4);
        await topic.WhenAsync(now => now.Replicas.Count == 3);
        var throttled = await Eventually.MatchAsync(
            () => ThrottleConfigsAsync(admin), configs => configs.Contains("leader.replication"));
        var throttles = await new AdminRebalanceCluster(admin, TimeProvider.System).ThrottlesAsync([1], default);
        Assert.Equal(1, Assert.Single(throttles).BytesPerSecond);

        await cluster.StopAsync(3);
        await WhenReportedAsync(cluster, "the partition has no leader");
        Assert.Equal(throttled, await ThrottleConfigsAsync(admin));
        await SetAsync(admin, (Mode, "off"));
        await cluster.StartAsync(3);

        await WhenReportedAsync(cluster, "canceled 1 reassignment, because platform.balancer.mode is off");
        await topic.WhenAsync(now => now.Replicas.Order().SequenceEqual([3, 4]));
        await WhenCleanedUpAsync(admin);
    }

    [Fact]
    public async Task A_default_throttle_rate_is_reported_for_each_broker()
    {
        await using var cluster = await StartAsync([Combined]);
        await using var admin = cluster.Admin();

        await SetAsync(admin, (AdminRebalanceCluster.FollowerRate, "1000"));

        var operators = new AdminRebalanceCluster(admin, TimeProvider.System);
        var throttles = await Eventually.MatchAsync(() => operators.ThrottlesAsync(default), all => all.Count > 0);
        Assert.Equal([new BrokerThrottle(1, 1000) { IsInherited = true }], throttles);
    }

    [Fact]
    public async Task A_disk_that_fills_up_is_freed()
    {
        await using var cluster = await StartAsync(["controller", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateAsync(cluster, [2], [2]);
        await using var producer = cluster.Producer();
        await FillAsync(topic, producer, partitions: 2);

        // The disk is 90 % full.
        _disks[2].Capacity = (DiskBytes - _disks[2].AvailableBytes("/")) * 10 / 9 + 1;
        await SetAsync(admin, (Mode, "heal"));

        await WhenReportedAsync(cluster, "to free a disk that is filling up");
        await Eventually.TrueAsync(
            async () => await ReplicasOnAsync(admin, 3) > 0 && await ReplicasOnAsync(admin, 2) < 2);
    }

    private Task<TestCluster> StartAsync(string[] nodes) => TestCluster.StartAsync(nodes, new()
    {
        ["platform.balancer.heal.after.ms"] = "1000",
        // With small fetches, a throttle of one byte per second keeps a reassignment in progress.
        ["replica.fetch.max.bytes"] = "4096",
        ["log.segment.delete.delay.ms"] = "0",
        ["platform.log.dir.reserve.bytes"] = "0",
    }, files: id => _disks[id]);

    private static async Task<ReplicatedTopic> CreateAsync(TestCluster cluster, params int[][] replicas)
    {
        await using var admin = cluster.Admin();
        var assignments = replicas.Index().ToDictionary(one => one.Index, IReadOnlyList<int> (one) => one.Item);
        await admin.CreateTopicsAsync([new NewTopic("orders") { ReplicaAssignments = assignments }]).ThrowIfAnyFailed();
        var topic = new ReplicatedTopic(cluster, "orders");
        await topic.WhenAllInSyncAsync();
        return topic;
    }

    // Each partition gets the numbers 0 to 19, in batches of 4 KB.
    private static async Task FillAsync(ReplicatedTopic topic, KafkaProducer producer, int partitions)
    {
        for (var number = 0; number < 20; number++)
        {
            var records = Enumerable.Range(0, partitions).Select(partition => topic.Record(number, partition));
            await Task.WhenAll(
                records.Select(record => producer.SendAsync(record with { Key = new byte[4_000] }).AsTask()));
        }
    }

    private static async Task<int> ProduceUntilAsync(
        ReplicatedTopic topic, KafkaProducer producer, CancellationToken stop)
    {
        var next = 20;
        while (!stop.IsCancellationRequested)
            await topic.SendAsync(producer, next++, count: 1);
        return next;
    }

    private static Task SetAsync(AdminClient admin, params (string Name, string Value)[] configs) =>
        admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.BrokerDefaults] = [.. configs.Select(config => AlterConfig.Set(config.Name, config.Value))],
        }).ThrowIfAnyFailed();

    private static async Task<BalancerAdvice> AdviceAsync(AdminClient admin) =>
        (await admin.DescribeBalancerAsync(default))!.ToAdvice();

    private static async Task<int> ReplicasOnAsync(AdminClient admin, int broker) =>
        (await admin.DescribeTopicAsync("orders")).Partitions.Count(partition => partition.Replicas.Contains(broker));

    private static Task WhenCleanedUpAsync(AdminClient admin) =>
        Eventually.EqualAsync("", () => ThrottleConfigsAsync(admin));

    private static async Task<string> ThrottleConfigsAsync(AdminClient admin)
    {
        var described = await admin.DescribeConfigsAsync(
            [ConfigResource.BrokerDefaults, ConfigResource.Topic("orders")]);
        var entries = described.SelectMany(resource => resource.Entries).Where(entry => !entry.IsDefault)
            .Where(entry => entry.Name.Contains(".throttled.") || entry.Name.Contains(".current."));
        return string.Join(' ', entries.Select(entry => $"{entry.Name}={entry.Value}").Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Events(TestCluster cluster) => cluster.Events.After(-1)
        .Where(one => one.Event.Kind == ClusterEventKind.Balancer).Select(one => one.Event.Text);

    private static Task WhenReportedAsync(TestCluster cluster, string text) => Eventually.AssertAsync(() =>
    {
        Assert.Contains(Events(cluster), reported => reported.Contains(text, StringComparison.Ordinal));
        return Task.CompletedTask;
    });
}
