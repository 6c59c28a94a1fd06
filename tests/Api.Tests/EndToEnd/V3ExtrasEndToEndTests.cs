using System.Net.Sockets;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Pages and filters of lists, keys of idempotence, and the document that is typed by topic.</summary>
public sealed class V3ExtrasEndToEndTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private string Cluster => cluster.Cluster;

    [Fact]
    public async Task A_list_is_read_page_by_page_and_filtered()
    {
        foreach (var name in new[] { "page-a", "page-b", "page-c", "other" })
            await cluster.CreateTopicAsync(name, 1);

        var first = await cluster.GetAsync(Cluster + "/topics?prefix=page-&page_size=2");
        var next = first.Body.GetProperty("metadata").GetProperty("next").GetString()!;
        var second = await cluster.GetAsync(new Uri(next).PathAndQuery);
        var whole = await cluster.GetAsync(Cluster + "/topics?contains=page");

        Assert.Equal("page-a,page-b", Names(first.Body));
        Assert.Equal("page-c", Names(second.Body));
        Assert.Equal(JsonValueKind.Null, second.Body.GetProperty("metadata").GetProperty("next").ValueKind);
        Assert.Equal("page-a,page-b,page-c", Names(whole.Body));
    }

    [Fact]
    public async Task Consumer_groups_are_filtered_by_name_and_state()
    {
        await cluster.CreateTopicAsync("offset-only", 1);
        foreach (var group in new[] { "team-a", "team-b", "others" })
            await PostAsync("/transactions", $$"""
                {"offsets":[{"consumer_group_id":"{{group}}","topic_name":"offset-only","partition_id":0,"offset":0}]}
                """, group);

        var byName = await cluster.GetAsync(Cluster + "/consumer-groups?prefix=team-");
        var idle = await cluster.GetAsync(Cluster + "/consumer-groups?prefix=team-&state=empty&page_size=1");
        var busy = await cluster.GetAsync(Cluster + "/consumer-groups?prefix=team-&state=STABLE");

        Assert.Equal("team-a,team-b", Names(byName.Body, "consumer_group_id"));
        Assert.Equal("team-a", Names(idle.Body, "consumer_group_id"));
        Assert.Equal("", Names(busy.Body, "consumer_group_id"));
    }

    [Fact]
    public async Task The_next_page_goes_on_behind_the_last_entry_also_when_that_has_been_deleted()
    {
        foreach (var name in new[] { "gone-a", "gone-b", "gone-c" })
            await cluster.CreateTopicAsync(name, 1);
        var first = await cluster.GetAsync(Cluster + "/topics?prefix=gone-&page_size=2");

        foreach (var name in new[] { "gone-a", "gone-b" })
            await cluster.Rest.CallAsync(HttpMethod.Delete, $"{Cluster}/topics/{name}");
        var next = new Uri(first.Body.GetProperty("metadata").GetProperty("next").GetString()!);

        Assert.Equal("gone-c", Names((await cluster.GetAsync(next.PathAndQuery)).Body));
    }

    [Theory]
    [InlineData("page_size=0")]
    [InlineData("page_size=many")]
    [InlineData("page_token=%25%25")]
    public async Task A_page_that_makes_no_sense_is_refused(string query) =>
        Assert.Equal(400, (await cluster.GetAsync($"{Cluster}/brokers?{query}")).Status);

    [Fact]
    public async Task A_request_with_an_idempotency_key_is_carried_out_once()
    {
        await cluster.CreateTopicAsync("once", 1);
        const string record = """{"value":{"type":"STRING","data":"a"}}""";

        var first = await PostAsync("/topics/once/records", record, "key-1");
        var again = await PostAsync("/topics/once/records", record, "key-1");
        var other = await PostAsync("/topics/once/records", record, "key-2");
        var changed = await PostAsync("/topics/once/records", """{"value":{"type":"STRING","data":"b"}}""", "key-1");

        Assert.Equal(first.Text, again.Text);
        Assert.True(again.IsReplayed);
        Assert.Equal((0, 1), (Offset(first.Text), Offset(other.Text)));
        Assert.Equal(422, changed.Status);
    }

    [Fact]
    public async Task Requests_with_one_key_at_the_same_time_write_one_record()
    {
        await cluster.CreateTopicAsync("at-once", 1);
        const string record = """{"value":{"type":"STRING","data":"a"}}""";

        var answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => PostAsync("/topics/at-once/records", record, "one")));

        Assert.Single(answers.Select(answer => answer.Text).Distinct());
        var offsets = await cluster.GetAsync(Cluster + "/topics/at-once/partitions/0/offset");
        Assert.Equal(1, offsets.Body.GetProperty("latest_offset").GetInt64());
    }

    [Fact]
    public async Task Clients_that_hang_up_and_try_again_with_their_keys_write_one_record_each()
    {
        await cluster.CreateTopicAsync("hung-up", 1);
        const string record = """{"value":{"type":"STRING","data":"a"}}""";
        const int clients = 60;

        for (var client = 0; client < clients; client++)
        {
            await SendAndHangUpAsync("/topics/hung-up/records", record, $"hung-{client}");
            Assert.Equal(200, (await PostAsync("/topics/hung-up/records", record, $"hung-{client}")).Status);
        }

        var offsets = await cluster.GetAsync(Cluster + "/topics/hung-up/partitions/0/offset");
        Assert.Equal(clients, offsets.Body.GetProperty("latest_offset").GetInt64());
    }

    [Fact]
    public async Task The_document_of_topics_has_the_schema_of_each()
    {
        await cluster.CreateTopicAsync("typed-avro", 1);
        await cluster.CreateTopicAsync("typed.json", 1);
        await cluster.CreateTopicAsync("typed_proto", 1);
        await RegisterAsync("typed-avro-value", "AVRO", """
            {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long"},
             {"name":"next","type":["null","Order"]},{"name":"state","type":{"type":"enum","name":"S","symbols":["A"]}}]}
            """);
        await RegisterAsync("typed.json-value", "JSON", """
            {"type":"object","properties":{"a":{"$ref":"#/definitions/n"}},"definitions":{"n":{"type":"integer"}}}
            """);
        await RegisterAsync("typed_proto-value", "PROTOBUF",
            "syntax = \"proto3\"; message M { int32 user_id = 1; repeated M more = 2; map<string, int64> counts = 3; }");

        var document = (await cluster.GetAsync("/openapi/topics.json")).Body;

        var schemas = document.GetProperty("components").GetProperty("schemas");
        var order = schemas.GetProperty("TypedAvroValueShopOrder").GetProperty("properties");
        Assert.Equal("integer", order.GetProperty("id").GetProperty("type").GetString());
        Assert.Equal("#/components/schemas/TypedAvroValueShopOrder", order.GetProperty("next").GetProperty("oneOf")[1].GetProperty("$ref").GetString());
        Assert.Equal("#/components/schemas/TypedJsonValueN", schemas.GetProperty("TypedJsonValueJson")
            .GetProperty("properties").GetProperty("a").GetProperty("$ref").GetString());
        var proto = schemas.GetProperty("TypedProtoValueM").GetProperty("properties");
        Assert.Equal("int32", proto.GetProperty("userId").GetProperty("format").GetString());
        Assert.Equal("array", proto.GetProperty("more").GetProperty("type")[1].GetString());
        var path = document.GetProperty("paths").GetProperty("/v3/topics/typed-avro/records");
        Assert.Equal("produceTypedAvro", path.GetProperty("post").GetProperty("operationId").GetString());
    }

    [Fact]
    public async Task A_record_as_the_document_of_topics_describes_it_is_taken()
    {
        await cluster.CreateTopicAsync("described", 1);
        await RegisterAsync("described-value", "AVRO",
            """{"type":"record","name":"D","fields":[{"name":"id","type":"long"}]}""");

        var sent = await cluster.PostAsync(Cluster + "/topics/described/records", """{"value":{"data":{"id":7}}}""");
        var read = await cluster.GetAsync(Cluster + "/topics/described/records?offset=earliest");

        Assert.Equal(200, sent.ErrorCode());
        Assert.Equal("""{"id":7}""", read.Body.GetProperty("data")[0].GetProperty("value").GetProperty("data").GetRawText());
    }

    [Fact]
    public async Task A_web_socket_streams_records_and_resumes_by_position()
    {
        await cluster.CreateTopicAsync("socketed", 1);
        foreach (var value in new[] { "a", "b" })
            await PostAsync("/topics/socketed/records", $$$"""{"value":{"type":"STRING","data":"{{{value}}}"}}""", value);

        var first = await MessageAsync("/topics/socketed/records?offset=earliest");
        var second = await MessageAsync(
            $"/topics/socketed/records?position={first.GetProperty("position").GetString()}");

        Assert.StartsWith("0:1@", first.GetProperty("position").GetString());
        Assert.Equal("b", second.GetProperty("record").GetProperty("value").GetProperty("data").GetString());
    }

    [Fact]
    public async Task A_page_of_another_origin_cannot_read_records_over_a_web_socket()
    {
        await cluster.CreateTopicAsync("private", 1);
        using var socket = new System.Net.WebSockets.ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.SetRequestHeader("Origin", "https://elsewhere.example");
        var address = new UriBuilder(new Uri(cluster.Rest.BaseAddress!, $"{Cluster}/topics/private/records")) { Scheme = "ws" }.Uri;

        await Assert.ThrowsAsync<System.Net.WebSockets.WebSocketException>(() => socket.ConnectAsync(address, CancellationToken.None));

        Assert.Equal(403, (int)socket.HttpStatusCode);
    }

    [Fact]
    public async Task A_stream_with_auto_commit_resumes_where_the_group_has_committed()
    {
        await cluster.CreateTopicAsync("grouped", 1);
        foreach (var value in new[] { "a", "b" })
            await PostAsync("/topics/grouped/records", $$$"""{"value":{"type":"STRING","data":"{{{value}}}"}}""", "g" + value);
        const string stream = "/topics/grouped/records?group=streaming&offset=earliest&auto_commit=true";

        var before = await MessageAsync(stream);
        await CommittedAsync("streaming", "grouped", 2);
        await PostAsync("/topics/grouped/records", """{"value":{"type":"STRING","data":"c"}}""", "gc");
        var after = await MessageAsync(stream);
        var page = await cluster.GetAsync(Cluster + stream);

        Assert.Equal("a", before.GetProperty("record").GetProperty("value").GetProperty("data").GetString());
        Assert.Equal("c", after.GetProperty("record").GetProperty("value").GetProperty("data").GetString());
        Assert.Equal(422, page.Status);
    }

    private async Task<JsonElement> MessageAsync(string path)
    {
        using var socket = new System.Net.WebSockets.ClientWebSocket();
        var address = new UriBuilder(new Uri(cluster.Rest.BaseAddress!, Cluster + path)) { Scheme = "ws" }.Uri;
        await socket.ConnectAsync(address, CancellationToken.None);
        var buffer = new byte[64 * 1024];
        var read = await socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None);
        var message = JsonElement.Parse(buffer.AsSpan(0, read.Count));
        // What the group was handed is committed by the time it says goodbye or earlier: both records came in one poll.
        if (path.Contains("group=", StringComparison.Ordinal) && message.GetProperty("record").GetProperty("offset").GetInt32() == 0)
            await socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None);
        await WhenLagIsGoneAsync(path);
        await socket.CloseAsync(System.Net.WebSockets.WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        return message;
    }

    private async Task WhenLagIsGoneAsync(string path)
    {
        if (!path.Contains("group=", StringComparison.Ordinal))
            return;
        await Eventually.MatchAsync(() => cluster.GetAsync(Cluster + "/consumer-groups/streaming/lag-summary"),
            summary => summary.Status == 200 && summary.Body.GetProperty("total_lag").GetInt64() == 0);
    }

    private async Task CommittedAsync(string group, string topic, long offset)
    {
        var lag = await cluster.GetAsync($"{Cluster}/consumer-groups/{group}/lags/{topic}/partitions/0");
        Assert.Equal(offset, lag.Body.GetProperty("current_offset").GetInt64());
    }

    private static string Names(JsonElement list, string field = "topic_name") => string.Join(',',
        list.GetProperty("data").EnumerateArray().Select(one => one.GetProperty(field).GetString()));

    private static long Offset(string answer) => JsonElement.Parse(answer).GetProperty("offset").GetInt64();

    private async Task<(int Status, string Text, bool IsReplayed)> PostAsync(string path, string body, string key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Cluster + path)
        {
            Content = new StringContent(body, Encoding.UTF8, "application/json"),
        };
        request.Headers.Add("Idempotency-Key", key);
        using var response = await cluster.Rest.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(),
            response.Headers.Contains("Idempotency-Replayed"));
    }

    private async Task SendAndHangUpAsync(string path, string body, string key)
    {
        var address = cluster.Rest.BaseAddress!;
        using var client = new TcpClient();
        await client.ConnectAsync(address.Host, address.Port);
        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"POST {Cluster + path} HTTP/1.1\r\nHost: {address.Authority}\r\n"
            + $"Content-Type: application/json\r\nIdempotency-Key: {key}\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
    }

    private async Task RegisterAsync(string subject, string type, string schema)
    {
        var registered = await cluster.Registry.CallAsync(HttpMethod.Post, $"/subjects/{subject}/versions",
            $$"""{"schemaType":"{{type}}","schema":{{JsonSerializer.Serialize(schema)}}}""");
        Assert.True(registered.Status == 200, registered.Body.Text());
    }
}
