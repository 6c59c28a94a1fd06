using Platform.Connectors.ChangeCapture.Postgres;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture;

[Collection(DatabaseServers.Name), Requires(Need.Databases)]
public sealed class PostgresCaptureTests(DatabaseServers servers)
{
    private const string Items = "create table items (id int primary key, name text); insert into items values (1, 'one');";

    [Theory, Requires(Need.ConnectRecordings)]
    [InlineData("postgres-types", "postgres")]
    [InlineData("postgres-types-string-connect", "postgres")]
    [InlineData("postgres-types-double-isostring", "postgres")]
    [InlineData("postgres-changes", "postgres-changes")]
    public async Task Records_equal_those_of_Debezium(string name, string scripts)
    {
        var recording = new Recording(name);
        var database = await servers.PostgresAsync(Recording.Script($"{scripts}-before"), recording["database.dbname"]);
        await using var driver = new SourceTaskDriver(new PostgresConnector(), recording.ConfigFor(database));
        await driver.StartAsync();

        var snapshot = await driver.ReadAsync(recording.SnapshotSize);
        await database.RunAsync(Recording.Script($"{scripts}-after"));

        await recording.AssertEqualAsync([.. snapshot, .. await driver.ReadAsync(recording.Records.Count - snapshot.Count)]);
    }

    [Fact]
    public async Task Values_outside_the_range_of_dotnet_types_are_exact()
    {
        const string Row = "'0044-03-15 BC', '24:00', '12345-06-07 08:09:10.5+00', 'infinity', 1e40, '-1 year 3 days -00:00:01.5'";
        var database = await servers.PostgresAsync(
            $"create table t (d date, t time, z timestamptz(1), e date, n numeric, i interval); insert into t values ({Row})");
        await using var driver = await StartAsync(database, ("decimal.handling.mode", "string"), ("interval.handling.mode", "string"));
        await database.RunAsync($"insert into t values ({Row})");

        var expected = $"-735160|86400000000|+12345-06-07T08:09:10.5Z|{int.MaxValue}|1{new string('0', 40)}|P-1Y0M3DT0H0M-1.5S";
        Assert.Equal([$"r {expected}", $"c {expected}"], await driver.ReadChangesAsync(2));
    }

    [Theory]
    [InlineData("numeric", "'NaN'", "decimal.handling.mode")]
    [InlineData("int[]", "'{{1},{2}}'", "dimensions")]
    public async Task A_value_that_a_record_cannot_hold_follows_the_error_tolerance(string type, string value, string hint)
    {
        var database = await servers.PostgresAsync($"create table t (id int primary key, v {type}); insert into t values (1, null), (2, {value}), (3, null)");
        await using (var strict = await StartAsync(database))
        {
            Assert.Equal(["r 1|null"], await strict.ReadChangesAsync(1));
            Assert.Contains("public.t.v", (await Assert.ThrowsAsync<ConnectException>(() => strict.ReadAsync(1))).Message);
        }
        await using var tolerant = await StartAsync(database, ("errors.tolerance", "all"));

        Assert.Equal(["r 1|null", "r 3|null"], await tolerant.ReadChangesAsync(2));
        Assert.Contains(hint, Assert.Single(tolerant.Errors).Message);
    }

    [Fact]
    public async Task Changes_that_wait_in_the_log_keep_the_columns_that_they_had()
    {
        var database = await servers.PostgresAsync("create table t (id int primary key, rate numeric(36, 18), note text)");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"));
        await driver.DisposeAsync();
        await database.RunAsync("""
            insert into t values (1, 1.5, null); delete from t;
            alter table t alter rate type numeric(38, 20), alter note set not null;
            insert into t values (2, 1.5, 'x')
            """);
        await driver.RestartAsync();

        var changes = await driver.ReadChangesAsync(4);

        Assert.Equal(["c 1|1.500000000000000000|null", "c 2|1.50000000000000000000|x"], [changes[0], changes[3]]);
    }

    [Fact]
    public async Task Filters_masks_and_key_columns_apply_to_the_snapshot_and_the_log()
    {
        const string Insert = "insert into other values (1); insert into \"My People\" values (default, 'test', 'secret', 'test', 'abcdef', 'hidden');";
        var database = await servers.PostgresAsync(
            $"create table other (id int); create table \"My People\" (id serial primary key, email text, pin text, name varchar(12), note text, x text); "
            + Insert);
        await using var driver = await StartAsync(database, ("table.whitelist", "public.my.*"), ("column.exclude.list", ".*\\.x"),
            ("publication.autocreate.mode", "filtered"), ("message.key.columns", "public.My People:note,id"), ("column.mask.with.3.chars", ".*pin"),
            ("column.mask.hash.SHA-256.with.salt.CzQMA0cB5K", ".*name"), ("column.truncate.to.2.chars", ".*email"));
        await database.RunAsync(Insert);

        var records = await driver.ReadAsync(2);

        Assert.Equal(["r 1|te|***|8e68c68edbba|abcdef", "c 2|te|***|8e68c68edbba|abcdef"], records.Select(record => record.Describe()));
        Assert.Equal(("shop.public.My_People", "abcdef|2"), (records[1].Topic, DriverExtensions.Columns(records[1].Key.Value)));
        Assert.Equal(["My People"], await database.RunAsync("select tablename from pg_publication_tables"));
    }

    [Theory]
    [InlineData("false", "shop.public.part_1")]
    [InlineData("true", "shop.public.part")]
    public async Task A_partition_has_the_same_topic_in_the_snapshot_and_the_log(string viaRoot, string topic)
    {
        var database = await servers.PostgresAsync(
            "create table part (id int primary key) partition by range (id); create table part_1 partition of part default; insert into part values (1)");
        await using var driver = await StartAsync(database, ("publish.via.partition.root", viaRoot));
        await database.RunAsync("insert into part values (2)");

        Assert.Equal([(topic, "r 1"), (topic, "c 2")], (await driver.ReadAsync(2)).Select(record => (record.Topic, record.Describe())));
    }

    [Fact]
    public async Task Heartbeats_run_their_query()
    {
        var database = await servers.PostgresAsync("create table beats (n int)");
        await using var driver = await StartAsync(database,
            ("heartbeat.interval.ms", "50"), ("heartbeat.action.query", "insert into beats values (1)"), ("table.exclude.list", "public.beats"));

        Assert.All(await driver.ReadAsync(2), record => Assert.Equal("__debezium-heartbeat.shop", record.Topic));
        Assert.Equal(["t"], await database.RunAsync("select count(*) >= 2 from beats"));
    }

    [Fact]
    public async Task The_slot_of_idle_tables_releases_the_log_of_other_databases()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = await StartAsync(database, ("status.update.interval.ms", "50"));
        await driver.ReadAsync(1);
        var other = await servers.PostgresAsync(Items);
        var end = (await other.RunAsync("select pg_current_wal_lsn()"))[0];

        var records = await driver.PollUntilAsync(async () =>
            await database.RunAsync($"select confirmed_flush_lsn >= '{end}' from pg_replication_slots where slot_name = '{database.Name}'") is ["t"]);

        Assert.Empty(records);
    }

    [Theory]
    [InlineData("always", "r 1|one,r 2|two,c 3|three")]
    [InlineData("initial", "c 2|two,c 3|three")]
    public async Task The_snapshot_mode_decides_what_follows_a_restart(string mode, string expected)
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = await StartAsync(database, ("snapshot.mode", mode));
        await driver.ReadAsync(1);
        await driver.CommitAsync();
        await database.RunAsync("insert into items values (2, 'two')");
        await driver.RestartAsync();
        await database.RunAsync("insert into items values (3, 'three')");

        Assert.Equal(expected.Split(','), await driver.ReadChangesAsync(expected.Split(',').Length));
    }

    [Theory]
    [InlineData("snapshot.mode", "initial_only")]
    [InlineData("slot.drop.on.stop", "true")]
    public async Task A_connector_can_run_without_leaving_a_slot(string name, string value)
    {
        var database = await servers.PostgresAsync(Items);
        await using (var driver = await StartAsync(database, (name, value)))
            Assert.Equal(["r 1|one"], await driver.ReadChangesAsync(1));

        Assert.Empty(await database.RunAsync("select 1 from pg_replication_slots where database = current_database()"));
    }

    [Theory]
    [InlineData("database.password", "wrong")]
    [InlineData("database.dbname", "missing")]
    [InlineData("slot.name", "No Slot")]
    [InlineData("schema.exclude.list", "other")]
    [InlineData("column.mask.with.many.chars", "public.items.name")]
    [InlineData("snapshot.select.statement.overrides", "public.items")]
    public async Task Validation_names_the_wrong_config(string name, string value)
    {
        var config = (await servers.PostgresAsync()).CaptureConfig(("schema.include.list", "public"), (name, value));

        Assert.Equal(name, Assert.Single(await TaskDriver.ValidateAsync(new PostgresConnector(), config)).Key);
    }

    private static async Task<SourceTaskDriver> StartAsync(TestDatabase database, params (string, string)[] configs)
    {
        var driver = new SourceTaskDriver(new PostgresConnector(), database.CaptureConfig(configs));
        await driver.RestartAsync();
        return driver;
    }
}
