using System.Buffers.Binary;
using System.IO.Hashing;
using Platform.Connectors.ChangeCapture.MySql;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

// Each test follows the advice of an error, and compares the data.
public abstract partial class BinlogTests
{
    [Fact]
    public async Task After_a_corrupt_event_an_offset_reset_delivers_all_rows()
    {
        const string Marker = "a value that gets corrupted";
        var database = await CreateAsync("flush binary logs; create table t (id int primary key, note text)");
        await using var driver = await StartAsync(database);
        await database.RunAsync("insert into t values (1, 'a')");
        await driver.ReadAsync(1);
        await driver.StopAsync();
        await database.RunAsync($"insert into t values (2, '{Marker}')");
        await CorruptAsync(database, Marker);
        try
        {
            await driver.RestartAsync();
            var error = await Assert.ThrowsAsync<ConnectException>(() => driver.ReadAsync(1));
            Assert.Contains("reset the connector's offsets", error.Message);

            driver.Offsets.Clear();
            await driver.RestartAsync();

            Assert.Equal(["r 1|a", $"r 2|{Marker}"], await ReadWithKillsAsync(driver, 2));
            await database.RunAsync("insert into t values (3, 'c')");
            Assert.Equal(["c 3|c"], await driver.ReadChangesAsync(1));
        }
        finally
        {
            await driver.DisposeAsync();
            await PurgeAsync(database);
        }
    }

    [Fact]
    public async Task After_rows_in_an_unsupported_event_an_offset_reset_delivers_them()
    {
        var database = await CreateAsync($"flush binary logs; {Items}");
        await using var driver = await StartAsync(database);
        await driver.ReadAsync(1);
        await driver.StopAsync();
        await database.RunAsync(Insert(2, 2));

        await ChangeLastRowEventAsync(database, EventType.LastUnsupportedRows);
        await driver.RestartAsync();

        await AssertResetDeliversBothRowsAsync(database, driver, "which is not supported. Reset the connector's");
    }

    [Fact]
    public async Task A_filter_finds_a_semicolon_in_the_advised_spelling()
    {
        var database = await CreateAsync(
            "create table t (id int primary key, v text); insert into t values (1, 'a'), (2, ';')");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"));
        var error = await Assert.ThrowsAsync<ConnectException>(() => driver.SignalAsync(SignalFor("v = ';'")));
        Assert.Contains("CHAR(59)", error.Message);

        await driver.SignalAsync(SignalFor("v = CHAR(59)"));

        Assert.Equal(["r 2|;"], await driver.ReadChangesAsync(1));
    }

    [Theory]
    [InlineData("(1, 7), (2, 7)", "is not unique. Name another surrogate key")]
    [InlineData("(1, 7), (2, null)", "is NULL in some rows. Name another surrogate key")]
    public async Task Another_surrogate_key_delivers_all_rows(string rows, string advice)
    {
        var database = await CreateAsync($"create table t (id int, n int); insert into t values {rows}");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"));
        Task SnapshotAsync(string key) => driver.SignalAsync(
            $$$"""{"type": "execute-snapshot", "data": {"data-collections": [".*"], "surrogate-key": "{{{key}}}"}}""");

        await SnapshotAsync("n");
        Assert.Empty(await driver.PollUntilAsync(() => Task.FromResult(driver.Notices.Warning is not null)));
        Assert.Contains(advice, driver.Notices.Warning);
        await SnapshotAsync("id");

        Assert.Equal(["r 1", "r 2"], (await driver.ReadChangesAsync(2)).Select(change => change.Split('|')[0]));
    }

    [Fact]
    public async Task The_advised_grant_lets_the_snapshot_read_all_columns()
    {
        var (database, user) = await CreateLimitedAsync("select (a) on t");
        var error = await Assert.ThrowsAnyAsync<ConnectException>(() => StartAsync(database, user));
        Assert.Contains("Grant SELECT on them", error.Message);

        await database.RunAsync($"grant select on t to {user.Value}");
        await using var driver = await StartAsync(database, user);

        Assert.Equal(["r 1|2|3"], await driver.ReadChangesAsync(1));
    }

    [Fact]
    public async Task Both_remedies_for_a_hidden_table_deliver_all_listed_tables()
    {
        var (database, user) = await CreateLimitedAsync("select on t");
        var both = ("table.include.list", $"{database.Name}.items,{database.Name}.t");
        var error = await Assert.ThrowsAnyAsync<ConnectException>(() => StartAsync(database, user, both));
        Assert.Contains("Grant SELECT on its tables, or remove the entry", error.Message);

        await using (var reduced = await StartAsync(database, user, ("table.include.list", $"{database.Name}.t")))
            Assert.Equal(["r 1|2|3"], await reduced.ReadChangesAsync(1));
        await database.RunAsync($"grant select on items to {user.Value}");
        await using var granted = await StartAsync(database, user, both);

        Assert.Equal(["r 1", "r 1|2|3"], (await granted.ReadChangesAsync(2)).Order());
    }

    [Fact]
    public async Task A_column_that_cannot_be_masked_can_be_excluded()
    {
        var database = await CreateAsync(Columns);
        var mask = ("column.mask.with.3.chars", @".*\.b");
        var error = await Assert.ThrowsAnyAsync<ConnectException>(async () =>
        {
            await using var failing = await StartAsync(database, mask);
            await failing.ReadAsync(1);
        });
        Assert.Contains("List it in column.exclude.list", error.Message);

        await using var driver = await StartAsync(database, mask, ("column.exclude.list", @".*\.b"));

        Assert.Equal(["r 1|3"], await driver.ReadChangesAsync(1));
    }

    [Fact]
    public async Task A_signal_is_served_once_the_snapshot_mode_streams()
    {
        var database = await CreateAsync(Items);
        await using var first = await StartAsync(database, ("snapshot.mode", "initial_only"));
        var offset = (await first.ReadAsync(1))[0].SourceOffset;
        var error = await Assert.ThrowsAsync<ConnectException>(() => first.SignalAsync(SignalFor("id = 1")));
        Assert.Contains("Change snapshot.mode", error.Message);
        await first.DisposeAsync();

        await using var second = await StartAtAsync(database, offset, ("snapshot.mode", "initial"));
        await database.RunAsync(Insert(2, 2));
        Assert.Equal(["c 2"], await second.ReadChangesAsync(1));
        await second.SignalAsync(SignalFor("id = 1"));

        Assert.Equal(["r 1"], await second.ReadChangesAsync(1));
    }

    [Fact]
    public async Task A_replica_that_logs_nothing_is_rejected_and_its_source_continues()
    {
        var source = await CreateAsync(Items);
        await using var server = await StartServerAsync("--server-id=2", "--log-bin=replica", "--log-slave-updates=0");
        await using var first = await StartAsync(source);
        await source.RunAsync(Insert(2, 2) + Insert(3, 3));
        var offset = (await first.ReadAsync(2))[^1].SourceOffset;
        await first.DisposeAsync();
        await server.RunAsync("", $"{ReplicateFrom(source.Server)}; start replica sql_thread");
        var error = await Assert.ThrowsAsync<ConnectException>(
            () => StartAtAsync(source with { Server = server }, offset));
        Assert.Contains("or connect to the source", error.Message);

        await using var second = await StartAtAsync(source, offset);

        Assert.Equal(["c 3"], await second.ReadChangesAsync(1));
    }

    [Fact]
    public async Task An_offset_reset_delivers_an_XA_transaction_whose_changes_were_purged()
    {
        var database = await CreateAsync($"{Items} xa start 'gone'; {Insert(2, 2)} xa end 'gone'; xa prepare 'gone'");
        await database.RunAsync("flush binary logs");
        await PurgeAsync(database);
        await using var driver = await StartAsync(database);
        await driver.ReadAsync(1);
        await database.RunAsync("xa commit 'gone'");
        var error = await Assert.ThrowsAsync<ConnectException>(() => driver.ReadAsync(1));
        Assert.Contains("was purged. Reset the connector's offsets", error.Message);

        driver.Offsets.Clear();
        await driver.RestartAsync();

        Assert.Equal(["r 1", "r 2"], await driver.ReadChangesAsync(2));
    }

    private static async Task<FileStream> OpenLastBinlogAsync(TestDatabase database)
    {
        var lines = await database.RunAsync("select @@datadir; show binary logs");
        var path = lines[0] + lines[^1].Split('|')[0];
        return new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
    }

    private static async Task ChangeLastRowEventAsync(TestDatabase database, EventType type)
    {
        await using var file = await OpenLastBinlogAsync(database);
        var events = await database.RunAsync($"show binlog events in '{Path.GetFileName(file.Name)}'");
        var columns = events.Last(line => line.Contains("|Write_rows")).Split('|');
        var start = long.Parse(columns[1], null);
        var header = new byte[13];
        RandomAccess.Read(file.SafeFileHandle, header, start);
        // The header has the timestamp, the type, the server id and the size. The checksum ends the event.
        var bytes = new byte[BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(9))];
        RandomAccess.Read(file.SafeFileHandle, bytes, start);
        bytes[sizeof(uint)] = (byte)type;
        var checksum = Crc32.HashToUInt32(bytes.AsSpan(..^sizeof(uint)));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^sizeof(uint)), checksum);
        RandomAccess.Write(file.SafeFileHandle, bytes, start);
    }

    private static async Task CorruptAsync(TestDatabase database, string text)
    {
        await using var file = await OpenLastBinlogAsync(database);
        var bytes = new byte[file.Length];
        await file.ReadExactlyAsync(bytes);
        file.Position = bytes.AsSpan().LastIndexOf(Encoding.UTF8.GetBytes(text));
        file.WriteByte(0);
    }
}
