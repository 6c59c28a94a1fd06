using System.Text.Json.Nodes;

namespace Platform.Sql.Tests.Server;

public sealed class SeveralServersTests(DevFixture dev) : IClassFixture<DevFixture>
{
    private const int Keys = 20;

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task Any_server_reads_all_partitions_and_a_killed_server_continues_exactly_once()
    {
        var ports = Ports.Free(2);
        await using var first = await StartAsync(ports[0]);
        await using var second = await StartAsync(ports[1]);
        using var one = new SqlApi($"http://127.0.0.1:{ports[0]}");
        using var other = new SqlApi($"http://127.0.0.1:{ports[1]}");
        await one.RunAsync("""
            CREATE STREAM clicks (n INT) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON', PARTITIONS=4);
            CREATE TABLE counts AS SELECT n, COUNT(*) FROM clicks GROUP BY n;
            """);

        await other.InsertAsync("clicks", Rows());
        await Eventually.AssertAsync(async () =>
        {
            foreach (var api in (SqlApi[])[one, other])
            {
                var query = (await api.RunAsync("EXPLAIN CTAS_COUNTS_1;"))[0]!["queryDescription"]!;
                Assert.Equal([4, 4], query["serverStatuses"]?.AsObject().Select(static server => (int?)server.Value!["metrics"]?["activeTasks"]));
                Assert.Equal(8, (int?)query["metrics"]?["activeTasks"]);
                Assert.Equal(2, (int?)(await api.RunAsync("SHOW QUERIES;"))[0]!["queries"]![0]!["statusCount"]!["RUNNING"]);
            }
        });
        await Eventually.EqualAsync(Counts(1), () => other.RowsAsync("SELECT * FROM counts;"));
        await one.InsertAsync("clicks", Rows());
        await second.DisposeAsync();
        Assert.Equal("UNRESPONSIVE", (string?)(await one.RunAsync("SHOW QUERIES;"))[0]!["queries"]![0]!["state"]);
        await using var restarted = await StartAsync(ports[1]);

        await Eventually.EqualAsync(Counts(2), () => one.RowsAsync("SELECT * FROM counts;"));
        for (var key = 0; key < Keys; key++)
            await Eventually.EqualAsync($"[{key},2]", () => other.RowsAsync($"SELECT * FROM counts WHERE n = {key};"));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_query_that_waits_for_the_tasks_of_a_killed_server_shows_a_warning_and_its_lag()
    {
        var command = TestCommand.Platform("sql-server", "-b", dev.BootstrapServers, "--sql-port", $"{Ports.Free()}",
            "--sql-state-dir", dev.PathOf("wiped"), "--ksql-service-id", "wiped_");
        await using var killed = await command.StartServerAsync();
        using var api = new SqlApi(killed.AddressOf("ready"));
        await api.RunAsync($"{SqlApi.Stream("waiting")} CREATE STREAM waited AS SELECT * FROM waiting;");
        await Eventually.EqualAsync(2, async () => (int?)(await ExplainAsync())["metrics"]?["activeTasks"]);
        await killed.KillAsync();
        Directory.Delete(dev.PathOf("wiped"), recursive: true);

        await using var restarted = await command.StartServerAsync();
        await api.RunAsync("INSERT INTO waiting VALUES ('a', 1);");

        await Eventually.AssertAsync(async () =>
        {
            var query = await ExplainAsync();
            Assert.Contains("2 of 2 tasks are not running", (string?)query["warning"]);
            Assert.Equal(1, (int?)query["metrics"]?["lag"]);
        });

        async Task<JsonNode> ExplainAsync() => (await api.RunAsync("EXPLAIN CSAS_WAITED_1;"))[0]!["queryDescription"]!;
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_query_that_a_shutdown_interrupts_gives_all_rows_on_the_advised_other_server()
    {
        var port = Ports.Free();
        await using var stopping = await StartAsync(port);
        using var api = new SqlApi($"http://127.0.0.1:{port}");
        using var other = new SqlApi(dev.SqlUrl);
        await other.RunAsync(SqlApi.Stream("wide"));
        await other.InsertAsync("wide", Enumerable.Range(0, 50).Select(static n => $$"""{"k":"a","n":{{n}}}"""));
        // The rows exceed the buffers of the connection, so the query waits for the client.
        const string Query = "SELECT n, LPAD('', 1000000, 'x') FROM 'wide';";
        var (_, interrupted) = await api.SubscribeAsync(Query);

        var exit = stopping.TerminateAsync();
        await Eventually.TrueAsync(async () => !await Ports.IsListeningAsync(port));

        Assert.Contains("Run the query again later, or on another server", (await LinesOfAsync(interrupted))[^1]);
        var rows = await LinesOfAsync((await other.SubscribeAsync(Query)).Rows);
        Assert.Equal(Enumerable.Range(0, 50), rows.Select(static row => (int)JsonNode.Parse(row)![0]!));
        Assert.Equal(0, await exit);

        static async Task<string[]> LinesOfAsync(StreamReader reader) =>
            (await reader.ReadToEndAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [Fact]
    public async Task Definitions_and_queries_survive_a_crash_of_platform_dev()
    {
        using (var before = new SqlApi(dev.SqlUrl))
        {
            await before.RunAsync("""
                CREATE STREAM views (n INT) WITH (KAFKA_TOPIC='views', VALUE_FORMAT='JSON', PARTITIONS=1);
                SET 'processing.guarantee' = 'exactly_once_v2'; CREATE TABLE totals AS SELECT n, COUNT(*) FROM views GROUP BY n;
                """);
            await before.InsertAsync("views", Rows());
        }

        await dev.Process.KillAsync();
        await dev.Process.RestartAsync();

        using var after = new SqlApi(dev.SqlUrl);
        await after.InsertAsync("views", Rows());
        await Eventually.EqualAsync(Counts(2), () => after.RowsAsync("SELECT * FROM totals;"));
    }

    [Fact]
    public async Task The_state_size_of_a_query_is_in_its_description_and_in_the_metrics()
    {
        using var api = new SqlApi(dev.SqlUrl);
        await api.RunAsync("""
            CREATE STREAM texts (id INT KEY, text STRING) WITH (KAFKA_TOPIC='texts', VALUE_FORMAT='JSON', PARTITIONS=1);
            CREATE STREAM copies AS SELECT * FROM texts;
            """);
        var created = await api.RunAsync("CREATE TABLE last_texts AS SELECT id, LATEST_BY_OFFSET(text) FROM texts GROUP BY id;");
        var id = (string)created[0]!["commandStatus"]!["queryId"]!;

        await api.InsertAsync("texts", Enumerable.Range(0, 1_000).Select(static key => $$"""{"id":{{key}},"text":"{{new string('x', 1_000)}}"}"""));

        await Eventually.AssertAsync(async () =>
            Assert.InRange((long?)(await api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!["metrics"]?["stateBytes"] ?? 0, 300_000, 6_000_000));
        var metrics = await api.Http.GetStringAsync("/metrics");
        Assert.Matches($$"""platform_sql_query_state_bytes\{query_id="{{id}}"\} [1-9]""", metrics);
        Assert.Matches("""platform_sql_query_state_bytes\{query_id="CSAS_COPIES_\d+"\} 0""", metrics);
    }

    private static IEnumerable<string> Rows() => Enumerable.Range(0, Keys).Select(static key => $$"""{"n":{{key}}}""");

    private static string Counts(int count) => string.Concat(Enumerable.Range(0, Keys).Select(key => $"[{key},{count}]").Order(StringComparer.Ordinal));

    private Task<TestProcess> StartAsync(int port) => TestCommand.Platform(
        "sql-server", "--bootstrap-servers", dev.BootstrapServers, "--sql-port", $"{port}", "--sql-state-dir", dev.PathOf($"server-{port}"),
        "--ksql-service-id", "several_", "--sql-property", "processing.guarantee=exactly_once_v2").StartServerAsync();
}
