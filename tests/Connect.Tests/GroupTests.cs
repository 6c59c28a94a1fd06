using System.Text.Json;
using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>Several workers in one Connect cluster.</summary>
public sealed class GroupTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private static readonly string[] SixRunning = [.. Enumerable.Repeat("RUNNING", 6)];

    private readonly string _name = kafka.NewName("orders");

    [Fact]
    public async Task New_workers_get_their_share_and_a_worker_that_leaves_moves_only_its_own_tasks()
    {
        var cluster = kafka.NewCluster();
        await using var first = await TestWorker.StartAsync(cluster);
        await first.PutAsync(_name, Counter(_name, ("tasks.max", "6")));
        await first.TasksAsync(_name, SixRunning);
        await using var second = await TestWorker.StartAsync(cluster);
        await using var third = await TestWorker.StartAsync(cluster);
        await SharesAsync(first, 2, 2, 2);
        var staying = first.Server.Worker.Runners.Values.Concat(second.Server.Worker.Runners.Values).ToHashSet();

        await third.DisposeAsync();

        await SharesAsync(second, 3, 3);
        Assert.Subset(first.Server.Worker.Runners.Values.Concat(second.Server.Worker.Runners.Values).ToHashSet(), staying);
        await Eventually.EqualAsync(60, async () => (await kafka.ReadAllAsync(_name)).Count);
    }

    [Fact]
    public async Task Every_worker_shows_a_change_as_soon_as_another_has_acknowledged_it()
    {
        var cluster = kafka.NewCluster();
        await using var first = await TestWorker.StartAsync(cluster);
        await using var second = await TestWorker.StartAsync(cluster);

        for (var count = 0; count < 10; count++)
        {
            await first.PutAsync(_name, Counter(_name, ("count", $"{count}")));
            Assert.Equal($"{count}", (string?)(await second.GetAsync($"/connectors/{_name}/config"))["count"]);
        }
    }

    [Theory]
    [InlineData("config")]
    [InlineData("offset")]
    public async Task A_worker_stops_if_a_longer_topic_replaces_one_of_its_own(string kind)
    {
        var cluster = kafka.NewCluster(("offset.storage.partitions", "1"));
        var topic = cluster.Values[$"{kind}.storage.topic"]!;
        await using var worker = await TestWorker.StartAsync(cluster);
        await kafka.ProduceAsync(topic + "-longer", [.. Enumerable.Repeat("{}", 100)]);
        await worker.PutAsync(_name, Counter(_name));
        await Eventually.TrueAsync(
            async () => (await worker.Server.Worker.Offsets.ReadAsync(_name, default)).Count > 0);

        await kafka.Admin.DeleteTopicsAsync([topic + "-longer"]).ThrowIfAnyFailed();
        var longer = Assert.Single((await kafka.Admin.ListDeletedTopicsAsync(topic + "-longer")).Topics);
        await kafka.Admin.UndeleteTopicAsync(longer.Id, topic, new() { Replace = true });

        var failure = await Assert.ThrowsAsync<ConnectException>(
            () => worker.Server.Worker.Failed.WaitAsync(Eventually.Timeout));
        Assert.StartsWith($"The {kind} topic was deleted", failure.Message);
    }

    [Fact]
    public async Task Of_two_workers_that_create_one_connector_at_once_exactly_one_succeeds()
    {
        var cluster = kafka.NewCluster();
        await using var first = await TestWorker.StartAsync(cluster);
        await using var second = await TestWorker.StartAsync(cluster);

        for (var round = 0; round < 10; round++)
        {
            var name = $"{_name}-{round}";
            var responses = await Task.WhenAll(((TestWorker[])[first, second]).Select(worker => worker.SendAsync("POST", "/connectors",
                JsonSerializer.Serialize(new { name, config = Counter(_name, ("password", worker.Id)).Values, initial_state = "STOPPED" }))));

            Assert.Equal([201, 409], responses.Select(response => response.Status).Order());
            var winner = responses[0].Status == 201 ? first : second;
            Assert.Equal(winner.Id, (string?)(await second.GetAsync($"/connectors/{name}/config"))["password"]);
        }
    }

    [Fact]
    public async Task A_log_level_with_cluster_scope_reaches_all_workers()
    {
        var cluster = kafka.NewCluster();
        await using var first = await TestWorker.StartAsync(cluster);
        await using var second = await TestWorker.StartAsync(cluster);

        Assert.Equal(204, (await first.SendAsync("PUT", "/admin/loggers/io.debezium?scope=cluster", """{"level":"debug"}""")).Status);

        await Eventually.EqualAsync("DEBUG", async () => (string?)(await second.GetAsync("/admin/loggers/"))["io.debezium"]?["level"]);
    }

    [Fact]
    public async Task A_config_topic_that_would_lose_records_stops_the_worker_from_starting()
    {
        var cluster = kafka.NewCluster();
        await kafka.Admin.CreateTopicsAsync([new NewTopic(cluster.Values["config.storage.topic"], 1, 1)]).ThrowIfAnyFailed();

        var error = await Assert.ThrowsAsync<ConnectException>(() => TestWorker.StartAsync(cluster));

        Assert.Contains("Change it to cleanup.policy=compact", error.Message, StringComparison.Ordinal);
    }

    private Task SharesAsync(TestWorker worker, params int[] shares) => Eventually.EqualAsync(shares, async () =>
        (await worker.TasksAsync(_name, SixRunning)).CountBy(task => (string)task!["worker_id"]!).Select(share => share.Value).ToArray());
}
