using System.Text;
using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Sql.Tests.Server;

[CollectionDefinition(nameof(ClientQueryServer))]
public sealed class ClientQueryServer : ICollectionFixture<DevFixture>;

/// <summary>The items of a response of <c>/query</c>.</summary>
internal sealed record QueryAnswer(JsonArray Items)
{
    public List<JsonArray> Rows => [.. All("row").Select(static row => row["columns"]!.AsArray())];

    /// <summary>The rows in their order with single quotes, followed by the error if there is one.</summary>
    public string Text => string.Concat(Rows.Select(static row => row.ToJsonString())).Replace('"', '\'') + Error;

    public string? Error => (string?)All("errorMessage").SingleOrDefault()?["message"];

    public string Warnings => string.Join(' ', All("warning"));

    public IEnumerable<JsonNode> All(string kind) => Items.Select(item => item![kind]).OfType<JsonNode>();
}

/// <summary>The tests of client queries share one server. Each has its own topics.</summary>
public abstract class ClientQueryTest(DevFixture dev) : IAsyncLifetime
{
    protected DevFixture Dev => dev;

    protected AdminClient Admin { get; } = new(new ClientOptions { BootstrapServers = dev.BootstrapServers });

    private protected SqlApi Api { get; } = new(dev.SqlUrl);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        Api.Dispose();
        await Admin.DisposeAsync();
    }

    /// <summary>A record whose JSON has single quotes.</summary>
    protected static ProducerRecord RecordOf(string topic, string? json, string? key = null) =>
        new(topic, BytesOf(json?.Replace('\'', '"')), BytesOf(key));

    protected async Task CreateTopicAsync(string topic, int partitions, params IEnumerable<string> values)
    {
        var configs = new Dictionary<string, string?> { ["retention.ms"] = "-1" };
        await Admin.CreateTopicsAsync([new NewTopic(topic, partitions) { Configs = configs }]);
        await ProduceAsync(values.Select((json, i) => RecordOf(topic, json) with { Partition = i % partitions }));
    }

    protected Task ProduceAsync(params IEnumerable<ProducerRecord> records) =>
        ProduceAsync(CompressionType.None, records);

    protected async Task ProduceAsync(CompressionType compression, IEnumerable<ProducerRecord> records)
    {
        await using var producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = dev.BootstrapServers,
            CompressionType = compression,
            BatchSize = 900_000,
            LingerMs = 1_000,
        });
        var sends = records.Select(async record => await producer.SendAsync(record)).ToList();
        await producer.FlushAsync();
        await Task.WhenAll(sends);
    }

    private protected async Task<QueryAnswer> AskAsync(string query) =>
        new((await Api.RunAsync(query, "/query?warnings=true&progress=true")).AsArray());

    protected async Task AssertRowsAsync(string expected, string query) =>
        Assert.Equal(expected, (await AskAsync(query)).Text);

    protected async Task AssertFailsWithoutRowsAsync(string reason, string query)
    {
        var answer = await AskAsync(query);
        Assert.Contains(reason, answer.Error);
        Assert.Empty(answer.Rows);
    }

    private static byte[]? BytesOf(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);
}
