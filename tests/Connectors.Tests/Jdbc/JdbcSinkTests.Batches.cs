using Platform.Connectors.Tests.Databases;
using Platform.Testing.S3;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Jdbc;

// Large batches, which the database writes during the next put, and repeated keys.
public sealed partial class JdbcSinkTests
{
    private const string Totals = "select count(*), count(distinct id) from items";

    private static readonly TopicPartition Items = new("items", 0);

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_rejected_record_of_a_large_batch_is_reported_before_its_offset_is_committed(string kind)
    {
        using var target =
            await JdbcTarget.CreateAsync(servers, kind, "create table items (id int, name text not null)");
        await using var sink = await StartAsync(target.Config(("errors.tolerance", "all")));

        await sink.PutAsync("items", [.. Rows(0, 499), Row(499, null)]);
        await sink.PutAsync("items", Rows(500, 500));
        await sink.PutAsync("items", [Row(1000, null), .. Rows(1001, 499)]);
        await sink.CommitAsync();

        Assert.Equal([499, 1000], sink.Errors.Select(error => error.Record.Offset));
        Assert.Equal(["1498|1498"], await target.RunAsync(Totals));
        Assert.Equal(1500, sink.Offsets[Items].Offset);
    }

    [Fact]
    public async Task A_large_batch_that_meets_an_outage_is_not_committed_and_is_written_once_afterwards()
    {
        var database = await servers.PostgresAsync("create table items (id int, name text)");
        await using var wire = new TroubledWire(database.Server.Port);
        await using var sink = await StartAsync(ConfigThrough(wire, database));
        await sink.PutAsync("items", Rows(0, 500));
        await sink.CommitAsync();
        wire.Up = (_, _) => Task.FromResult(false);

        await sink.PutAsync("items", Rows(500, 500));
        await sink.CommitAsync();

        Assert.Equal(500, sink.Offsets[Items].Offset);
        await Assert.ThrowsAsync<RetriableException>(() => sink.PutAsync("items", Rows(1000, 500)));
        wire.Up = TroubledWire.Pass;
        await sink.PutAsync("items", Rows(1000, 500));
        await sink.CommitAsync();
        Assert.Equal(["1500|1500"], await database.RunAsync(Totals));
    }

    [Fact]
    public async Task Sessions_that_the_server_ends_as_in_a_shutdown_cause_no_repeated_insert()
    {
        var database = await servers.PostgresAsync("create table items (id int, name text)");
        await using var sink = await StartAsync(database.JdbcConfig());
        var ending = Task.Run(async () =>
        {
            for (var count = 0; count < 30; count++)
            {
                await database.RunAsync("""
                    select pg_terminate_backend(pid) from pg_stat_activity
                    where datname = current_database() and pid <> pg_backend_pid()
                    """);
            }
        });

        var rows = 0;
        for (; !ending.IsCompleted; rows++)
            await Eventually.SucceedAsync(() => sink.PutAsync("items", Row(rows, "a")), e => e is RetriableException);

        await ending;
        Assert.Equal([$"{rows}|{rows}"], await database.RunAsync(Totals));
    }

    [Theory]
    [InlineData("", "2")]
    [InlineData("create trigger t after insert or update on items for each row execute function nothing()", "6")]
    public async Task Only_the_last_row_of_a_key_is_written_unless_a_trigger_sees_the_others(string ddl, string writes)
    {
        var database = await servers.PostgresAsync($"""
            create table items (id int primary key, name text, n serial);
            create function nothing() returns trigger language plpgsql as $$ begin return null; end $$; {ddl}
            """);
        await using var sink = await StartAsync(database.JdbcConfig(Upsert));

        await sink.PutAsync("items", Row(1, "a"), Row(2, "b"), Row(1, "c"), Row(2, "d"), Row(2, null), Row(1, "e"));

        Assert.Equal(["1|e", "2|NULL"], await database.RunAsync("select id, name from items order by id"));
        Assert.Equal([writes], await database.RunAsync("select last_value from items_n_seq"));
    }

    private static Config ConfigThrough(TroubledWire wire, TestDatabase database)
    {
        var address = $"127.0.0.1:{wire.Endpoint.Port}/{database.Name}";
        var isPostgres = database.Server is PostgresServer;
        return database.JdbcConfig(
            ("connection.url", isPostgres ? $"jdbc:postgresql://{address}" : $"jdbc:mysql://{address}?useSSL=false"));
    }

    private static (SchemaAndValue, SchemaAndValue)[] Rows(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(id => Row(id, "a"))];
}
