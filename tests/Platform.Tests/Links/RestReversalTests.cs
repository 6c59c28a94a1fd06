using System.Text.Json;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Recovery;

namespace Platform.Tests.Links;

/// <summary>Each test follows the error of one of Confluent's actions for bidirectional links.</summary>
[Trait("Suite", "Slow")]
public sealed class RestReversalTests(LinkSites first, RestReversalTests.SecondSite site)
    : IClassFixture<LinkSites>, IClassFixture<RestReversalTests.SecondSite>
{
    private LinkSites Second => site.Sites;

    [Theory]
    [InlineData("reverse-and-start-mirror", "send :promote", "ACTIVE")]
    [InlineData("reverse-and-pause-mirror", "Then send :pause", "PAUSED")]
    public async Task A_promotion_and_a_reversed_link_replace_a_reversal(string name, string advice, string state)
    {
        await MirrorAsync(name);
        var topicId = (await first.Target.DescribeTopicsAsync([name]))[0].Id;

        Assert.Contains(advice, await RejectionAsync(Second, name));
        await Second.SucceedAsync($"POST /{name}/mirrors:promote", NamesOf(name));
        await Second.UntilStateAsync(name, name, "STOPPED");
        await ProduceAsync(Second, name, "moved");
        await LinkBackAsync(name);
        await UntilFirstHasAsync(name, "copied", "moved");
        if (state == "PAUSED")
            await first.SucceedAsync($"POST /{name}/mirrors:pause", NamesOf(name));

        await first.UntilStateAsync(name, name, state);
        Assert.Equal(topicId, (await first.Target.DescribeTopicsAsync([name]))[0].Id);
    }

    [Fact]
    public async Task A_reversed_link_and_a_deletion_replace_a_truncation()
    {
        const string Name = "truncate-and-restore";
        await MirrorAsync(Name);
        await Second.SucceedAsync($"POST /{Name}/mirrors:failover", NamesOf(Name));
        await Second.UntilStateAsync(Name, Name, "STOPPED");
        await ProduceAsync(Second, Name, "moved");
        await ProduceAsync(first, Name, "stray");

        Assert.Contains("Save those records and delete that topic", await RejectionAsync(first, Name));
        await LinkBackAsync(Name);
        await Eventually.AssertAsync(async () =>
            Assert.Contains($"{Name} is not reversed", (await first.SendAsync($"GET /{Name}")).Body));
        await UntilFirstHasAsync(Name, "copied", "stray");
        await first.Target.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();

        await Eventually.EqualAsync(200, async () => (await first.SendAsync($"GET /{Name}/mirrors/{Name}")).Status);
        await UntilFirstHasAsync(Name, "copied", "moved");
    }

    private static string NamesOf(string topic) => $$"""{"mirror_topic_names":["{{topic}}"]}""";

    /// <summary>The link and its topic are named after the action.</summary>
    private static async Task<string?> RejectionAsync(LinkSites sites, string action)
    {
        var (status, body) = await sites.SendAsync($"POST /{action}/mirrors:{action}", NamesOf(action));
        Assert.Equal(422, status);
        return JsonElement.Parse(body).GetProperty("message").GetString();
    }

    private static async Task ProduceAsync(LinkSites sites, string topic, string value)
    {
        await using var producer = new KafkaProducer(new() { BootstrapServers = sites.TargetServers });
        await producer.SendAsync(BackupCluster.Record(topic, 0, value));
    }

    private async Task MirrorAsync(string name)
    {
        await first.Target.CreateTopicsAsync([new NewTopic(name, 1)]).ThrowIfAnyFailed();
        await ProduceAsync(first, name, "copied");
        await Second.SucceedAsync(
            $"POST ?link_name={name}", Second.LinkWith($"bootstrap.servers={first.TargetServers}", $"topics={name}"));
        await Eventually.AssertAsync(async () => Assert.Contains(
            "\"lag\":0,\"last_source_fetch_offset\":1", (await Second.SendAsync($"GET /{name}/mirrors/{name}")).Body));
    }

    private Task<JsonElement> LinkBackAsync(string name) => first.SucceedAsync($"POST ?link_name={name}",
        first.LinkWith($"bootstrap.servers={Second.TargetServers}", $"topics={name}", "reverse=true"));

    private async Task UntilFirstHasAsync(string topic, params string[] values)
    {
        var partition = new TopicPartition(topic, 0);
        await Eventually.EqualAsync<long>(values.Length, async () =>
            (await first.Target.ListOffsetsAsync([partition], OffsetSpec.Latest))[partition].Offset);
        Assert.Equal(values, await TestNodes.ReadAsync(first.TargetServers, topic, values.Length));
    }

    /// <summary>A class can have only one fixture of each type.</summary>
    public sealed class SecondSite : IAsyncLifetime
    {
        public LinkSites Sites { get; } = new();

        public Task InitializeAsync() => Sites.InitializeAsync();

        public Task DisposeAsync() => Sites.DisposeAsync();
    }
}
