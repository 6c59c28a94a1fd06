using Platform.Testing.S3;

namespace Platform.Connectors.Tests.Jdbc;

// Inserts whose COMMIT gets no response.
public sealed partial class JdbcSinkTests
{
    public static TheoryData<string, string, bool, int> UnconfirmedCommits => new()
    {
        { "mariadb", "primary key", true, 3 },
        { "mariadb", "primary key", true, 500 },
        { "mariadb", "primary key", false, 3 },
        { "mariadb", "", false, 3 },
        { "mariadb", "", false, 500 },
        { "postgres", "", true, 3 },
        { "postgres", "", true, 500 },
        { "postgres", "", false, 3 },
        { "postgres", "primary key", true, 3 },
    };

    [Theory, MemberData(nameof(UnconfirmedCommits))]
    public async Task Inserts_whose_commit_got_no_response_are_written_once(
        string kind, string key, bool commits, int count)
    {
        var database = await servers.CreateAsync(kind, $"create table items (id int {key}, name text)");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        wire.BreakOnceAt("COMMIT", reachesServer: commits);

        await sink.PutAsync("items", Rows(0, count));
        await PutWithRetriesAsync(sink, Row(count, "b"));
        await sink.CommitAsync();

        Assert.Equal([$"{count + 1}|{count + 1}"], await database.RunAsync(Totals));
        Assert.Equal(count + 1, sink.Offsets[Items].Offset);
        Assert.Empty(sink.Errors);
    }

    [Theory, MemberData(nameof(UnconfirmedCommits))]
    public async Task A_task_that_stops_during_the_outage_leaves_the_check_to_its_successor(
        string kind, string key, bool commits, int count)
    {
        var database = await servers.CreateAsync(kind, $"create table items (id int {key}, name text)");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        await LoseCommitAndRestartAsync(sink, wire, commits, count);

        // The successor gets the records in other batches, and stops once in between.
        await PutWithRetriesAsync(sink, Rows(0, 1));
        await sink.CommitAsync();
        await sink.StartAsync();
        var next = (int)sink.Offsets[Items].Offset;
        await PutWithRetriesAsync(sink, Rows(next, count + 1 - next));
        await sink.CommitAsync();

        Assert.Equal([$"{count + 1}|{count + 1}"], await database.RunAsync(Totals));
        Assert.Equal(count + 1, sink.Offsets[Items].Offset);
        Assert.DoesNotContain("unconfirmed", sink.Offsets[Items].Metadata);
        Assert.Empty(sink.Errors);
    }

    [Fact]
    public async Task The_advised_restart_writes_inherited_records_that_equal_an_older_row()
    {
        var database = await servers.MariaDbAsync(
            "create table items (id int, name text); insert into items values (2, 'a')");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database));
        await LoseCommitAndRestartAsync(sink, wire, commits: false, count: 3);

        var error = await Assert.ThrowsAsync<ConnectException>(() => sink.PutAsync("items", Rows(0, 3)));
        Assert.Contains("set the offsets of items-0 to 3. Otherwise, restart the task", error.Message);
        await sink.StartAsync();
        await sink.PutAsync("items", Rows(0, 3));

        Assert.Equal(["4|3"], await database.RunAsync(Totals));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_successor_does_not_take_a_rejected_duplicate_for_proof_of_the_commit(bool commits)
    {
        var database = await servers.MariaDbAsync(
            "create table items (id int primary key, name text); insert into items values (2, 'a')");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        await LoseCommitAndRestartAsync(sink, wire, commits, count: 3);

        await PutWithRetriesAsync(sink, Rows(0, 3));

        Assert.Equal(["3|3"], await database.RunAsync(Totals));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    [InlineData(true, 1)]
    [InlineData(true, 3)]
    public async Task A_successor_reports_no_accepted_record_of_a_batch_with_a_duplicate(bool commits, int duplicate)
    {
        var database = await servers.MariaDbAsync(
            $"create table items (id int primary key, name text); insert into items values ({duplicate}, 'a')");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        await LoseCommitAndRestartAsync(sink, wire, commits, count: 4);

        // The successor gets one record at a time.
        for (var id = (int)sink.Offsets[Items].Offset; id < 5; id++)
            await PutWithRetriesAsync(sink, Rows(id, 1));

        Assert.Equal(["5|5"], await database.RunAsync(Totals));
        Assert.Equal(duplicate, Assert.Single(sink.Errors.Select(error => error.Record.Offset).Distinct()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_that_was_confirmed_later_does_not_skip_the_records_of_a_recreated_topic(bool restarts)
    {
        var database = await servers.PostgresAsync("create table items (id int, name text)");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database));
        if (restarts)
            await LoseCommitAndRestartAsync(sink, wire, commits: true, count: 3);
        else
            wire.BreakOnceAt("COMMIT", reachesServer: true);
        await PutWithRetriesAsync(sink, Rows(0, 3));
        await PutWithRetriesAsync(sink);

        await sink.PutAsync(new SinkRecord
        {
            Topic = "items",
            Partition = 0,
            Origin = Items,
            Offset = 0,
            Value = Row(3, "new").Item2,
        });

        Assert.Equal(["4|4"], await database.RunAsync(Totals));
    }

    // The database rejects the first kind of value, and the second kind cannot become a row.
    [Theory]
    [InlineData(false, """{"id":"one"}""")]
    [InlineData(true, """{"id":"one"}""")]
    [InlineData(false, """{"id":1.5}""")]
    [InlineData(true, """{"id":1.5}""")]
    public async Task A_tolerated_bad_record_does_not_keep_a_successor_from_checking_the_commit(
        bool commits, string value)
    {
        var database = await servers.MariaDbAsync("create table items (id int primary key, name text)");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database).With([new("errors.tolerance", "all")]));
        (SchemaAndValue, SchemaAndValue)[] rows = [Row(0, "a"), Json(value), Row(2, "a")];
        await LoseCommitAndRestartAsync(sink, wire, commits, rows);

        await PutWithRetriesAsync(sink, rows);

        Assert.Equal(["2|2"], await database.RunAsync(Totals));
    }

    private static Task LoseCommitAndRestartAsync(SinkTaskDriver sink, TroubledWire wire, bool commits, int count) =>
        LoseCommitAndRestartAsync(sink, wire, commits, Rows(0, count));

    private static async Task LoseCommitAndRestartAsync(
        SinkTaskDriver sink, TroubledWire wire, bool commits, (SchemaAndValue, SchemaAndValue)[] rows)
    {
        wire.BreakOnceAt("COMMIT", reachesServer: commits, thenFails: true);
        await sink.PutAsync("items", rows);
        await sink.RevokeAsync(Items);
        wire.Up = wire.Down = TroubledWire.Pass;
        await sink.StartAsync();
    }

    private static Task PutWithRetriesAsync(SinkTaskDriver sink, params (SchemaAndValue, SchemaAndValue)[] rows) =>
        Eventually.SucceedAsync(() => sink.PutAsync("items", rows), error => error is RetriableException);
}
