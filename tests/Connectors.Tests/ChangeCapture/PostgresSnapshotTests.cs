using Platform.Connectors.ChangeCapture.Postgres;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture;

/// <summary>A snapshot has every captured row, with the key and the values that the log gives it.</summary>
[Collection(DatabaseServers.Name), Requires(Need.Databases)]
public sealed class PostgresSnapshotTests(DatabaseServers servers)
{
    private const string Pairs = "create table t (a int not null, b int not null); insert into t values (1, 2);";
    private const string Full = "alter table t replica identity full";
    private const string ByIndex = "alter table t replica identity using index i";

    [Theory]
    [InlineData($"create unique index i on t (b, a); create unique index h on t (a); {ByIndex}", "2|1")]
    [InlineData($"create unique index on t (b) include (a); {Full}", "2")]
    [InlineData($"create unique index on t (b); alter table t add primary key (a); {Full}", "1")]
    [InlineData($"create unique index on t (b) where a > 0; create unique index on t (a, abs(b)); {Full}", null)]
    public async Task A_unique_index_gives_the_key_unless_there_is_a_primary_key(string indexes, string? key)
    {
        var database = await servers.PostgresAsync(Pairs + indexes);
        await using var driver = await StartAsync(database);
        await database.RunAsync("delete from t");

        Assert.All(await driver.ReadAsync(3),
            record => Assert.Equal(key, record.Key.Value.IsNull ? null : DriverExtensions.Columns(record.Key.Value)));
    }

    [Theory]
    [InlineData($"alter table t add primary key (a); create unique index i on t (b); {ByIndex}", "replica identity")]
    [InlineData("alter table t add c int generated always as (b) stored, add primary key (a, c)", "generated column c")]
    public async Task A_change_whose_key_is_not_in_the_log_fails_the_task(string key, string cause)
    {
        var database = await servers.PostgresAsync(Pairs + key);
        await using var driver = await StartAsync(database);
        await database.RunAsync("delete from t");

        Assert.Contains(cause, (await Assert.ThrowsAsync<ConnectException>(() => driver.ReadAsync(2))).Message);
    }

    [Fact]
    public async Task A_change_keeps_its_key_if_the_column_is_renamed_later()
    {
        var database = await servers.PostgresAsync($"{Pairs} alter table t add primary key (b); {Full}");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"));
        await database.RunAsync("begin; delete from t; alter table t rename b to c; commit");

        Assert.Equal(2, (await driver.ReadAsync(1))[0].Key.Value["b"].AsInt64());
    }

    [Fact]
    public async Task A_resumed_snapshot_reads_newly_included_tables_and_repeats_nothing()
    {
        var database = await servers.PostgresAsync("""
            create table a (id int primary key); create table b (id int primary key);
            create table c (id int primary key);
            insert into a values (10), (11); insert into b values (20); insert into c values (30), (31)
            """);
        await using var first = await StartAsync(database, ("table.include.list", "public.b,public.c"));
        Assert.Equal(["r 20", "r 30"], await first.ReadChangesAsync(2));
        await first.CommitAsync();
        await first.DisposeAsync();
        await database.RunAsync("insert into a values (12); insert into b values (21)");
        await using var second = Driver(database);
        second.Offsets.Add(first.Offsets.Single());
        await second.RestartAsync();

        var records = await second.ReadWithKillsAsync(2, 3);

        Assert.Equal(["r 31", "r 10", "r 11", "r 12", "c 21"], records.Select(record => record.Describe()));
    }

    [Fact]
    public async Task A_snapshot_continues_at_an_offset_that_has_only_its_table_and_key()
    {
        var database = await servers.PostgresAsync(
            $"{Pairs} create table u (id int primary key); insert into u values (1), (2), (3)");
        await using var driver = await StartAsync(database);
        var record = (await driver.ReadAsync(1))[0];
        driver.Offsets[record.SourcePartition!] = new OffsetMap(("lsn", record.SourceOffset!["lsn"]),
            ("snapshot", "INITIAL"), ("snapshot_table", "public.u"), ("snapshot_key_0", "1"));
        await driver.RestartAsync();
        await database.RunAsync("insert into t values (3, 4)");

        Assert.Equal(["r 2", "r 3", "c 3|4"], (await driver.ReadWithKillsAsync(1, 2)).Select(one => one.Describe()));
    }

    [Theory]
    [InlineData("create policy p on t using (true)", true)]
    [InlineData("create policy p on t using (a > 1); create policy q on t using (current_user <> 'guest')", true)]
    [InlineData("create policy p on t using (true); create policy q on t as restrictive using (a > 1)", false)]
    [InlineData("create policy p on t to postgres using (true)", false)]
    public async Task Column_grants_are_enough_and_row_security_must_allow_all_rows(string policies, bool isAllowed)
    {
        var database = await servers.PostgresAsync(
            $"{Pairs} create publication dbz_publication for table t;"
            + $"alter table t enable row level security; {policies}");
        var user = database.Name;
        await database.RunAsync($"create user {user} replication password 'secret'; grant select (a) on t to {user}");
        await using var driver = await StartAsync(database, ("database.user", user), ("column.exclude.list", ".*b"));

        if (isAllowed)
            Assert.Equal(["r 1"], await driver.ReadChangesAsync(1));
        else
            Assert.Contains("BYPASSRLS", (await Record.ExceptionAsync(() => driver.ReadAsync(1)))?.Message);
    }

    [Theory]
    [InlineData("public.part", "false", "shop.public.part")]
    [InlineData(@"public.other,public.part_\d{1\,2}", "true", "shop.public.part_1")]
    public async Task An_included_table_is_read_whatever_name_the_log_gives_it(
        string list, string viaRoot, string topic)
    {
        var database = await servers.PostgresAsync("""
            create table part (id int primary key) partition by range (id);
            create table part_1 partition of part default; insert into part values (1)
            """);
        await using var driver =
            await StartAsync(database, ("table.include.list", list), ("publish.via.partition.root", viaRoot));

        Assert.Equal(topic, (await driver.ReadAsync(1))[0].Topic);
        if (viaRoot == "false")
            await Eventually.TrueAsync(() => driver.Notices.Warning?.Contains("publish.via.partition.root") == true);
    }

    [Fact]
    public async Task Values_agree_under_publication_filters_and_initial_statements()
    {
        const string Insert = """
            insert into t select i, '[0:1]={7,8}', '[2026-01-31 00:00Z,)', '\x0001', E'é\t\n\\N\r\b\f\x0b\\', '\N', 'x'
            from generate_series(1, 2) i;
            """;
        var database = await servers.PostgresAsync($"""
            create table t (id int, list int[], span tstzrange, data bytea, note text, word text, secret text); {Insert}
            create publication dbz_publication for table t (id, list, span, data, note, word) where (id > 1)
            """);
        await using var driver = await StartAsync(database,
            ("database.initial.statements", "set timezone = 'Asia/Tokyo'; set bytea_output = escape"));
        await database.RunAsync(Insert);

        var rows = (await driver.ReadAsync(2)).Select(record => record.Value.Value["after"]).ToList();

        Assert.Equal(DriverExtensions.Columns(rows[1]), DriverExtensions.Columns(rows[0]));
        Assert.Equal(Value.FromArray(7, 8), rows[0]["list"]);
    }

    [Fact]
    public async Task A_large_table_continues_after_a_stop_and_after_a_lost_connection()
    {
        const int Rows = 400;
        var database = await servers.PostgresAsync($"""
            create table t (id int primary key, body text);
            insert into t select i, repeat('x', 100000) from generate_series(1, {Rows}) i
            """);
        await using var driver = await StartAsync(database, ("snapshot.fetch.size", "2"));
        var records = await driver.ReadWithKillsAsync(3);
        records.AddRange(await driver.ReadAsync(3));

        await database.RunAsync("select pg_terminate_backend(pid) from pg_stat_activity where query like 'COPY%'");

        while (records.Count < Rows)
        {
            await Eventually.SucceedAsync(
                async () => records.AddRange(await driver.ReadAsync(1)), error => error is RetriableException);
        }
        Assert.Equal(Enumerable.Range(1, Rows), records.Select(record => (int)record.Key.Value["id"].AsInt64()));
    }

    [Fact]
    public async Task A_generated_column_in_a_configured_key_fails_the_task()
    {
        var database = await servers.PostgresAsync($"{Pairs} alter table t add c int generated always as (b) stored");
        await using var driver = await StartAsync(database, ("message.key.columns", "public.t:a,c"));
        await database.RunAsync("insert into t values (3, 4)");

        Assert.Contains("generated column c", (await Record.ExceptionAsync(() => driver.ReadAsync(2)))?.Message);
    }

    [Fact]
    public async Task A_unique_index_outside_the_replica_identity_is_not_the_key()
    {
        var database = await servers.PostgresAsync(
            $"{Pairs} create unique index i on t (b); create unique index h on t (a); {ByIndex}");
        await using var driver = await StartAsync(database, ("column.exclude.list", ".*b"));
        await database.RunAsync("delete from t");

        Assert.All(await driver.ReadAsync(2), record => Assert.True(record.Key.Value.IsNull));
    }

    [Fact]
    public async Task A_skipped_row_is_reported_with_its_key_and_a_misspelled_key_with_a_warning()
    {
        var database = await servers.PostgresAsync("""
            create table t (id int, card text, v numeric, primary key (id, card));
            insert into t values (7, 'a', 'NaN'), (8, 'b', 1)
            """);
        await using var driver = await StartAsync(database, ("column.mask.with.3.chars", ".*card"),
            ("event.processing.failure.handling.mode", "warn"), ("message.key.columns", "public.t:typo"));

        await driver.ReadAsync(1);

        Assert.EndsWith("The row has id=7, card=[hidden].", Assert.Single(driver.Errors).Message);
        Assert.Contains("message.key.columns matches no column of public.t", driver.Notices.Warning);
    }

    private static SourceTaskDriver Driver(TestDatabase database, params (string, string)[] configs) =>
        new(new PostgresConnector(), database.CaptureConfig(configs)) { IsExactlyOnce = true };

    private static async Task<SourceTaskDriver> StartAsync(TestDatabase database, params (string, string)[] configs)
    {
        var driver = Driver(database, configs);
        await driver.StartAsync();
        return driver;
    }
}
