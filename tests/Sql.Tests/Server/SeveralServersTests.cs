using Platform.Connect.Tests.Support;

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
                Assert.Equal(4, (int?)(await api.RunAsync("EXPLAIN CTAS_COUNTS_1;"))[0]!["queryDescription"]!["metrics"]?["activeTasks"]);
        });
        await Eventually.EqualAsync(Counts(1), () => other.RowsAsync("SELECT * FROM counts;"));
        await one.InsertAsync("clicks", Rows());
        await second.DisposeAsync();
        await using var restarted = await StartAsync(ports[1]);

        await Eventually.EqualAsync(Counts(2), () => one.RowsAsync("SELECT * FROM counts;"));
        for (var key = 0; key < Keys; key++)
            await Eventually.EqualAsync($"[{key},2]", () => other.RowsAsync($"SELECT * FROM counts WHERE n = {key};"));
    }

    [Fact]
    public async Task Definitions_and_queries_survive_a_crash_of_platform_dev()
    {
        using (var before = new SqlApi(dev.Url))
        {
            await before.RunAsync("""
                CREATE STREAM views (n INT) WITH (KAFKA_TOPIC='views', VALUE_FORMAT='JSON', PARTITIONS=1);
                SET 'processing.guarantee' = 'exactly_once_v2'; CREATE TABLE totals AS SELECT n, COUNT(*) FROM views GROUP BY n;
                """);
            await before.InsertAsync("views", Rows());
        }

        await dev.Process.DisposeAsync();
        await dev.InitializeAsync();

        using var after = new SqlApi(dev.Url);
        await after.InsertAsync("views", Rows());
        await Eventually.EqualAsync(Counts(2), () => after.RowsAsync("SELECT * FROM totals;"));
    }

    private static IEnumerable<string> Rows() => Enumerable.Range(0, Keys).Select(static key => $$"""{"n":{{key}}}""");

    private static string Counts(int count) => string.Concat(Enumerable.Range(0, Keys).Select(key => $"[{key},{count}]").Order(StringComparer.Ordinal));

    private Task<PlatformProcess> StartAsync(int port) => PlatformProcess.StartAsync(
        "sql-server", "--bootstrap-servers", dev.Kafka, "--sql-port", $"{port}", "--sql-state-dir", dev.PathOf($"server-{port}"),
        "--ksql-service-id", "several_", "--sql-property", "processing.guarantee=exactly_once_v2");
}
