using Platform.Testing.S3;

namespace Platform.Connectors.Tests.Jdbc;

// A successor checks an unconfirmed commit whose batch has a bad record after its first accepted one.
public sealed partial class JdbcSinkTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_successor_checks_a_commit_that_has_only_a_delete_before_its_bad_record(bool commits)
    {
        var database = await servers.MariaDbAsync(
            "create table items (id int primary key, name varchar(3)); insert into items values (9, 'old')");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With(
        [
            new("errors.tolerance", "all"), new("delete.enabled", "true"), new("pk.mode", "record_key"),
            new("pk.fields", "id"),
        ]));
        (SchemaAndValue, SchemaAndValue)[] rows = [Tombstone(9), Row(1, "too long"), Row(2, "a")];
        await LoseCommitAndRestartAsync(sink, wire, commits, rows);

        await PutWithRetriesAsync(sink, rows);

        Assert.Equal(["2|a"], await database.RunAsync("select * from items"));
    }

    [Fact]
    public async Task A_successor_checks_a_commit_whose_row_before_the_bad_record_equals_an_older_row()
    {
        var database = await servers.MariaDbAsync(
            "create table items (id int, name varchar(3)); insert into items values (0, 'a')");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        (SchemaAndValue, SchemaAndValue)[] rows = [Row(0, "a"), Row(1, "too long"), Row(2, "a")];
        await LoseCommitAndRestartAsync(sink, wire, commits: false, rows);

        await PutWithRetriesAsync(sink, rows);

        Assert.Equal(["3|2"], await database.RunAsync(Totals));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_successor_checks_a_commit_with_more_duplicates_than_its_note_can_list(bool commits)
    {
        var database = await servers.MariaDbAsync("""
            create table items (id int primary key, name text);
            insert into items select seq, 'a' from seq_1_to_99_step_2
            """);
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        await LoseCommitAndRestartAsync(sink, wire, commits, count: 100);

        await PutWithRetriesAsync(sink, Rows(0, 100));

        Assert.Equal(["100|100"], await database.RunAsync(Totals));
        Assert.All(sink.Errors, error => Assert.True(long.IsOddInteger(error.Record.Offset)));
    }

    [Fact]
    public async Task A_successor_reports_no_committed_record_if_the_batch_has_deleted_its_first_row()
    {
        var database = await servers.MariaDbAsync("create table items (id int primary key, name varchar(3))");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With(
        [
            new("errors.tolerance", "all"), new("delete.enabled", "true"), new("pk.mode", "record_key"),
            new("pk.fields", "id"),
        ]));
        (SchemaAndValue, SchemaAndValue)[] rows = [Row(0, "a"), Json("7"), Tombstone(0), Row(3, "a")];
        await LoseCommitAndRestartAsync(sink, wire, commits: true, rows);

        await PutWithRetriesAsync(sink, rows);

        Assert.Equal([1], sink.Errors.Select(error => error.Record.Offset).Distinct());
    }
}
