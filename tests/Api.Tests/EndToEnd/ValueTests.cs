using System.IO.Compression;
using System.Net.Http.Json;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>The routes below /v3/topics, as a new user meets them.</summary>
public sealed class ValueTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private const string Json = "application/json";
    private const string NdJson = "application/x-ndjson";

    private readonly string _name = $"values-{Guid.NewGuid():N}";

    private string Topic => $"/v3/topics/{_name}";

    [Theory]
    [InlineData(Json, """{"price":4.50,"id":12345678901234567890}""", """{"type":"JSON","data":{"price":4.50,"id":12345678901234567890}}""")]
    [InlineData("application/cloudevents+json", "\ufeff[1,\r\n2]", """{"type":"JSON","data":[1,2]}""")]
    [InlineData("application/x-www-form-urlencoded", """{"a":"b=c&d"}""", """{"type":"JSON","data":{"a":"b=c&d"}}""")]
    [InlineData(null, "7", """{"type":"JSON","data":7}""")]
    [InlineData("text/plain", "Grüße", """{"type":"STRING","data":"Grüße"}""")]
    public async Task A_value_is_read_as_it_was_posted(string? contentType, string body, string expected)
    {
        Assert.Equal(200, (await PostAsync("/values?key=k%201", contentType, body)).Status);

        var record = Assert.Single(await ReadAsync());
        Assert.Equal(expected, record.GetProperty("value").GetRawText());
        Assert.Equal("k 1", record.GetProperty("key").GetProperty("data").GetString());
    }

    [Fact]
    public async Task Bytes_are_unchanged_and_stored_once_for_an_Idempotency_Key()
    {
        byte[] bytes = [0xFF, 0xFE, 0x00, 0xD8];

        await PostAsync("/values", "image/png; charset=binary", bytes, ("Idempotency-Key", "first"));
        await PostAsync("/values", "image/png", bytes, ("Idempotency-Key", "\"first\""));

        Assert.Equal(bytes, Assert.Single(await ReadAsync()).GetProperty("value").GetProperty("data").GetBytesFromBase64());
    }

    [Theory]
    [InlineData("""{"item":"tea"}""")]
    [InlineData("\"123\"")]
    public async Task A_record_needs_no_type_and_no_schema(string data)
    {
        await PostAsync("/records", Json, $$$"""{"value":{"data":{{{data}}}}}""");

        Assert.Equal([data], await ValuesAsync());
    }

    [Theory]
    [InlineData("/records", Json, """{"item":"tea"}""", 422, """Send a body such as {"key":{"data":"a"},"value":{"data":""")]
    [InlineData("/records", Json, """{"value":{"item":"tea"}}""", 422, "post the value alone to /values")]
    [InlineData("/records:batch", Json, """{"records":[{"value":{"data":1}},{"x":1}]}""", 422, "records[1]")]
    [InlineData("/records", "application/x-www-form-urlencoded", "{}", 415, "-H 'Content-Type: application/json'")]
    [InlineData("/values", "application/x-www-form-urlencoded", "hello", 415, "Add the header Content-Type: text/plain")]
    [InlineData("/values", "multipart/form-data", "--", 415, "--data-binary")]
    [InlineData("/values", Json, "{}\n{}", 400, "line 2")]
    [InlineData("/values", Json, "", 400, "The request body is empty")]
    [InlineData("/values", NdJson, "{}{}", 400, "--data-binary")]
    [InlineData("/values", NdJson, "\nnot JSON", 400, "Line 2")]
    [InlineData("/values?partition=1", Json, "1", 422, "'partition' is unknown")]
    [InlineData("/records", Json, """{"partition_id":7,"value":{"data":1}}""", 404, "a larger partitions_count")]
    [InlineData("/values", "text/plain", "LARGE", 413, "a larger max.message.bytes")]
    [InlineData("/values", NdJson, "\"LARGE\"", 413, "Line 1: The topic")]
    public async Task A_rejected_body_says_what_to_send_and_creates_no_topic(
        string path, string contentType, string body, int status, string advice)
    {
        var response = await PostAsync(path, contentType, body.Replace("LARGE", new string('x', 2 << 20)));

        Assert.Equal(status, response.Status);
        Assert.Contains(advice, response.Body.GetProperty("message").GetString());
        Assert.Equal(404, (await cluster.GetAsync(Topic)).Status);
    }

    [Theory]
    [InlineData("utf-8", "{\"n\":1}\n\"ü\"\n")]
    [InlineData("utf-8", "\ufeff{\"n\":1}\r\n\r\n  \r\n\ufeff\"ü\"")]
    [InlineData("utf-16", "\ufeff{\"n\":1}\r\n\"ü\"\r\n")]
    public async Task Each_line_is_a_record_however_the_file_was_saved(string encoding, string text)
    {
        var response = await PostAsync("/values", NdJson, Encoding.GetEncoding(encoding).GetBytes(text));

        Assert.Equal(2, response.Body.GetProperty("count").GetInt32());
        Assert.Equal(["""{"n":1}""", "\"ü\""], await ValuesAsync());
    }

    [Fact]
    public async Task An_invalid_line_is_reported_with_what_was_stored_before_it()
    {
        var lines = Enumerable.Range(0, 5_000).Select(number => $"[{number},\"{new string('x', 100)}\"]").ToList();

        var response = await PostAsync("/values", NdJson, string.Join('\n', [.. lines, "", "{", "1"]));

        Assert.Matches("^Line 5002: .* The 5000 records before this line were stored, and none after it", response.Body.GetProperty("message").GetString());
        Assert.Equal(lines, await ValuesAsync());
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("deflate")]
    [InlineData("br")]
    public async Task A_truncated_compressed_body_is_not_stored(string coding)
    {
        var compressed = new MemoryStream();
        using (Stream compressor = coding switch
        {
            "gzip" => new GZipStream(compressed, CompressionLevel.Fastest),
            "deflate" => new ZLibStream(compressed, CompressionLevel.Fastest),
            _ => new BrotliStream(compressed, CompressionLevel.Fastest),
        })
        {
            compressor.Write(Encoding.ASCII.GetBytes(string.Join('\n', Enumerable.Range(0, 5_000))));
        }

        var response = await PostAsync("/values", "application/octet-stream", compressed.ToArray()[..3_000], ("Content-Encoding", coding));

        Assert.Equal(400, response.Status);
    }

    [Fact]
    public async Task Lines_with_an_Idempotency_Key_are_stored_once_or_not_at_all()
    {
        var invalid = await PostAsync("/values", NdJson, "0\n{", ("Idempotency-Key", "invalid"));
        await PostAsync("/values", NdJson, "1\n2", ("Idempotency-Key", "valid"));
        await PostAsync("/values", NdJson, "1\n2", ("Idempotency-Key", "valid"));

        Assert.Contains("No record was stored", invalid.Body.Text());
        Assert.Equal(["1", "2"], await ValuesAsync());
    }

    [Fact]
    public async Task A_retry_with_a_renewed_token_of_a_gateway_is_stored_once()
    {
        foreach (var expiry in (int[])[1, 2])
        {
            var claims = System.Buffers.Text.Base64Url.EncodeToString(Encoding.UTF8.GetBytes($$"""{"sub":"shop","exp":{{expiry}}}"""));
            await PostAsync("/values", Json, "1", ("Idempotency-Key", "order"), ("Authorization", $"Bearer e30.{claims}.c2ln"));
        }

        Assert.Equal(["1"], await ValuesAsync());
    }

    [Theory]
    [InlineData("text/plain")]
    [InlineData("application/x-www-form-urlencoded")]
    [InlineData(null)]
    public async Task A_page_of_another_origin_cannot_post(string? contentType)
    {
        Assert.Equal(403, (await PostAsync("/values", contentType, "1", ("Origin", "https://other.example"))).Status);
        Assert.Equal(200, (await PostAsync("/values", contentType, "2", ("Origin", cluster.Rest.BaseAddress!.ToString()))).Status);

        Assert.Equal(["2"], await ValuesAsync());
    }

    [Fact]
    public async Task A_schema_validates_and_encodes_values_and_keys()
    {
        await RegisterAsync($"{_name}-key", "\"long\"");
        await RegisterAsync($"{_name}-value", Order("""{"name":"city","type":"string"}"""));

        Assert.Equal(200, (await PostAsync("/values?key=7", Json, """{"city":"Oslo"}""")).Status);
        Assert.Contains("Line 1", (await PostAsync("/values", NdJson, """{"town":"Oslo"}""")).Body.Text());
        Assert.Equal(415, (await PostAsync("/values", "text/plain", "Oslo")).Status);

        var record = Assert.Single(await ReadAsync());
        Assert.Equal("AVRO", record.GetProperty("value").GetProperty("type").GetString());
        Assert.Equal(7, record.GetProperty("key").GetProperty("data").GetInt32());
    }

    [Fact]
    public async Task Data_of_another_subject_is_decoded_only_where_it_fits_the_topic()
    {
        var id = await RegisterAsync($"{_name}-other", Order("""{"name":"count","type":"int"}"""));
        var record = $$"""{"value":{"schema_id":{{id}},"data":{"count":1} } }""";
        await PostAsync("/records", Json, record);
        Assert.Equal(["""{"count":1}"""], await ValuesAsync());

        await RegisterAsync($"{_name}-value", Order("""{"name":"city","type":"string"}"""));

        Assert.Equal(422, (await PostAsync("/records", Json, record)).Status);
        Assert.Contains("another subject", Assert.Single(await ReadAsync()).GetProperty("value").GetProperty("error").GetString());
    }

    [Fact]
    public async Task The_type_of_a_topic_allows_the_records_of_its_older_schemas()
    {
        await cluster.CreateTopicAsync(_name, partitions: 1);
        await RegisterAsync($"{_name}-value", Order(
            """{"name":"id","type":"int"},{"name":"town","type":"string"},{"name":"size","type":{"type":"enum","name":"Size","symbols":["S","XL"]}}"""));
        await RegisterAsync($"{_name}-value", Order("""
            {"name":"id","type":"long"},{"name":"city","type":"string","aliases":["town"]},
            {"name":"size","type":{"type":"enum","name":"Size","symbols":["S"],"default":"S"}}
            """));

        var schemas = (await cluster.GetAsync($"/openapi/topics.json?topic={_name}")).Body.GetProperty("components").GetProperty("schemas");

        var order = schemas.EnumerateObject().Single(one => one.Name.EndsWith("ValueOrder")).Value;
        Assert.Equal(["id", "size"], order.GetProperty("required").Deserialize<string[]>()!);
        Assert.Equal(["id", "city", "size", "town"], order.GetProperty("properties").EnumerateObject().Select(one => one.Name));
        Assert.Contains("XL", schemas.GetRawText());
    }

    [Fact]
    public async Task Topics_are_created_listed_described_and_deleted_without_a_cluster_id()
    {
        Assert.Equal(201, (await cluster.PostAsync("/v3/topics", $$"""{"topic_name":"{{_name}}","partitions_count":2}""")).Status);

        Assert.Equal(1, (await cluster.GetAsync($"/v3/topics?prefix={_name}")).Body.GetProperty("data").GetArrayLength());
        Assert.Equal(2, (await cluster.GetAsync(Topic)).Body.GetProperty("partitions_count").GetInt32());
        Assert.Equal(204, (await cluster.Rest.CallAsync(HttpMethod.Delete, Topic)).Status);
        Assert.Equal(404, (await cluster.GetAsync(Topic)).Status);
    }

    private static string Order(string fields) => $$"""{"type":"record","name":"Order","fields":[{{fields}}]}""";

    private async Task<int> RegisterAsync(string subject, string schema)
    {
        using var response = await cluster.Registry.PostAsJsonAsync($"/subjects/{subject}/versions", new { schema });
        return (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetInt32();
    }

    private Task<(int Status, JsonElement Body)> PostAsync(string path, string? contentType, string body, params (string, string)[] headers) =>
        PostAsync(path, contentType, Encoding.UTF8.GetBytes(body), headers);

    private async Task<(int Status, JsonElement Body)> PostAsync(string path, string? contentType, byte[] body, params (string, string)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Topic + path) { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = contentType is null ? null : System.Net.Http.Headers.MediaTypeHeaderValue.Parse(contentType);
        foreach (var (name, value) in headers)
            Assert.True(request.Headers.TryAddWithoutValidation(name, value) || request.Content.Headers.TryAddWithoutValidation(name, value));
        using var response = await cluster.Rest.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadFromJsonAsync<JsonElement>());
    }

    private async Task<List<JsonElement>> ReadAsync() =>
        [.. (await cluster.GetAsync($"{Topic}/records?max_records=10000&max_bytes=9000000")).Body.GetProperty("data").EnumerateArray()];

    private async Task<List<string>> ValuesAsync() =>
        (await ReadAsync()).ConvertAll(record => record.GetProperty("value").GetProperty("data").GetRawText());
}
