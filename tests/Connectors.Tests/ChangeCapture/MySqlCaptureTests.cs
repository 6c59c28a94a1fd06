using System.Security.Cryptography.X509Certificates;
using Platform.Connectors.ChangeCapture.MySql;
using Platform.Connectors.Tests.Databases;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.ChangeCapture;

[Collection(DatabaseServers.Name), Requires(Need.Databases)]
public sealed class MySqlCaptureTests(DatabaseServers servers)
{
    private const string Items = "create table items (id int primary key); insert into items values (1);";

    [Fact, Requires(Need.ConnectRecordings)]
    public async Task Records_equal_those_of_Debezium()
    {
        var recording = new Recording("mariadb-types");
        recording.ClearTableChanges();
        var database = await servers.MariaDbAsync(Recording.Script("mariadb-before"), "shop");
        await using var driver = new SourceTaskDriver(new MariaDbConnector(), recording.ConfigFor(database));
        await driver.StartAsync();

        var snapshot = await driver.ReadAsync(recording.SnapshotSize);
        await database.RunAsync(Recording.Script("mariadb-after"));

        await recording.AssertEqualAsync([.. snapshot, .. await driver.ReadAsync(recording.Records.Count - snapshot.Count)]);
    }

    [Fact]
    public async Task The_binlog_gives_the_same_records_as_the_snapshot()
    {
        var database = await servers.MariaDbAsync("""
            create table t (id int primary key, y year, b bit(64), i mediumint, u int unsigned, u8 bigint unsigned, f float, n decimal(30, 12), m decimal(4, 4),
              t1 time(1), t3 time(3), t5 time(5), dt datetime(2), g polygon, c char(200) charset utf8mb4, cyr varchar(9) charset cp1251,
              wide text charset utf16, e enum('ä', 'it''s') charset latin1 default 'it''s', k binary(3), x uuid, ip inet6, big longblob, z int default -1);
            insert into t values (1, 1901, 18446744073709551615, -8388608, 4294967295, 18446744073709551615, 1.2345678, -1000000000.000000001, -0.0001,
              '-00:00:00.1', '-01:02:03.004', '838:59:58.12345', '0001-01-01 23:59:59.99', polygonfromtext('polygon((0 0,1 1,1 0,0 0))', 4326), '😀', 'Привет',
              '😀', 'ä', x'000100', '123e4567-e89b-12d3-a456-426655440000', '2001:db8::1', repeat('a', 70000), 0)
            """);
        await using var driver = await StartAsync(database, ("bigint.unsigned.handling.mode", "precise"));
        var snapshot = (await driver.ReadAsync(1))[0].Value;

        await database.RunAsync("delete from t");

        var logged = (await driver.ReadAsync(1))[0].Value;
        Assert.Equal(DriverExtensions.Columns(snapshot.Value["after"]), DriverExtensions.Columns(logged.Value["before"]));
        Assert.Equal(snapshot.Schema, logged.Schema);
        Assert.Equal("1.2345678|18446744073709551615|-100000", $"{logged.Value["before"]["f"]}|{logged.Value["before"]["u8"]}|{logged.Value["before"]["t1"]}");
    }

    [Fact]
    public async Task A_task_resumes_exactly_within_a_transaction_and_across_binlog_files()
    {
        var database = await servers.MariaDbAsync(Items);
        await using var driver = await StartAsync(database, ("skipped.operations", "none"));
        await database.RunAsync("""
            begin; insert into items select seq from seq_2_to_4000; update items set id = 0 where id = 1; commit;
            flush binary logs; truncate items; insert into items values (7)
            """);

        var records = await driver.ReadWithKillsAsync(1, 1, 2500, 1498, 1, 1, 1, 1, 1);

        Assert.Equal(["r 1", .. Enumerable.Range(2, 3999).Select(id => $"c {id}"), "d 1", "tombstone", "c 0", "t", "c 7"], records.Select(r => r.Describe()));
    }

    [Fact]
    public async Task An_interrupted_snapshot_resumes_and_each_change_is_in_the_snapshot_or_in_the_stream()
    {
        var database = await servers.MariaDbAsync("""
            create table a (k varchar(5), n int, v int, primary key (k, n)); create table b (id int primary key);
            insert into a values ('a', 1, 0), ('B', 9, 0), ('B', 10, 0), ('c', 1, 0)
            """);
        await using var driver = await StartAsync(database);
        Assert.Equal(["r a|1|0", "r B|9|0"], await driver.ReadChangesAsync(2));
        await driver.CommitAsync();
        await database.RunAsync("update a set v = 1; insert into b values (1)");
        await driver.RestartAsync();
        await database.RunAsync("insert into b values (2)");

        var records = await driver.ReadWithKillsAsync(3, 1, 2);

        Assert.Equal(["r B|10|1", "r c|1|1", "r 1", "u a|1|1", "u B|9|1", "c 2"], records.Select(record => record.Describe()));
    }

    [Fact]
    public async Task Changes_that_wait_in_the_binlog_keep_their_columns_and_a_boolean_stays_one_after_a_restart()
    {
        var database = await servers.MariaDbAsync(Items);
        await using var driver = await StartAsync(database);
        await database.RunAsync("alter table items add f boolean; insert into items values (2, true), (3, false); drop table items");

        var records = await driver.ReadWithKillsAsync(2, 1);

        Assert.Equal(["r 1", "c 2|true", "c 3|false"], records.Select(record => record.Describe()));
    }

    [Theory]
    [InlineData("binlog_format = statement", "binlog_format=ROW")]
    [InlineData("binlog_row_image = minimal", "binlog_row_image=FULL")]
    public async Task A_change_that_the_binlog_does_not_fully_describe_fails_the_task(string variable, string advice)
    {
        var database = await servers.MariaDbAsync("create table t (id int primary key, v int); insert into t values (1, 1)");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"));

        await database.RunAsync($"set {variable}; update t set v = 2");

        Assert.Contains(advice, (await Assert.ThrowsAsync<ConnectException>(() => driver.ReadAsync(1))).Message);
    }

    [Fact]
    public async Task A_purged_binlog_fails_the_task_until_a_new_snapshot_is_allowed()
    {
        var database = await servers.MariaDbAsync(Items);
        var purged = KeyValuePair.Create(new OffsetMap(("server", "shop")), new OffsetMap(("file", "bin.000000"), ("pos", 4)));
        await using var strict = new SourceTaskDriver(new MySqlCaptureConnector(), ConfigFor(database));
        await using var recovering = new SourceTaskDriver(new MySqlCaptureConnector(), ConfigFor(database, ("snapshot.mode", "when_needed")));
        strict.Offsets.Add(purged);
        recovering.Offsets.Add(purged);

        Assert.Matches("purged.*bin.000000:4.*when_needed", (await Assert.ThrowsAsync<ConnectException>(strict.StartAsync)).Message);
        await recovering.StartAsync();
        Assert.Equal(["r 1"], await recovering.ReadChangesAsync(1));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_task_continues_after_the_last_polled_record_when_the_server_is_back()
    {
        var database = await servers.MariaDbAsync(Items);
        await using var driver = await StartAsync(database);
        await database.RunAsync("insert into items values (2)");
        await driver.ReadAsync(2);

        await database.Server.KillAsync();
        try
        {
            await Assert.ThrowsAsync<RetriableException>(() => driver.ReadAsync(1));
            await Assert.ThrowsAsync<RetriableException>(driver.PollAsync);
        }
        finally
        {
            await database.Server.StartAgainAsync();
        }
        await database.RunAsync("insert into items values (3)");

        Assert.Equal(["c 3"], await driver.ReadChangesAsync(1));
    }

    [Fact]
    public async Task Validation_names_the_server_variable_that_is_missing()
    {
        var database = await servers.MariaDbAsync("set global binlog_row_metadata = minimal");

        var errors = await TaskDriver.ValidateAsync(new MySqlCaptureConnector(), ConfigFor(database));

        await database.RunAsync("set global binlog_row_metadata = full");
        Assert.Contains("binlog_row_metadata=FULL", Assert.Single(errors).Message);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task Both_connections_verify_the_server_and_an_event_may_span_packets()
    {
        var directory = Directory.CreateTempSubdirectory("tls-").FullName;
        var authority = new TestAuthority();
        var certificate = authority.Issue("CN=localhost");
        await File.WriteAllTextAsync($"{directory}/server.pem",
            $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        await File.WriteAllTextAsync($"{directory}/ca.pem", authority.Certificate.ExportCertificatePem());
        await File.WriteAllTextAsync($"{directory}/other.pem", new TestAuthority().Certificate.ExportCertificatePem());
        await using var server = await MariaDbServer.StartAsync(
            $"--ssl-cert={directory}/server.pem", $"--ssl-key={directory}/server.pem", "--max-allowed-packet=64M");
        var database = new TestDatabase(server, await server.CreateDatabaseAsync("create table t (v longtext); alter user tester require ssl"));
        await using var driver = await StartAsync(database, ("database.ssl.mode", "verify_ca"), ("database.ssl.truststore", $"{directory}/ca.pem"));
        await database.RunAsync("insert into t values (repeat('a', 20000000))");

        Assert.Equal(20_000_000, (await driver.ReadAsync(1))[0].Value.Value["after"]["v"].AsString().Length);
        await Assert.ThrowsAsync<ConfigException>(() =>
            StartAsync(database, ("database.ssl.mode", "verify_ca"), ("database.ssl.truststore", $"{directory}/other.pem")));
        Directory.Delete(directory, recursive: true);
    }

    private static Config ConfigFor(TestDatabase database, params (string, string)[] configs) =>
        database.CaptureConfig([("include.schema.changes", "false"), .. configs]);

    private static async Task<SourceTaskDriver> StartAsync(TestDatabase database, params (string, string)[] configs)
    {
        var driver = new SourceTaskDriver(new MySqlCaptureConnector(), ConfigFor(database, configs)) { IsExactlyOnce = true };
        await driver.StartAsync();
        return driver;
    }
}
