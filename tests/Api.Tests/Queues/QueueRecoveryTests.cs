using Platform.Api.Queues;
using Platform.Api.Tests.EndToEnd;
using Platform.Client.Admin;

namespace Platform.Api.Tests.Queues;

/// <summary>An operator deletes one of the things that a queue consists of.</summary>
public sealed class QueueRecoveryTests : IAsyncLifetime
{
    private readonly TwoProxiesFixture _cluster = new();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_deleted_share_group_stops_the_queue_instead_of_repeating_its_topic()
    {
        var queue = await TestQueue.CreateAsync(_cluster, new("jobs", Offset: "latest"), records: 3);
        await using var admin = _cluster.Nodes.Admin();
        await admin.DeleteGroupsAsync(["jobs"]).ThrowIfAnyFailed();

        Assert.Equal(409, (await queue.CallAsync(HttpMethod.Post, "/messages:receive", "{}")).Status);

        await queue.PutAsync(new("jobs", Offset: "latest"));
        await _cluster.ProduceAsync("jobs", [7]);
        Assert.Equal(7, TestQueue.NumberOf(await queue.ReceiveOneAsync()));
    }

    [Fact]
    public async Task A_message_whose_topic_was_replaced_can_be_redriven_after_the_undelete()
    {
        var queue = await TestQueue.CreateAsync(_cluster, new("jobs"), records: 1);
        var message = await queue.ReceiveOneAsync();
        await _cluster.RecreateTopicAsync("jobs", 1);
        await queue.SettleAllAsync("reject", message);
        Assert.Equal(DeadLetterCauses.RecordDeleted, (await queue.UntilDeadLettersAsync(1))[0].Cause);

        await UndeleteAsync("jobs");
        Assert.Equal(1, (await queue.RedriveAsync(new(All: true))).Count);

        await Eventually.AssertAsync(async () => Assert.Equal(0, TestQueue.NumberOf(await queue.ReceiveOneAsync())));
    }

    [Fact]
    public async Task Lost_leases_are_not_skipped_silently_and_return_with_the_undelete_of_their_topic()
    {
        await TestQueue.CreateAsync(_cluster, new("jobs"), records: 2);
        var queue = new TestQueue("jobs", _cluster.Rest);
        var held = await queue.ReceiveOneAsync();
        await queue.SettleAllAsync("acknowledge", await queue.ReceiveOneAsync());
        await _cluster.Rest.CallAsync(HttpMethod.Delete, $"{_cluster.Cluster}/topics/_rest_queues");
        await Eventually.MatchAsync(() => queue.CallAsync(HttpMethod.Get, ""), one => one.Body.Text().Contains("40420"));

        Assert.Equal(409, (await queue.CallAsync(HttpMethod.Put, "", new PutQueueRequest("jobs"))).Status);
        await Eventually.AssertAsync(() => queue.PutAsync(new("jobs", Offset: "group")));
        await UndeleteAsync("_rest_queues");

        await Eventually.AssertAsync(() => queue.SettleAllAsync("extend", held));
    }

    [Fact]
    public async Task A_running_proxy_restores_the_queues_after_their_topic_was_emptied()
    {
        var held = await (await TestQueue.CreateAsync(_cluster, new("jobs"), records: 1)).ReceiveOneAsync();
        await using var admin = _cluster.Nodes.Admin();
        await admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new("_rest_queues", 0)] = -1 });

        var (proxy, client) = await _cluster.StartProxyAsync(options => options);
        await using var _ = proxy;

        await Eventually.AssertAsync(() => new TestQueue("jobs", client).SettleAllAsync("acknowledge", held));
    }

    private async Task UndeleteAsync(string topic)
    {
        var deleted = $"{_cluster.Cluster}/deleted-topics";
        var id = (await _cluster.GetAsync($"{deleted}?topic_name={topic}")).Body.GetProperty("data")[0].GetProperty("topic_id");
        await Eventually.EqualAsync(200,
            async () => (await _cluster.PostAsync($"{deleted}/{id}:undelete", """{"replace":true}""")).Status);
    }
}
