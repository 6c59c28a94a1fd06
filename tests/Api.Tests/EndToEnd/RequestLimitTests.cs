using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.TopicSchemas;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.RestProxy.V2.Records;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.RestProxy.V3.Transactions;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A request beyond a limit gets a message that names the limit, and the manual lists it.</summary>
public sealed class RequestLimitTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Theory]
    [InlineData("/topics/limited", """{"records":[{"value":DEEP}]}""")]
    [InlineData("{c}/topics/limited/records", """{"value":{"type":"JSON","data":DEEP}}""")]
    [InlineData("{c}/topics/limited/records:batch", """{"entries":[{"id":"1","value":{"type":"JSON","data":DEEP}}]}""")]
    [InlineData("/v3/topics/limited/records", """{"value":{"type":"JSON","data":DEEP}}""")]
    [InlineData("/subjects/limited/versions", """{"schema":"\"int\"","unknown":DEEP}""")]
    public Task Deep_JSON_is_rejected_as_such(string path, string body) => AssertRejectedAsync(
        path, body.Replace("DEEP", new string('[', JsonBody.MaxDepth) + new string(']', JsonBody.MaxDepth), StringComparison.Ordinal),
        JsonBody.MaxDepth, "levels");

    [Theory]
    [InlineData("/topics/limited", "records", "{}", ProduceEndpoints.MaxRecords)]
    [InlineData("/v3/topics/limited/records", "headers", """{"name":"h"}""", ProduceRecordParser.MaxHeaders)]
    [InlineData("{c}/transactions", "records", """{"topic_name":"limited"}""", TransactionEndpoints.MaxItems)]
    public Task A_list_beyond_its_limit_is_rejected(string path, string member, string item, int limit) =>
        AssertRejectedAsync(path, $$"""{"{{member}}":[{{string.Join(',', Enumerable.Repeat(item, limit + 1))}}]}""", limit, member);

    [Fact]
    public Task A_schema_beyond_the_limit_is_rejected() => AssertRejectedAsync(
        "/subjects/limited/versions", $$"""{"schema":"{{new string('x', SchemaLimits.MaxSchemaChars + 1)}}"}""", SchemaLimits.MaxSchemaChars, "characters");

    [Fact]
    public async Task A_schema_below_the_limit_is_registered_although_its_record_exceeds_a_megabyte()
    {
        var fields = Enumerable.Range(0, 15_500).Select(index => $$"""{"name":"f{{index}}","type":["null","string"],"default":null}""");
        var schema = $$"""{"type":"record","name":"R","fields":[{{string.Join(',', fields)}}]}""";

        var registered = await cluster.Registry.CallAsync(HttpMethod.Post, "/subjects/wide/versions", JsonSerializer.Serialize(new { schema }));
        await cluster.RestartApiAsync();

        Assert.True(registered.Status == 200, registered.Body.Text());
        Assert.Equal(schema, (await cluster.Registry.CallAsync(HttpMethod.Get, "/subjects/wide/versions/1")).Body.GetProperty("schema").GetString());
    }

    [Theory]
    [InlineData("consumer instances", ConsumerInstances.MaxInstances)]
    [InlineData("Idempotency-Key", IdempotencyMiddleware.MaxKeyChars)]
    [InlineData("unexpired idempotency keys", KeyQuota.MaxKeys)]
    [InlineData("further keys", KeyQuota.ReservedKeysPerCaller)]
    [InlineData("records in a request with a key", KeyedSender.MaxRecords)]
    [InlineData("stored response", IdempotencyMiddleware.MaxResponseBytes)]
    [InlineData("records in a typed batch", TypedProduce.MaxBatchRecords)]
    [InlineData("headers in a filter", RecordFilter.MaxHeaders)]
    [InlineData("request body", ApiOptions.DefaultMaxBodyBytes)]
    [InlineData("concurrent reads", ReaderSlot.MaxReaders)]
    [InlineData("partitions in a `position`", PositionVector.MaxPartitions)]
    [InlineData("records in a response", RecordReader.MostRecords)]
    [InlineData("`page_size`", ListPage.MaxSize)]
    [InlineData("name of a consumer", ConsumerSettings.MaxNameLength)]
    [InlineData("`fetch.min.bytes`", ConsumerSettings.MaxFetchMinBytes)]
    [InlineData("subscription", InstanceState.MaxBytes)]
    [InlineData("references of a schema", SchemaLimits.MaxReferences)]
    [InlineData("nested references", SchemaLimits.MaxReferenceDepth)]
    public void The_manual_lists_the_limit(string name, int limit) => Assert.Contains(File.ReadLines(Manual.PathOf("http.md")), line =>
        line.Contains(name, StringComparison.OrdinalIgnoreCase) && line.Contains(FormattableString.Invariant($"| {limit:N0} "), StringComparison.Ordinal));

    private async Task AssertRejectedAsync(string path, string body, int limit, string name)
    {
        var client = path.StartsWith("/subjects", StringComparison.Ordinal) ? cluster.Registry : cluster.Rest;

        var (status, error) = await client.CallAsync(HttpMethod.Post, path.Replace("{c}", cluster.Cluster, StringComparison.Ordinal), body);

        Assert.InRange(status, 400, 499);
        Assert.Contains($" {limit} ", error.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Contains(name, error.GetProperty("message").GetString(), StringComparison.Ordinal);
        The_manual_lists_the_limit(name, limit);
    }
}
