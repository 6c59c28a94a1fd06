using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

// Incremental snapshots.
public abstract partial class BinlogTests
{
    [Fact]
    public async Task An_incremental_snapshot_under_writes_and_restarts_ends_with_equal_tables()
    {
        var database = await CreateAsync(
            $"{Items} {Workload.Table} create table signals (id varchar(9) primary key, type text, data text)");
        await using var driver = await StartAsync(database, ("snapshot.mode", "no_data"),
            ("signal.data.collection", $"{database.Name}.signals"), ("table.exclude.list", ".*signals"),
            ("incremental.snapshot.chunk.size", "16"));
        var workload = new Workload();
        await database.RunAsync("""
            insert into signals values ('1', 'execute-snapshot', '{"data-collections": [".*accounts", ".*items"]}')
            """);

        await workload.RunAsync(database, async () =>
        {
            foreach (var reads in new[] { 1, 40, 100 })
            {
                await workload.ReadAsync(driver, until: _ => workload.Reads == reads);
                await driver.RestartAsync();
            }
            await workload.ReadAsync(driver, until: record => record.Describe() == "r 1");
        });

        await workload.AssertEqualAsync(driver, database);
    }

    [Theory]
    [InlineData("timestamp(3)", "'2024-01-01 00:00:00.1'", "'2024-01-01 00:00:00.2'")]
    [InlineData("time", "'-10:00:00'", "'100:00:00'")]
    [InlineData("enum('z', 'a')", "'z'", "'a'")]
    [InlineData("bigint unsigned", "1", "18446744073709551615")]
    [InlineData("varbinary(2)", "x'00'", "x'ff'")]
    public async Task An_incremental_snapshot_has_the_records_of_the_binlog(string type, string low, string high)
    {
        var database = await CreateAsync("");
        await using var driver = await StartAsync(database, ("incremental.snapshot.chunk.size", "1"));
        await database.RunAsync($"""
            create table t (k {type} primary key, paid boolean, f float);
            insert into t values ({low}, true, 1.2345678), ({high}, false, 0)
            """);
        var created = await driver.ReadAsync(2);

        await driver.SignalAsync(SignalFor("TRUE"));
        await driver.CommitAsync();
        await driver.RestartAsync();

        var read = await driver.ReadAsync(2);
        Assert.Equal(created.Select(record => record.Key), read.Select(record => record.Key));
        Assert.Equal(created.Select(record => $"r{record.Describe()[1..]}"), read.Select(record => record.Describe()));
    }

    [Theory]
    [InlineData("missing = 1")]
    [InlineData("id = @unknown")]
    [InlineData("TRUE); SELECT (1")]
    public async Task A_signal_with_an_invalid_filter_is_rejected(string filter)
    {
        await using var driver = await StartAsync(await CreateAsync(Items));

        var error = await Assert.ThrowsAsync<ConnectException>(() => driver.SignalAsync(SignalFor(filter)));

        Assert.Contains("cannot be read", error.Message);
    }

    private static string SignalFor(string filter) => $$$"""
        {"type": "execute-snapshot", "data": {"data-collections": [".*"],
          "additional-conditions": [{"data-collection": ".*", "filter": "{{{filter}}}"}]}}
        """;
}
