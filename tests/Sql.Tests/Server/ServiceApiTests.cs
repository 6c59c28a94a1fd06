using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Sql.Tests.Server;

[Trait("Suite", "Slow")]
public sealed class ServiceApiTests(DevFixture dev) : IClassFixture<DevFixture>, IDisposable
{
    private readonly SqlApi _api = new(dev.SqlUrl);

    public void Dispose() => _api.Dispose();

    [Fact]
    public async Task The_status_of_a_command_is_found_by_its_id()
    {
        var created = (await _api.RunAsync($"{SqlApi.Stream("known")} CREATE STREAM known_copy AS SELECT * FROM known;"))[1]!;

        var status = created["commandStatus"]!.ToJsonString();
        Assert.Equal(status, (await GetAsync($"/status/{created["commandId"]}")).ToJsonString());
        Assert.Equal(status, (await GetAsync("/status/stream/KNOWN_COPY/create")).ToJsonString());
        Assert.Equal("SUCCESS", (string)(await GetAsync("/status"))["commandStatuses"]!["stream/`KNOWN`/create"]!);
        Assert.Equal(40400, (int)(await GetAsync("/status/stream/UNKNOWN/create"))["error_code"]!);
    }

    [Fact]
    public async Task The_server_reports_its_ids_and_checks_property_names()
    {
        var metadata = await GetAsync("/v1/metadata");

        var clusters = metadata["clusterId"]!["scope"]!["clusters"]!;
        Assert.Equal((string)(await GetAsync("/info"))["KsqlServerInfo"]!["kafkaClusterId"]!, (string)clusters["kafka-cluster"]!);
        Assert.Equal("default_", (string)clusters["ksql-cluster"]!);
        Assert.Equal(metadata["clusterId"]!.ToJsonString(), (await GetAsync("/v1/metadata/id")).ToJsonString());
        Assert.True((bool)await GetAsync("/is_valid_property/ksql.streams.auto.offset.reset"));
        Assert.Contains("Did you mean 'auto.offset.reset'?", (string)(await GetAsync("/is_valid_property/auto.ofset.reset"))["message"]!);
        Assert.Contains("cannot change", (string)(await GetAsync("/is_valid_property/ksql.service.id"))["message"]!);
        Assert.NotNull((await GetAsync("/openapi/sql.json"))["paths"]!["/ksql/terminate"]);
    }

    [Fact]
    public async Task Terminating_drops_all_definitions_and_deletes_only_the_listed_sinks()
    {
        await _api.RunAsync($"""
            {SqlApi.Stream("doomed_input")} CREATE TYPE point AS STRUCT<x INT>; CREATE STREAM spared AS SELECT * FROM doomed_input;
            CREATE TABLE doomed WITH (KAFKA_TOPIC='doomed_sums') AS SELECT k, SUM(n) AS n FROM spared GROUP BY k;
            CREATE SOURCE TABLE reader (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='doomed_sums', VALUE_FORMAT='JSON');
            """);
        Assert.Equal(400, (int)(await _api.Http.PostAsync("/ksql/terminate", new StringContent("""{"deleteTopicList":["("]}"""))).StatusCode);
        Assert.Contains("CTAS_DOOMED", (await _api.RunAsync("SHOW QUERIES;")).ToJsonString());

        using var response = await _api.Http.PostAsync("/ksql/terminate", new StringContent("""{"deleteTopicList":["doomed.*"]}"""));

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        var left = await _api.RunAsync("SHOW STREAMS; SHOW TABLES; SHOW TYPES;");
        Assert.Equal("[][]{}", $"{left[0]!["streams"]}{left[1]!["tables"]}{left[2]!["types"]}");
        await Eventually.AssertAsync(async () =>
        {
            var topics = (await _api.RunAsync("SHOW ALL TOPICS;"))[0]!["topics"]!.AsArray().Select(static topic => (string)topic!["name"]!);
            Assert.Equal(
                ["SPARED", "doomed_input"],
                topics.Where(static name => name == "SPARED" || name.Contains("doomed", StringComparison.OrdinalIgnoreCase)).Order(StringComparer.Ordinal));
        });
        (await _api.Http.PostAsync("/ksql/terminate", content: null)).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task A_WebSocket_gets_the_columns_the_rows_and_errors()
    {
        await _api.RunAsync($"{SqlApi.Stream("socket")} INSERT INTO socket VALUES ('a', 1);");

        using var limited = await ConnectAsync("SELECT k, n FROM socket EMIT CHANGES LIMIT 1;", origin: dev.SqlUrl);
        using var wrong = await ConnectAsync("SELECT missing FROM socket;");

        Assert.Equal(["K", "N"], (await ReceiveAsync(limited))!.AsArray().Select(static field => (string)field!["name"]!));
        Assert.Equal("""{"row":{"columns":["a",1]}}""", (await ReceiveAsync(limited))!.ToJsonString());
        Assert.Null(await ReceiveAsync(limited));
        Assert.Equal((WebSocketCloseStatus.NormalClosure, "Limit Reached"), (limited.CloseStatus, limited.CloseStatusDescription));
        Assert.StartsWith("line 1:8:", (string)(await ReceiveAsync(wrong))!["error"]!);
    }

    [Fact]
    public async Task Closing_a_WebSocket_ends_its_query_and_another_web_page_cannot_open_one()
    {
        const string Query = "SELECT * FROM endless EMIT CHANGES;";
        await _api.RunAsync(SqlApi.Stream("endless"));
        using var socket = await ConnectAsync(Query);
        await ReceiveAsync(socket);
        Assert.Contains("transient_ENDLESS", (await _api.RunAsync("SHOW QUERIES;")).ToJsonString());

        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);

        await Eventually.AssertAsync(async () => Assert.DoesNotContain("transient_ENDLESS", (await _api.RunAsync("SHOW QUERIES;")).ToJsonString()));
        Assert.Contains("'403'", (await Assert.ThrowsAsync<WebSocketException>(() => ConnectAsync(Query, origin: "http://other.example"))).Message);
    }

    private static async Task<JsonNode?> ReceiveAsync(WebSocket socket)
    {
        var buffer = new byte[4096];
        var message = await socket.ReceiveAsync(buffer, default);
        return message.MessageType == WebSocketMessageType.Close ? null : JsonNode.Parse(Encoding.UTF8.GetString(buffer, 0, message.Count));
    }

    private async Task<ClientWebSocket> ConnectAsync(string query, string? origin = null)
    {
        var request = JsonSerializer.Serialize(new { ksql = query, streamsProperties = _api.Properties });
        var socket = new ClientWebSocket();
        if (origin is not null)
            socket.Options.SetRequestHeader("Origin", origin);
        await socket.ConnectAsync(new Uri($"ws{dev.SqlUrl["http".Length..]}/ws/query?request={Uri.EscapeDataString(request)}"), default);
        return socket;
    }

    private async Task<JsonNode> GetAsync(string path) => (await (await _api.Http.GetAsync(path)).Content.ReadFromJsonAsync<JsonNode>())!;
}
