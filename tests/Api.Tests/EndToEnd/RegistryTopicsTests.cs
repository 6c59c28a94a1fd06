using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Operations.Services;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>What others may do to the topics of a running registry.</summary>
public sealed class RegistryTopicsTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_record_without_a_name_does_not_end_the_reading_of_exporters()
    {
        await cluster.Registry.CallAsync(HttpMethod.Get, "/exporters");
        var foreign = await cluster.PostAsync($"{cluster.Cluster}/topics/_schema_exporters/records",
            """{"key":{"type":"JSON","data":{}},"value":{"type":"JSON","data":{}}}""");

        var created = await cluster.Registry.CallAsync(HttpMethod.Post, "/exporters",
            """{"name":"after","subjects":["none"],"config":{"schema.registry.url":"http://localhost:1"}}""");

        Assert.Equal(200, foreign.Status);
        Assert.True(created.Status == 200, created.Body.Text());
    }

    [Theory]
    [InlineData("kept-for-a-week", 1, "delete", "cleanup.policy=delete")]
    [InlineData("kept-in-part", 1, "compact,delete", "cleanup.policy=compact,delete")]
    [InlineData("without-order", 2, "compact", "2 partitions")]
    public async Task A_topic_that_would_lose_the_schemas_is_not_used(string topic, int partitions, string policy, string reason)
    {
        await cluster.PostAsync(cluster.Cluster + "/topics", $$"""
            {"topic_name":"{{topic}}","partitions_count":{{partitions}},"configs":[{"name":"cleanup.policy","value":"{{policy}}"}]}
            """);

        var admin = cluster.Services.GetRequiredService<ClusterGateway>().Admin;
        var refused = await Assert.ThrowsAsync<KafkaException>(
            () => new StateTopic(TopicKinds.Schemas, admin, topic).OpenAsync(default));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task When_the_schemas_topic_is_deleted_it_is_made_again_and_no_id_is_given_twice()
    {
        Assert.Equal(1, await RegisterAsync("lost", "string"));
        Assert.Equal(2, await RegisterAsync("lost-too", "long"));

        var deleted = await cluster.Rest.CallAsync(HttpMethod.Delete, cluster.Cluster + "/topics/_schemas");
        await WhenForgottenAsync("lost");

        Assert.Equal(204, deleted.Status);
        Assert.Equal(3, await RegisterAsync("after", "double"));
        Assert.Equal("[\"after\"]", (await cluster.Registry.CallAsync(HttpMethod.Get, "/subjects")).Body.GetRawText());
    }

    private async Task<int> RegisterAsync(string subject, string type)
    {
        var answer = await cluster.Registry.CallAsync(
            HttpMethod.Post, $"/subjects/{subject}/versions", $$"""{"schema":"\"{{type}}\""}""");
        Assert.True(answer.Status == 200, answer.Body.Text());
        return answer.Body.GetProperty("id").GetInt32();
    }

    private Task WhenForgottenAsync(string subject) =>
        Eventually.TrueAsync(async () =>
            (await cluster.Registry.CallAsync(HttpMethod.Get, $"/subjects/{subject}/versions")).Status == 404);
}
