using System.Text.Json.Nodes;

namespace Platform.Api.Tests.EndToEnd;

/// <summary><c>/openapi/topics.json</c> and the routes that it describes.</summary>
public sealed class TypedRecordTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Theory]
    [InlineData("\"long\"", "9007199254740993", "integer", "int64")]
    [InlineData("""{"type":"bytes","logicalType":"decimal","precision":38,"scale":2}""", "\"123456789012345678901234567890123456.70\"", "string", "decimal")]
    [InlineData("""{"type":"long","logicalType":"timestamp-micros"}""", "\"2026-02-01T10:00:00.123456Z\"", "string", "date-time")]
    [InlineData("""{"type":"int","logicalType":"date"}""", "\"2026-02-01\"", "string", "date")]
    [InlineData("\"bytes\"", "\"AP8=\"", "string", "byte")]
    [InlineData("""["null","long"]""", "7", """["null","integer"]""", "int64")]
    [InlineData("""["int","string"]""", "\"a\"", null, null)]
    [InlineData("""{"type":"map","values":{"type":"array","items":["null","boolean"]}}""", """{"a":[true,null]}""", "object", null)]
    public async Task An_Avro_value_is_described_and_read_back_unchanged(string avroType, string data, string? type, string? format)
    {
        var topic = await TopicAsync("AVRO", $$"""{"type":"record","name":"R","fields":[{"name":"a","type":{{avroType}}}]}""");

        await ProduceAsync(topic, $$"""{"value":{"data":{"a":{{data}} } } }""");

        var described = (await DocumentAsync(topic))["components"]!["schemas"]!.AsObject().Single(one => one.Key.EndsWith("ValueR", StringComparison.Ordinal));
        var property = described.Value!["properties"]!["a"]!;
        Assert.Equal((type, format), (property["type"]?.ToJsonString().Trim('"'), (string?)property["format"]));
        Assert.Equal(data, (await ConsumeAsync(topic))[0].GetProperty("value").GetProperty("data").GetProperty("a").GetRawText());
    }

    [Theory]
    [InlineData("PROTOBUF", """
        syntax = "proto3"; import "google/protobuf/timestamp.proto";
        message M { int64 user_id = 1; uint64 big = 2; google.protobuf.Timestamp at = 3; oneof o { int32 x = 4; M next = 5; } }
        """, """{"userId":9007199254740993,"big":18446744073709551615,"at":"2026-02-01T10:00:00.123456789Z","next":{"x":1}}""")]
    [InlineData("JSON", """{"type":"object","properties":{"id":{"type":"integer"},"price":{"type":"number"}}}""", """{"id":9007199254740993,"price":1.50}""")]
    public async Task Other_schema_formats_are_read_back_unchanged(string schemaType, string schema, string data)
    {
        var topic = await TopicAsync(schemaType, schema);

        await ProduceAsync(topic, $$"""{"key":{"type":"STRING","data":"7"},"value":{"data":{{data}} } }""");

        var record = (await ConsumeAsync(topic))[0];
        Assert.Equal("""{"type":"STRING","data":"7"}""", record.GetProperty("key").GetRawText());
        Assert.Equal(data, record.GetProperty("value").GetProperty("data").GetRawText());
        Assert.Contains("int64", (await DocumentAsync(topic))["components"]!["schemas"]!.AsObject()
            .Single(one => one.Key.EndsWith("ValueM", StringComparison.Ordinal) || one.Key.EndsWith("ValueJson", StringComparison.Ordinal))
            .Value!.ToJsonString());
    }

    [Fact]
    public async Task The_format_keyword_of_a_JSON_schema_is_not_checked()
    {
        var topic = await TopicAsync("JSON", """{"type":"string","format":"email"}""");

        await ProduceAsync(topic, """{"value":{"data":"not an address"}}""");

        Assert.Contains("`format` is not checked", Manual.Read("http.md"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_with_a_schema_is_typed_and_a_long_may_be_quoted()
    {
        var topic = await TopicAsync("AVRO", "\"int\"");
        await cluster.Registry.CallAsync(HttpMethod.Post, $"/subjects/{topic}-key/versions", """{"schema":"\"long\""}""");

        await ProduceAsync(topic, """{"key":{"data":"9007199254740993"},"value":{"data":1}}""");

        Assert.Equal(9_007_199_254_740_993, (await ConsumeAsync(topic))[0].GetProperty("key").GetProperty("data").GetInt64());
    }

    [Fact]
    public async Task A_rejected_record_is_an_HTTP_error()
    {
        var topic = await TopicAsync("AVRO", "\"int\"");

        var mismatch = await ProduceAsync(topic, """{"value":{"data":"x"}}""", expected: 422);
        var noPartition = await ProduceAsync(topic, """{"partition_id":9,"value":{"data":1}}""", expected: 404);
        await ProduceAsync(topic, """{"value":{"data":1}}{"value":{"data":2}}""", expected: 400);

        Assert.Equal((42203, 40402), (mismatch.GetProperty("error_code").GetInt32(), noPartition.GetProperty("error_code").GetInt32()));
        Assert.Empty(await ConsumeAsync(topic));
    }

    [Fact]
    public async Task Undecodable_records_tombstones_and_older_versions_keep_the_page_typed()
    {
        var topic = await TopicAsync("AVRO", """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}""");
        await ProduceAsync(topic, """{"value":{"type":"STRING","data":"text"}}""");
        await ProduceAsync(topic, """{"value":null}""");
        await ProduceAsync(topic, """{"value":{"data":{"a":1}}}""");
        await RegisterAsync(topic, "AVRO", """{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"b","type":"int","default":5}]}""");
        await ProduceAsync(topic, """{"value":{"data":{"a":2}}}""");

        var values = (await ConsumeAsync(topic)).Select(record => record.GetProperty("value")).ToList();

        Assert.Equal("text"u8.ToArray(), values[0].GetProperty("raw").GetBytesFromBase64());
        Assert.Equal(JsonValueKind.Null, values[1].ValueKind);
        Assert.Equal(["""{"a":1}""", """{"a":2,"b":5}"""], values[2..].Select(value => value.GetProperty("data").GetRawText()));
    }

    [Fact]
    public async Task The_document_has_no_cluster_id_and_rejects_an_unknown_topic()
    {
        var document = await DocumentAsync(await TopicAsync("AVRO", "\"int\""));

        Assert.DoesNotContain(cluster.ClusterId, document.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(["basic", "bearer"], document["components"]!["securitySchemes"]!.AsObject().Select(scheme => scheme.Key));
        Assert.Equal(404, (await cluster.GetAsync("/openapi/topics.json?topic=nowhere")).Status);
    }

    [Fact]
    public async Task A_consumed_record_can_be_produced_again_unchanged()
    {
        var topic = await TopicAsync("AVRO", """{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}""");
        await ProduceAsync(topic, """{"key":{"type":"BINARY","data":"/w=="},"headers":[{"name":"h"}],"value":{"data":"0.53"}}""");
        var records = $"{cluster.Cluster}/topics/{topic}/records";

        await ProduceAsync(topic, (await ConsumeAsync(topic))[0].GetRawText());
        var v3 = await cluster.PostAsync(records, (await cluster.GetAsync(records)).Body.GetProperty("data")[0].GetRawText());
        var read = await cluster.GetAsync($"/topics/{topic}/partitions/0/records?offset=0&format=binary&fields=headers,timestamp");
        var v2 = await cluster.PostAsync($"/topics/{topic}?format=binary", $$"""{"records":[{{read.Body[0].GetRawText()}}]}""");
        var otherType = await cluster.PostAsync(records, """{"value":{"type":"PROTOBUF","schema_version":1,"data":1}}""");

        Assert.Equal((200, 200, 422), (v3.ErrorCode(), v2.Status, otherType.ErrorCode()));
        var copies = (await ConsumeAsync(topic)).Select(record => JsonObject.Create(record)!).ToList();
        copies.ForEach(copy => copy.Remove("offset"));
        Assert.Equal(Enumerable.Repeat(copies[0].ToJsonString(), 4), copies.Select(copy => copy.ToJsonString()));
    }

    [Theory]
    [InlineData("PROTOBUF", """syntax = "proto3"; package p; message Created { int64 id = 1; } message Deleted { int64 id = 1; }""", "02020807")]
    [InlineData("AVRO", """["null","string"]""", "00")]
    [InlineData("JSON", """{"type":["null","string"]}""", "6E756C6C")]
    [InlineData("AVRO", "\"string\"", "7F")]
    public async Task Another_message_an_encoded_null_and_undecodable_data_keep_their_bytes(string schemaType, string schema, string payload)
    {
        var topic = await TopicAsync(schemaType, schema);
        var (_, version) = await cluster.Registry.CallAsync(HttpMethod.Get, $"/subjects/{topic}-value/versions/1");
        var bytes = Convert.ToBase64String(Convert.FromHexString($"00{version.GetProperty("id").GetInt32():X8}{payload}"));
        var records = $"{cluster.Cluster}/topics/{topic}/records";
        await ProduceAsync(topic, $$"""{"value":{"type":"BINARY","data":"{{bytes}}"} }""");

        await ProduceAsync(topic, (await ConsumeAsync(topic))[0].GetRawText());
        await cluster.PostAsync(records, (await cluster.GetAsync(records)).Body.GetProperty("data")[0].GetRawText());

        var stored = await cluster.GetAsync($"/topics/{topic}/partitions/0/records?offset=0&format=binary");
        Assert.Equal([bytes, bytes, bytes], stored.Body.EnumerateArray().Select(record => record.GetProperty("value").GetString()));
    }

    [Theory]
    [InlineData("""{"value":{}}""", "To write a tombstone")]
    [InlineData("""{"value":{"data":1,"raw":"AA=="}}""", "data and raw are mutually exclusive")]
    [InlineData("""{"value":{"data":1,"message":"p.Other"}}""", "no Protobuf message 'p.Other'")]
    public async Task An_unclear_value_is_rejected(string record, string message)
    {
        var topic = await TopicAsync("AVRO", "\"int\"");

        var error = await ProduceAsync(topic, record, expected: 422);

        Assert.Contains(message, error.GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_is_text_if_the_topic_has_no_key_schema()
    {
        var topic = await TopicAsync("AVRO", "\"int\"");

        await ProduceAsync(topic, """{"key":{"data":"k"},"value":{"data":1}}""");

        Assert.Equal("""{"type":"STRING","data":"k"}""", (await ConsumeAsync(topic))[0].GetProperty("key").GetRawText());
    }

    private async Task<string> TopicAsync(string schemaType, string schema)
    {
        var topic = $"t{Guid.NewGuid():N}";
        await cluster.CreateTopicAsync(topic, 1);
        await RegisterAsync(topic, schemaType, schema);
        return topic;
    }

    private async Task RegisterAsync(string topic, string schemaType, string schema)
    {
        var (status, body) = await cluster.Registry.CallAsync(
            HttpMethod.Post, $"/subjects/{topic}-value/versions", JsonSerializer.Serialize(new { schemaType, schema }));
        Assert.True(status == 200, body.Text());
    }

    private async Task<JsonNode> DocumentAsync(string topic) => JsonNode.Parse((await cluster.GetAsync($"/openapi/topics.json?topic={topic}")).Body.Text())!;

    private Task<JsonElement> ProduceAsync(string topic, string record, int expected = 200) => CallAsync(HttpMethod.Post, topic, record, expected);

    private async Task<List<JsonElement>> ConsumeAsync(string topic) =>
        [.. (await CallAsync(HttpMethod.Get, topic, body: null, expected: 200)).GetProperty("data").EnumerateArray()];

    private async Task<JsonElement> CallAsync(HttpMethod method, string topic, string? body, int expected)
    {
        var (path, _) = Assert.Single((await DocumentAsync(topic))["paths"]!.AsObject(), item => item.Value!["get"] is not null);
        var (status, response) = await cluster.Rest.CallAsync(method, path + (body is null ? "?wait_ms=0" : ""), body);
        Assert.True(status == expected, response.Text());
        return response;
    }
}
