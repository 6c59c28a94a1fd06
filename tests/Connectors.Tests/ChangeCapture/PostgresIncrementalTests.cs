using Platform.Connectors.ChangeCapture.Postgres;
using Platform.Connectors.Databases;
using Platform.Connectors.Tests.Databases;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.ChangeCapture;

[Collection(DatabaseServers.Name), Requires(Need.Databases)]
public sealed class PostgresIncrementalTests(DatabaseServers servers)
{
    private const string Signals = "create table signals (id serial primary key, type text, data text);";
    private const string Items = """
        create table items (id int primary key, v int); insert into items select i, -i from generate_series(1, 4) i;
        """;

    private const string AllItems = """{"data-collections": ["public.items"]}""";
    private const string Large = "repeat(md5(random()::text), 80)";

    [Fact]
    public async Task Each_row_arrives_once_wherever_the_task_is_killed()
    {
        var database = await servers.PostgresAsync(Signals + """
            create table items (k text collate "und-x-icu", n int, primary key (k, n));
            insert into items values ('a', 1), ('B', 9), ('B', 10), ('c''\', 1), ('D', 1)
            """);
        await using var driver = await StartAsync(database, ("publication.autocreate.mode", "filtered"));
        await database.RunAsync(Insert("execute-snapshot", AllItems));

        var records = await driver.ReadWithKillsAsync(1, 2, 1);
        records.AddRange(await ReadToEndAsync(driver, database));

        Assert.Equal(["r a|1", "r B|9", "r B|10", @"r c'\|1", "r D|1"], records.Select(record => record.Describe()));
        Assert.All(records, record => Assert.Equal("incremental", record.Value.Value["source"]["snapshot"].AsString()));
    }

    [Fact]
    public async Task A_copy_ends_up_equal_under_concurrent_writes_and_kills_and_no_row_goes_back_in_time()
    {
        var database = await servers.PostgresAsync($"""
            create sequence versions start 1000;
            create table items (k text collate "und-x-icu", n int, v bigint, body text, primary key (k, n));
            alter table items alter body set storage external;
            insert into items select substr('aBcD', i % 4 + 1, 1), i, 0, {Large} from generate_series(1, 600) i
            """);
        await using var driver = await StartAsync(database, ("incremental.snapshot.chunk.size", "25"));
        using var done = new CancellationTokenSource();
        await driver.SignalAsync($$"""{"type": "execute-snapshot", "data": {{AllItems}}}""");
        var writing = Task.Run(() => WriteAsync(database, done.Token));

        var records = await driver.ReadWithKillsAsync(40, 113, 7, 150, 61, 90);
        await done.CancelAsync();
        await writing;
        records.AddRange(await ReadToEndAsync(driver, database));

        var copy = new Dictionary<string, (long Version, string Body)>();
        string? deletedBody = null;
        foreach (var record in records)
        {
            var key = DriverExtensions.Columns(record.Key.Value);
            var row = record.Value.Value["after"];
            copy.Remove(key, out var old);
            if (row.IsNull)
            {
                deletedBody = old.Body;
                continue;
            }
            Assert.True(row["v"].AsInt64() >= old.Version, $"The row {key} went back in time.");
            var kept = record.Value.Value["op"] == "c" ? deletedBody : old.Body;
            var body = row["body"] == UnavailableValue.Key.Default ? kept : row["body"].AsString();
            copy[key] = (row["v"].AsInt64(), body ?? "missing");
        }
        Assert.Equal((await database.RunAsync("select * from items")).Order(),
            copy.Select(row => $"{row.Key}|{row.Value.Version}|{row.Value.Body}").Order());
    }

    // The first chunk is read after the signal, and the stream delivers the change while that chunk waits.
    [Theory]
    [InlineData("update items set v = 7 where id = 1", "u 1|7,r 1|7,r 2|-2,r 3|-3,r 4|-4")]
    [InlineData("truncate items; insert into items values (2, 7)", "t,c 2|7,r 2|7")]
    [InlineData("alter table items drop v; delete from items where id = 2", "d 2,r 1,r 3,r 4")]
    public async Task A_chunk_follows_the_changes_that_it_has_seen(string change, string expected)
    {
        var database = await servers.PostgresAsync(Signals + Items);
        await using var driver = await StartAsync(database, ("skipped.operations", "none"));
        await driver.DisposeAsync();
        await database.RunAsync(Insert("execute-snapshot", AllItems) + change);
        await driver.RestartAsync();

        Assert.Equal(expected, Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task A_table_starts_again_if_its_key_changes()
    {
        var database = await servers.PostgresAsync(Signals + Items);
        await using var driver = await StartAsync(database);
        await database.RunAsync(Insert("execute-snapshot", AllItems));
        await driver.ReadAsync(2);
        await driver.CommitAsync();
        await database.RunAsync("alter table items drop constraint items_pkey, add primary key (v)");
        await driver.RestartAsync();

        Assert.Equal("r 4|-4,r 3|-3,r 2|-2,r 1|-1", Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task A_chunk_waits_for_a_commit_that_is_in_the_log_but_not_visible()
    {
        await using var server = await PostgresServer.StartAsync(
            "synchronous_standby_names='absent'", "synchronous_commit=local");
        var database = new TestDatabase(server, await server.CreateDatabaseAsync(Signals + Items));
        await using var driver = await StartAsync(database);
        var waiting = database.RunAsync("set synchronous_commit = on; update items set v = 7 where id = 1");
        Assert.Equal(["u 1|7"], await driver.ReadChangesAsync(1));
        await database.RunAsync(Insert("execute-snapshot", AllItems) + "delete from items where id = 4");
        Assert.Equal(["d 4|null"], await driver.ReadChangesAsync(1));

        await database.RunAsync("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'");
        await waiting;

        Assert.Equal("r 1|7,r 2|-2,r 3|-3", Describe(await ReadToEndAsync(driver, database)));
    }

    [Theory]
    [InlineData("resume-snapshot", "r 1|-1,r 2|-2,r 3|-3")]
    [InlineData("stop-snapshot", "")]
    public async Task A_paused_snapshot_stays_paused_after_a_restart(string signal, string expected)
    {
        var database = await servers.PostgresAsync(Signals + Items);
        await using var driver = await StartAsync(database);
        await database.RunAsync($"""
            begin; {Insert("execute-snapshot", AllItems)} {Insert("pause-snapshot", "")} commit;
            update items set v = 7 where id = 4
            """);
        Assert.Equal("u 4|7", Describe(await driver.ReadWithKillsAsync(1)));
        await database.RunAsync("delete from items where id = 4");
        Assert.Equal(["d 4|null"], await driver.ReadChangesAsync(1));

        Assert.StartsWith("Paused at public.items", driver.Notices.Snapshot);
        await database.RunAsync(Insert(signal, ""));

        Assert.Equal(expected, Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task A_surrogate_key_orders_the_rows_that_a_condition_selects()
    {
        var database = await servers.PostgresAsync($"{Signals}{Items} alter table items drop constraint items_pkey");
        await using var driver = await StartAsync(database);

        await database.RunAsync(Insert("execute-snapshot", """
            {"data-collections": ["\"public\".\"items\""], "type": "INCREMENTAL", "surrogate-key": "v",
             "additional-conditions": [{"data-collection": "public.it.*", "filter": "id = 1 OR id > 2"}]}
            """));

        Assert.Equal("r 4|-4,r 3|-3,r 1|-1", Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task The_status_says_why_a_signal_was_not_served_and_streaming_continues()
    {
        var database =
            await servers.PostgresAsync($"{Signals}{Items} create table heap as select 1 a, null b from items");
        await using var driver = await StartAsync(database);
        (string Data, string Cause)[] signals =
        [
            ("{", "not valid JSON"),
            ("""{"data-collections": ["\ud800"]}""", "not valid JSON"),
            ("""{"data-collections": ["("]}""", "A signal was skipped"),
            ("""{"data-collections": ["items"]}""", "No captured table matches"),
            ("""{"data-collections": ["public.heap"]}""", "no primary key"),
            ("""{"data-collections": ["public.heap"], "surrogate-key": "a"}""", "not unique"),
            ("""{"data-collections": ["public.heap"], "surrogate-key": "b"}""", "is NULL"),
            ("""{"data-collections": ["public.items"], "additional-condition": "true); select (1"}""", "multiple"),
            ("""{"data-collections": [".*"], "additional-conditions": [{"data-collection": "items"}]}""", "condition"),
            ($$"""{"data-collections": [".*"], "additional-condition": "{{new string(' ', 600_000)}}"}""", "exceed"),
        ];
        foreach (var (data, cause) in signals)
        {
            await database.RunAsync(Insert("execute-snapshot", data));

            Assert.Empty(await ReadToEndAsync(driver, database));
            Assert.Contains(cause, driver.Notices.Warning);
            await database.RunAsync(Insert("stop-snapshot", ""));
        }
    }

    [Fact]
    public async Task An_incomplete_snapshot_of_Debezium_is_taken_over()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = await StartAsync(database);
        var (partition, offset) = driver.Offsets.Single();
        driver.Offsets[partition] = new OffsetMap(("lsn", offset["lsn"]), ("incremental_snapshot_collections", """
            [{"incremental_snapshot_collections_id": "public.items",
              "incremental_snapshot_collections_additional_condition": "id > 2"}]
            """));
        await driver.RestartAsync();

        Assert.Equal("r 3|-3,r 4|-4", Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task A_failure_stays_in_the_status_until_its_table_is_requested_again()
    {
        const string Heap = """{"data-collections": ["public.heap"]}""";
        var database = await servers.PostgresAsync($"{Signals}{Items} create table heap as select 9 id");
        await using var first = await StartAsync(database);
        await database.RunAsync(Insert("execute-snapshot", Heap) + Insert("execute-snapshot", AllItems));
        await ReadToEndAsync(first, database);
        await first.DisposeAsync();
        await using var second = new SourceTaskDriver(new PostgresConnector(), database.CaptureConfig());
        second.Offsets.Add(first.Offsets.Single());
        await second.RestartAsync();
        Assert.Contains("public.heap failed", second.Notices.Warning);

        await database.RunAsync("alter table heap add primary key (id)");
        await second.SignalAsync($$"""{"type": "execute-snapshot", "data": {{Heap}}}""");

        Assert.Equal(["r 9"], await second.ReadChangesAsync(1));
        Assert.Empty(await ReadToEndAsync(second, database));
        Assert.Null(second.Notices.Warning);
        Assert.Null(second.Notices.Snapshot);
    }

    [Fact]
    public async Task The_signal_of_the_manual_reads_the_rows_of_its_condition()
    {
        var database = await servers.PostgresAsync(
            "create table orders (id int primary key); insert into orders values (1000), (1001)");
        await using var driver = await StartAsync(database);

        await database.RunAsync(Assert.Single(Manual.Blocks("connect-databases.md", "sql")));

        Assert.Equal("r 1001", Describe(await ReadToEndAsync(driver, database)));
    }

    [Fact]
    public async Task A_log_signal_writes_its_message_with_the_offset()
    {
        var database = await servers.PostgresAsync(Signals);
        using var log = new LogLines();
        var context = new PluginContext(database.CaptureConfig(("signal.data.collection", "public.signals")));
        await using var driver = new SourceTaskDriver(new PostgresConnector(), context with { Logger = log });
        await driver.StartAsync();

        await database.RunAsync(Insert("log", """{"message": "Reached {}"}"""));

        await driver.ReadAsync(1);
        Assert.Contains("lsn=", Assert.Single(log.Lines, line => line.Contains("Reached {")));
    }

    private static string Insert(string type, string data) =>
        $"insert into signals values (default, '{type}', '{data}');";

    private static string Describe(List<SourceRecord> records) =>
        string.Join(',', records.Select(one => one.Describe()));

    private static async Task<SourceTaskDriver> StartAsync(TestDatabase database, params (string, string)[] configs)
    {
        var driver = new SourceTaskDriver(new PostgresConnector(), database.CaptureConfig(
        [
            ("snapshot.mode", "no_data"), ("signal.data.collection", "public.signals"),
            ("tombstones.on.delete", "false"),
            ("table.exclude.list", "public.signals"), ("incremental.snapshot.chunk.size", "2"), .. configs,
        ]));
        await driver.StartAsync();
        await driver.PollUntilAsync(() => Task.FromResult(driver.Offsets.Count > 0));
        return driver;
    }

    /// <summary>Reads until the stream has caught up and no table is left.</summary>
    private static async Task<List<SourceRecord>> ReadToEndAsync(SourceTaskDriver driver, TestDatabase database)
    {
        var marker = await database.RunAsync("select pg_logical_emit_message(true, 'end', '') - '0/0'");
        var records = await driver.PollUntilAsync(() =>
        {
            var offset = driver.Offsets.Single().Value;
            var hasCaughtUp = offset["lsn"].AsInt64() >= PostgresText.Integer(marker[0]);
            return Task.FromResult(hasCaughtUp && offset["incremental_snapshot_tables"].IsNull);
        });
        return records.FindAll(record => record.Topic != "shop.message");
    }

    private static async Task WriteAsync(TestDatabase database, CancellationToken done)
    {
        const string Next = "nextval('versions')";
        using var endpoint = new PostgresEndpoint(new PluginContext(database.CaptureConfig()));
        await using var connection = await endpoint.ConnectAsync(CancellationToken.None);
        var random = new Random(57);
        for (var count = 0; count < 2000 && !done.IsCancellationRequested; count++)
        {
            var row = $"n = {random.Next(600)}";
            await connection.ExecuteAsync(random.Next(6) switch
            {
                0 => $"delete from items where {row}",
                1 => $"insert into items values ('c', {Next}, {Next}, {Large})",
                2 => $"update items set k = '{"aBcDe"[random.Next(5)]}', v = {Next} where {row}",
                3 => $"update items set body = {Large}, v = {Next} where {row}",
                _ => $"update items set v = {Next} where n % 200 = {random.Next(200)}",
            }, CancellationToken.None);
            await Task.Delay(random.Next(10), CancellationToken.None);
        }
    }
}
