namespace Platform.Compatibility;

/// <summary>kafkajs, the most used JavaScript client, and @platformatic/kafka, which uses the newest versions of every API.</summary>
[Requires(Need.Node)]
public sealed class NodeClientTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private const string KafkaJs = "kafkajs.mjs";
    private const string Platformatic = "platformatic.mjs";

    private readonly string _bootstrap = fixture.BootstrapServers;

    [Theory]
    [InlineData(KafkaJs, 9)]
    [InlineData(Platformatic, 12)]
    [Trait("Suite", "Slow")]
    public async Task Every_codec_and_kind_of_acks_comes_back(string client, int topics)
    {
        var result = await ClientScript.NodeAsync(client, "roundtrip", _bootstrap);

        Assert.All(result.EnumerateObject(), topic => Assert.True(topic.Value.GetBoolean(), topic.Name));
        Assert.Equal(topics, result.EnumerateObject().Count());
    }

    [Theory]
    [InlineData(KafkaJs)]
    [InlineData(Platformatic)]
    public Task An_idempotent_producer_keeps_its_order(string client) =>
        AssertAsync(client, "idempotent", """{"in_order":true}""");

    [Fact]
    [Trait("Suite", "Slow")]
    public Task Partitions_move_when_members_come_and_go() =>
        AssertAsync(KafkaJs, "rebalance", """{"shared":[0,1,2,3],"rest":[0,1,2,3]}""");

    [Theory]
    [InlineData(KafkaJs)]
    [InlineData(Platformatic)]
    public Task A_group_resumes_at_its_commit(string client) =>
        AssertAsync(client, "commits", """{"first":["a","b"],"second":["c"]}""");

    [Theory]
    [InlineData(KafkaJs, """{"partitions":3,"retention":"2000000","messages":2,"brokers":1,"deleted":true}""")]
    [InlineData(Platformatic, """{"listed":true,"partitions":2,"groups":true,"deleted":true}""")]
    public Task The_admin_client_creates_changes_and_deletes(string client, string result) => AssertAsync(client, "admin", result);

    private async Task AssertAsync(string client, string scenario, string result) =>
        Assert.Equal(result, (await ClientScript.NodeAsync(client, scenario, _bootstrap)).GetRawText());
}
