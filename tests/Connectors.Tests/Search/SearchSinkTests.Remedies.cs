using Platform.Connectors.Converters;
using Platform.Connectors.Search;
using Platform.Connectors.Tests.Converters;
using Platform.Connectors.Transforms;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Search;

// Each test fails a sink, follows the advice in its error, and compares the documents.
public sealed partial class SearchSinkTests
{
    private const string Document = """{"id":7}""";

    [Fact, Requires(Need.OpenSearch)]
    public async Task Both_remedies_for_a_null_key_index_the_record()
    {
        var record = At("keyless", 0, null, Document);
        await AssertAdviceAsync(record, "Set key.ignore=true, or set the key with ValueToKey");

        await PutAsync(record, ("key.ignore", "true"));
        var keyed = Transform(new ValueToKey(), record, "fields=id");
        await AssertAdviceAsync(keyed, "Select a field with ExtractField$Key");
        await PutAsync(Transform(new ExtractFieldKey(), keyed, "field=id"));

        Assert.Equal([$"7 {Document}", $"keyless+0+0 {Document}"], await search.DocumentsAsync("keyless"));
    }

    [Theory, Requires(Need.OpenSearch)]
    [InlineData("delete", 0)]
    [InlineData("ignore", 1)]
    public async Task The_advised_behavior_for_a_tombstone_applies(string behavior, int documents)
    {
        await PutAsync(At(behavior, 0, "a", Document));
        var tombstone = At(behavior, 1, "a", null);
        await AssertAdviceAsync(tombstone, "Set behavior.on.null.values to delete or ignore");

        await PutAsync(tombstone, ("behavior.on.null.values", behavior));

        Assert.Equal(documents, (await search.DocumentsAsync(behavior)).Length);
    }

    [Fact, Requires(Need.OpenSearch)]
    public async Task The_advised_field_gives_a_data_stream_its_timestamp()
    {
        await search.SendAsync("PUT", "_index_template/metrics", """{"index_patterns":["metrics-*"],"data_stream":{}}""");
        (string, string)[] stream = [("data.stream.type", "METRICS"), ("data.stream.dataset", "shop")];
        var record = At("untimed", 0, "a", Document);
        await AssertAdviceAsync(record, "Set data.stream.timestamp.field", stream);

        await PutAsync(record, [.. stream, ("data.stream.timestamp.field", "id")]);

        Assert.Equal(["""a {"id":7,"@timestamp":7}"""], await search.DocumentsAsync("metrics-shop-untimed"));
    }

    [Fact, Requires(Need.OpenSearch)]
    public async Task A_server_with_the_advised_limit_indexes_a_large_document()
    {
        var large = $$"""{"text":"{{new string('x', OpenSearchServer.MaxRequestBytes)}}"}""";
        var record = At("large", 0, "a", large);
        await AssertAdviceAsync(record, "Raise its http.max_content_length");

        var raised = new OpenSearchFixture { Server = new() { RequestLimit = 2 * OpenSearchServer.MaxRequestBytes } };
        try
        {
            await raised.InitializeAsync();
            await using var sink = new SinkTaskDriver(
                new ElasticsearchSinkConnector(), new Config(("connection.url", $"{raised.Address}")));
            await sink.StartAsync();
            await sink.PutAsync(record);

            Assert.Equal([$"a {large}"], await raised.DocumentsAsync("large"));
        }
        finally
        {
            await raised.DisposeAsync();
        }
    }

    private static SinkRecord Transform(Transformation transformation, SinkRecord record, string config)
    {
        transformation.Configure(new PluginContext(Samples.Config(config)));
        return (SinkRecord)transformation.Apply(record)!;
    }

    private async Task AssertAdviceAsync(SinkRecord record, string advice, params (string, string)[] configs) =>
        Assert.Contains(advice, (await Assert.ThrowsAnyAsync<ConnectException>(() => PutAsync(record, configs))).Message);

    private async Task PutAsync(SinkRecord record, params (string, string)[] configs)
    {
        await using var sink = await StartAsync(configs);
        await sink.PutAsync(record);
    }
}
