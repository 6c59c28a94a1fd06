using System.Net.Http.Json;

namespace Platform.Sql.Tests.Server;

/// <summary>A query that fails, stalls or changes affects no other one.</summary>
[Trait("Suite", "Slow")]
public sealed class QueryFailureTests(DevFixture dev) : IClassFixture<DevFixture>, IDisposable
{
    private readonly SqlApi _api = new(dev.SqlUrl);

    public void Dispose() => _api.Dispose();

    [Fact]
    public async Task A_client_that_stops_reading_delays_no_other_query()
    {
        const int Rows = 200;
        await _api.RunAsync($"{SqlApi.Stream("busy")} CREATE TABLE busy_count AS SELECT k, COUNT(*) FROM busy GROUP BY k;");
        // The rows are far larger than the buffers of the connection.
        var (id, stalled) = await _api.SubscribeAsync("SELECT LPAD(k, 500000, 'x') FROM busy EMIT CHANGES;");
        var (_, reading) = await _api.SubscribeAsync($"SELECT n FROM busy EMIT CHANGES LIMIT {2 * Rows};");

        for (var round = 1; round <= 2; round++)
        {
            await _api.InsertAsync("busy", Enumerable.Repeat("""{"k":"a","n":1}""", Rows));
            await Eventually.EqualAsync($"[\"a\",{round * Rows}]", () => _api.RowsAsync("SELECT * FROM busy_count;"));
        }

        Assert.Equal(string.Concat(Enumerable.Repeat("[1]\n", 2 * Rows)), await reading.ReadToEndAsync());
        (await _api.Http.PostAsJsonAsync("/close-query", new { QueryId = id })).EnsureSuccessStatusCode();
        await Eventually.AssertAsync(async () => Assert.DoesNotContain(id, (await _api.RunAsync("SHOW QUERIES;")).ToJsonString()));
        stalled.Dispose();
    }

    [Fact]
    public async Task A_push_query_beyond_the_limit_is_rejected_until_another_one_ends()
    {
        const string Query = "SELECT * FROM limited EMIT CHANGES LIMIT 1;";
        await using var server = await TestCommand.Platform(
            "sql-server", "-b", dev.BootstrapServers, "--sql-port", "0", "--sql-state-dir", dev.PathOf("limited"), "--ksql-service-id", "limited_",
            "--ksql-max-push-queries", "1").StartServerAsync();
        using var api = new SqlApi(server.AddressOf("ready"));
        await api.RunAsync(SqlApi.Stream("limited"));
        var (_, first) = await api.SubscribeAsync(Query);

        var (code, message) = await api.ErrorOfAsync(Query, "/query");

        Assert.Equal(40003, code);
        Assert.Contains("ksql.max.push.queries", message);
        await api.RunAsync("INSERT INTO limited VALUES ('a', 1);");
        await first.ReadToEndAsync();
        await Eventually.EqualAsync("""["a",1]""", () => api.RowsAsync(Query));
    }

    [Fact]
    public async Task A_query_is_in_ERROR_while_the_registry_rejects_its_password_and_skips_nothing()
    {
        const string Stream =
            "CREATE STREAM coded (n INT) WITH (KAFKA_TOPIC='coded', VALUE_FORMAT='AVRO', PARTITIONS=1);";
        using var http = new HttpClient { BaseAddress = new Uri(dev.Process.AddressOf("registry")) };
        using var registry = new RecordingServer { Respond = Forward };
        await using var server = await TestCommand.Platform(
            "sql-server", "-b", dev.BootstrapServers, "--sql-port", "0", "--sql-state-dir", dev.PathOf("denied"),
            "--ksql-service-id", "denied_", "--schema-registry-url", registry.Url).StartServerAsync();
        using var api = new SqlApi(server.AddressOf("ready"));
        await api.RunAsync($"{Stream} CREATE STREAM decoded WITH (VALUE_FORMAT='JSON') AS SELECT * FROM coded;");

        registry.Respond = static _ => (401, """{"error_code":401,"message":"Unauthorized"}""");
        // The server has not cached this schema.
        await _api.RunAsync($"{Stream.Replace("n INT", "n INT, m INT")} INSERT INTO coded VALUES (1, 2);");

        await Eventually.EqualAsync("ERROR", StateAsync);
        registry.Respond = Forward;
        await Eventually.EqualAsync("RUNNING", StateAsync);
        await Eventually.EqualAsync("[1]", () => api.RowsAsync("SELECT * FROM decoded;"));

        async Task<string> StateAsync() => (string)(await api.RunAsync("SHOW QUERIES;"))[0]!["queries"]![0]!["state"]!;

        (int, string) Forward(RecordingServer.Request request)
        {
            using var message = new HttpRequestMessage(new(request.Method), request.Path);
            message.Content = new StringContent(request.Body, null, "application/json");
            using var response = http.Send(message);
            using var body = new StreamReader(response.Content.ReadAsStream());
            return ((int)response.StatusCode, body.ReadToEnd());
        }
    }

    [Fact]
    public async Task A_deleted_source_topic_is_reported_before_a_query_starts()
    {
        await _api.RunAsync(SqlApi.Stream("vanished"));

        await DeleteTopicAsync("vanished");

        Assert.Contains("'vanished'", (await _api.ErrorOfAsync("SELECT * FROM vanished EMIT CHANGES;", "/query")).Message);
        Assert.Contains("'vanished'", (await _api.ErrorOfAsync("CREATE STREAM never AS SELECT * FROM vanished;")).Message);
    }

    [Fact]
    public async Task A_lost_changelog_stops_the_query_with_the_reason()
    {
        var created = await _api.RunAsync($"{SqlApi.Stream("counted")} CREATE TABLE lost AS SELECT k, COUNT(*) FROM counted GROUP BY k;");
        var id = (string)created[1]!["commandStatus"]!["queryId"]!;
        await _api.RunAsync("INSERT INTO counted VALUES ('a', 1);");
        await Eventually.EqualAsync("""["a",1]""", () => _api.RowsAsync("SELECT * FROM lost;"));
        await _api.RunAsync($"PAUSE {id};");

        await DeleteTopicAsync($"_confluent-ksql-default_query_{id}-aggregate-counted-changelog");
        await _api.RunAsync($"INSERT INTO counted VALUES ('a', 1); RESUME {id};");

        await Eventually.AssertAsync(async () => Assert.Contains("has lost records", (await _api.RunAsync($"EXPLAIN {id};")).ToJsonString()));
        Assert.Equal(50302, (await _api.ErrorOfAsync("SELECT * FROM lost;", "/query")).Code);
    }

    [Fact]
    public async Task A_replaced_query_continues_with_its_state()
    {
        await _api.RunAsync($"""
            {SqlApi.Stream("changing")} INSERT INTO changing VALUES ('a', 7); CREATE TABLE replaced AS SELECT n, COUNT(*) AS c FROM changing GROUP BY n;
            """);
        await Eventually.EqualAsync("[7,1]", () => _api.RowsAsync("SELECT * FROM replaced;"));

        await _api.RunAsync("""
            CREATE OR REPLACE TABLE replaced AS SELECT n, COUNT(*) AS c, n + 1 AS m FROM changing WHERE k <> 'skipped' GROUP BY n;
            INSERT INTO changing VALUES ('skipped', 6); INSERT INTO changing VALUES ('a', 7);
            """);

        await Eventually.EqualAsync("[7,2,8]", () => _api.RowsAsync("SELECT * FROM replaced;"));
    }

    private async Task DeleteTopicAsync(string topic)
    {
        await using var admin = new Client.Admin.AdminClient(new Client.ClientOptions { BootstrapServers = dev.BootstrapServers });
        Assert.Equal(Protocol.ErrorCode.None, (await admin.DeleteTopicsAsync([topic]))[0].Error);
        await Eventually.EqualAsync(Protocol.ErrorCode.UnknownTopicOrPartition, async () => (await admin.DescribeTopicsAsync([topic]))[0].Error);
    }
}
