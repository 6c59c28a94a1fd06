using Platform.Api.Http;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Resources of v3 that exist only while a consumer or a partition reassignment is running.</summary>
public sealed class V3LiveResourceTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_group_member_is_described_with_its_assignments()
    {
        await cluster.CreateTopicAsync("assigned", 2);
        await cluster.PostAsync("/topics/assigned", """{"records":[{"value":1}]}""");
        await cluster.PostAsync("/consumers/members", """{"name":"i","auto.offset.reset":"earliest"}""", MediaTypes.KafkaV2);
        await cluster.PostAsync("/consumers/members/instances/i/subscription", """{"topics":["assigned"]}""", MediaTypes.KafkaV2);
        Assert.Equal(1, (await cluster.GetAsync("/consumers/members/instances/i/records?timeout=30000")).Body.GetArrayLength());
        var consumers = $"{cluster.Cluster}/consumer-groups/members/consumers";
        var id = Assert.Single((await cluster.GetAsync(consumers)).Body.GetProperty("data").EnumerateArray()).GetProperty("consumer_id").GetString()!;
        var path = $"{consumers}/{Uri.EscapeDataString(id)}";

        var consumer = (await cluster.GetAsync(path)).Body;
        var assignments = (await cluster.GetAsync($"{path}/assignments")).Body.GetProperty("data");
        var assignment = (await cluster.GetAsync($"{path}/assignments/assigned/partitions/1")).Body;

        Assert.Equal(("KafkaConsumer", id), (consumer.GetProperty("kind").GetString(), consumer.GetProperty("consumer_id").GetString()));
        Assert.Equal([0, 1], assignments.EnumerateArray().Select(one => one.GetProperty("partition_id").GetInt32()));
        Assert.Equal(("assigned", 1), (assignment.GetProperty("topic_name").GetString(), assignment.GetProperty("partition_id").GetInt32()));
    }

    [Fact]
    public async Task A_reassignment_is_started_described_and_cancelled()
    {
        await cluster.CreateTopicAsync("moved", 1);
        // A stopped broker never catches up, so the reassignment stays in progress.
        await cluster.Nodes.AddBrokerAsync(2);
        await cluster.Nodes.StopAsync(2);
        var path = $"{cluster.Cluster}/topics/moved/partitions/0/reassignment";

        var started = await cluster.Rest.CallAsync(HttpMethod.Put, path, """{"replicas":[1,2]}""");
        var running = (await cluster.GetAsync(path)).Body;
        var cancelled = await cluster.Rest.CallAsync(HttpMethod.Delete, path);

        Assert.True(started.Status == 204, started.Body.Text());
        Assert.Equal(("[2]", "[]"), (running.GetProperty("adding_replicas").GetRawText(), running.GetProperty("removing_replicas").GetRawText()));
        Assert.Equal((204, 404), (cancelled.Status, (await cluster.GetAsync(path)).Status));
    }
}
