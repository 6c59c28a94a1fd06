using Platform.Connectors.ChangeCapture.Postgres;
using Platform.Connectors.Tests.Databases;
using Platform.Testing.S3;

namespace Platform.Connectors.Tests.ChangeCapture;

[Collection(DatabaseServers.Name), Requires(Need.Databases)]
public sealed class PostgresRecoveryTests(DatabaseServers servers)
{
    private const string Items = "create table items (id int primary key); insert into items values (1);";

    [Fact]
    public async Task Rows_that_share_an_LSN_arrive_exactly_once_wherever_the_task_is_killed()
    {
        const int Rows = 5000;
        var database = await servers.PostgresAsync("create table items (id int primary key)");
        await using var driver = Driver(database, ("snapshot.mode", "no_data"));
        await driver.StartAsync();
        await database.RunAsync(
            $"copy items from stdin;\n{string.Join('\n', Enumerable.Range(0, Rows))}\n\\.\ninsert into items values ({Rows}), ({Rows + 1})");

        var records = await driver.ReadWithKillsAsync(1, 1, 700, Rows - 703, 1, 1, 1);

        Assert.Equal(records[0].SourceOffset!["lsn"], records[1].SourceOffset!["lsn"]);
        Assert.Equal(Enumerable.Range(0, Rows + 2).Select(id => $"c {id}"), records.Select(record => record.Describe()));
    }

    [Fact]
    public async Task A_task_resumes_between_the_records_of_one_change()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = Driver(database, ("provide.transaction.metadata", "true"));
        await driver.StartAsync();
        await database.RunAsync("update items set id = 2; insert into items values (3)");

        var records = await driver.ReadWithKillsAsync(1, 1, 1, 1, 1, 1, 1, 1, 1);

        Assert.Equal(["r 1", "BEGIN null", "d 1", "tombstone", "c 2", "END 2", "BEGIN null", "c 3", "END 1"], records.Select(record =>
            record.Topic == "shop.transaction" ? $"{record.Value.Value["status"]} {record.Value.Value["event_count"]}" : record.Describe()));
    }

    [Fact]
    public async Task An_interrupted_snapshot_resumes_and_each_change_is_in_the_snapshot_or_in_the_stream()
    {
        var database = await servers.PostgresAsync("""
            create table a (k text collate "und-x-icu", n int, v int, primary key (k, n)); create table b (id int primary key);
            insert into a values ('a', 1, 0), ('B', 9, 0), ('B', 10, 0), ('c', 1, 0), ('D', 1, 0); insert into b values (1)
            """);
        await using var driver = Driver(database, ("tombstones.on.delete", "false"));
        await driver.StartAsync();
        Assert.Equal(["r a|1|0", "r B|9|0"], await driver.ReadChangesAsync(2));
        await driver.CommitAsync();
        await database.RunAsync("update a set v = 1; insert into b values (2); update a set k = 'A' where k = 'c'; update a set k = 'e' where k = 'a'");
        await driver.RestartAsync();
        Assert.Equal(["r B|10|1"], await driver.ReadChangesAsync(1));
        await driver.CommitAsync();
        await database.RunAsync("update a set v = 2 where n = 10 or k = 'D'");
        await driver.RestartAsync();
        await database.RunAsync("insert into b values (3)");

        var records = await driver.ReadWithKillsAsync(5, 2, 3);

        Assert.Equal(["r D|1|2", "r e|1|1", "r 1", "r 2", "u a|1|1", "u B|9|1", "c A|1|1", "d a|1|null", "u B|10|2", "c 3"], records.Select(r => r.Describe()));
    }

    [Fact]
    public async Task A_row_that_is_deleted_after_an_uncommitted_snapshot_has_delivered_it_gets_its_delete_event()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = new SourceTaskDriver(new PostgresConnector(), database.CaptureConfig());
        await driver.StartAsync();
        await driver.ReadAsync(1);
        await database.RunAsync("delete from items");
        await driver.RestartAsync();

        Assert.Equal(["d 1", "tombstone"], await driver.ReadChangesAsync(2));
    }

    [Theory]
    [InlineData("", "does not exist")]
    [InlineData("select pg_create_logical_replication_slot(current_database(), 'pgoutput')", "recreated")]
    public async Task A_lost_slot_fails_every_start_until_a_new_snapshot_is_allowed(string afterLoss, string reason)
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = Driver(database);
        await driver.StartAsync();
        await driver.ReadAsync(1);
        await driver.CommitAsync();
        await driver.DisposeAsync();
        await database.RunAsync($"""
            select pg_terminate_backend(active_pid, 30000) from pg_replication_slots where slot_name = current_database();
            select pg_drop_replication_slot(current_database()); insert into items values (2); {afterLoss}
            """);

        var error = await Assert.ThrowsAsync<ConnectException>(driver.StartAsync);

        Assert.Matches($"slot {database.Name} .*{reason}.* position [0-9A-F]+/[0-9A-F]+ .*Reset .*offsets.*snapshot.mode=when_needed", error.Message);
        Assert.Equal(error.Message, (await Assert.ThrowsAsync<ConnectException>(driver.StartAsync)).Message);
        await using var recovering = Driver(database, ("snapshot.mode", "when_needed"));
        recovering.Offsets.Add(driver.Offsets.Single());
        await recovering.StartAsync();
        Assert.Equal(["r 1", "r 2"], await recovering.ReadChangesAsync(2));
    }

    [Fact]
    public async Task Resetting_the_offsets_starts_with_a_snapshot_and_without_older_changes()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = new SourceTaskDriver(new PostgresConnector(), database.CaptureConfig());
        await driver.StartAsync();
        await driver.ReadAsync(1);
        await database.RunAsync("insert into items values (2)");

        driver.Offsets.Clear();

        await driver.RestartAsync();
        await database.RunAsync("insert into items values (3)");
        Assert.Equal(["r 1", "r 2", "c 3"], await driver.ReadChangesAsync(3));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_task_continues_after_the_last_polled_record_when_the_server_is_back()
    {
        var database = await servers.PostgresAsync(Items);
        await using var driver = Driver(database);
        await driver.StartAsync();
        await database.RunAsync("insert into items values (2)");
        await driver.ReadAsync(2);

        await database.Server.KillAsync();
        try
        {
            await Assert.ThrowsAsync<RetriableException>(() => driver.ReadAsync(1));
            await Assert.ThrowsAsync<RetriableException>(driver.PollAsync);
            Assert.Empty(await TaskDriver.ValidateAsync(new PostgresConnector(), database.CaptureConfig()));
        }
        finally
        {
            await database.Server.StartAgainAsync();
        }
        await database.RunAsync("insert into items values (3)");

        Assert.Equal(["c 3"], await driver.ReadChangesAsync(1));
    }

    [Fact]
    public async Task A_task_stops_when_its_cancel_request_overtakes_the_start_of_the_stream()
    {
        const int CancelRequestBytes = 16;
        var database = await servers.PostgresAsync(Items);
        var starting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var wire = new TroubledWire(database.Server.Port);
        wire.OnUp = bytes => _ = bytes.Span.IndexOf("START_REPLICATION"u8) >= 0 && starting.TrySetResult();
        wire.Up = async (total, stop) =>
        {
            // An idle server ignores a cancel request, so dropping it has the same effect.
            if (total == CancelRequestBytes && cancelled.TrySetResult())
                return false;
            if (starting.Task.IsCompleted)
                await cancelled.Task.WaitAsync(stop);
            return true;
        };
        var driver = Driver(database, ("database.port", $"{wire.Endpoint.Port}"), ("database.sslmode", "disable"), ("slot.drop.on.stop", "true"));
        await driver.StartAsync();
        await driver.ReadAsync(1);
        await starting.Task.WaitAsync(TimeSpan.FromMinutes(1));

        await driver.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Empty(await database.RunAsync("select 1 from pg_replication_slots where database = current_database()"));
    }

    private static SourceTaskDriver Driver(TestDatabase database, params (string, string)[] configs) =>
        new(new PostgresConnector(), database.CaptureConfig(configs)) { IsExactlyOnce = true };
}
