using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class MovePageTests(Chromium chromium) : PlatformPage(chromium)
{
    protected override int Brokers => 2;

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task Partitions_are_spread_as_the_plan_says()
    {
        await WithTopicAsync("orders", messages: 8, partitions: 4);
        await Admin.AlterPartitionReassignmentsAsync(
            Enumerable.Range(0, 4).ToDictionary(index => new TopicPartition("orders", index), IReadOnlyList<int>? (_) => [1])).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => (await Admin.ListPartitionReassignmentsAsync()).Count == 0);

        await Page.OpenAsync("/c/local/moves?why=balance");
        await Expect(Page.Locator("[data-why=holds-most]")).ToContainTextAsync("Broker 1 hosts 4 of 4 replicas, and broker 2 hosts none", Patient);
        await Page.Keyboard.PressAsync("Escape");
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("2 partitions to move", Patient);
        await Button("Start").ClickAsync();

        await Expect(Page.Locator("[data-run]")).ToContainTextAsync("2 of 2 partitions reassigned. Done.", Patient);
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("The cluster is balanced", Patient);
        var leaders = (await Admin.DescribeTopicAsync("orders")).Partitions.Select(partition => partition.Replicas.Single());
        Assert.Equal(2, leaders.Count(broker => broker == 2));
    }

    [Fact]
    public async Task Moves_of_others_are_cancelled_one_by_one_or_all()
    {
        await WithTopicAsync("orders", messages: 3, partitions: 3);
        var moves = Enumerable.Range(0, 3).ToDictionary(index => new TopicPartition("orders", index), IReadOnlyList<int>? (_) => [1]);
        await Admin.AlterPartitionReassignmentsAsync(moves).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => (await Admin.ListPartitionReassignmentsAsync()).Count == 0);
        // To a broker that is away they take for ever.
        await Nodes.StopAsync(2);
        await Admin.AlterPartitionReassignmentsAsync(moves.Keys.ToDictionary(partition => partition, IReadOnlyList<int>? (_) => [1, 2])).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/moves");
        await Expect(Page.Locator("[data-moves]")).ToContainTextAsync("Reassigning 3 partitions", Patient);

        await Button("Cancel the reassignment of orders-1").ClickAsync();
        await Expect(Page.Locator("[data-moves]")).ToContainTextAsync("Reassigning 2 partitions", Patient);
        await Button("Cancel all").ClickAsync();

        await Expect(Page.Locator("[data-moves]")).ToContainTextAsync("No active reassignments", Patient);
        Assert.Empty(await Admin.ListPartitionReassignmentsAsync());
    }

    [Fact]
    public async Task A_topic_gets_more_copies()
    {
        await Admin.CreateTopicsAsync([new NewTopic("orders", 2, 1)]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Change replication factor");
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("Reassigns 2 partitions", Patient);
        await InDialog("Start reassignment").ClickAsync();

        await Expect(Page.Locator(".facts")).ToContainTextAsync("Replication factor 2", Patient);
        Assert.All((await Admin.DescribeTopicAsync("orders")).Partitions, partition => Assert.Equal([1, 2], partition.Replicas.Order()));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_partition_goes_to_the_brokers_that_a_person_chooses()
    {
        await WithTopicAsync("orders", messages: 5);
        var from = (await Admin.DescribeTopicAsync("orders")).Partitions[0].LeaderId;
        var to = 3 - from;
        await Page.OpenAsync("/c/local/topics/orders");

        await Button("Reassign partition 0").ClickAsync();
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("No changes", Patient);
        await Page.GetByLabel($"Broker {to}").CheckAsync();
        await Page.GetByLabel($"Broker {from}").UncheckAsync();
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync($"Broker {from} will delete its replica. Broker {to} will become the leader.", Patient);
        await Page.AssertUsableAsync();
        await InDialog("Start reassignment").ClickAsync();

        await Expect(Page.Locator("main")).ToContainTextAsync($"Broker {to}", Patient);
        Assert.Equal([to], (await Admin.DescribeTopicAsync("orders")).Partitions[0].Replicas);
    }

    [Fact]
    public async Task One_partition_that_keeps_its_broker_busy_is_named()
    {
        await using var traffic = await Traffic.StartAsync(Admin, BootstrapServers, "orders", new([5], [5]));
        await Page.OpenAsync("/c/local/brokers");

        await Button("Why? Leaders").ClickAsync();

        await Expect(Page.Locator("[data-why=hot-partition]")).ToContainTextAsync("its topic has no other partition", Patient);
    }

    [Fact]
    public async Task After_a_restart_leaders_go_back_to_where_they_should_be()
    {
        await Admin.CreateTopicsAsync([new NewTopic("orders", 4, 2)]).ThrowIfAnyFailed();
        await Nodes.StopAsync(2);
        await Nodes.StartAsync(2);
        await Page.OpenAsync("/c/local/moves");
        await Expect(Page.Locator("[data-leaders]")).ToContainTextAsync("2 partitions are not led by the preferred leader", Patient);
        await Expect(Page.Locator("[data-leaders]")).ToContainTextAsync("broker 1 leads 4, broker 2 leads 0");

        await Button("Why? Leaders").ClickAsync();
        await Expect(Page.Locator("[data-why=led-elsewhere]"))
            .ToContainTextAsync("Broker 2 leads 0 of the 2 partitions for which it is the preferred leader", Patient);
        await Page.Keyboard.PressAsync("Escape");
        await Button("Elect preferred leaders").ClickAsync();

        await Expect(Page.Locator("[data-leaders]")).ToHaveCountAsync(0, new() { Timeout = 30_000 });
        Assert.Equal(2, (await Admin.DescribeTopicAsync("orders")).Partitions.Count(partition => partition.LeaderId == 2));
    }
}
