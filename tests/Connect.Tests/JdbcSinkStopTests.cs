using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>A worker stops cleanly while its JDBC sink waits for a slow database.</summary>
[Trait("Suite", "Slow"), Requires(Need.Databases)]
public sealed class JdbcSinkStopTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private const string Sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";

    // A deferred trigger delays the COMMIT. The database writes a batch of 500 records while the worker continues.
    [Theory]
    [InlineData("immediate", 1)]
    [InlineData("immediate", 500)]
    [InlineData("deferred", 1)]
    [InlineData("deferred", 500)]
    public async Task A_transaction_that_outlasts_the_graceful_timeout_repeats_nothing(string trigger, int records)
    {
        await using var postgres = await PostgresServer.StartAsync();
        var database = await postgres.CreateDatabaseAsync($"""
            create table items (v int);
            create function stall() returns trigger language plpgsql as
                $$ begin perform pg_sleep(600); return null; end $$;
            create constraint trigger stall after insert on items deferrable initially {trigger}
                for each row when (new.v = 2) execute function stall()
            """);
        var name = kafka.NewName("slow");
        await kafka.ProduceAsync(name, Values(0, 2));
        var cluster = kafka.NewCluster(("offset.flush.interval.ms", "600000"));
        await using (var first = await TestWorker.StartAsync(cluster))
        {
            await first.PutAsync(name, new Config(("connector.class", "JdbcSinkConnector"), ("topics", name),
                ("table.name.format", "items"), ("connection.url", postgres.JdbcUrl(database)),
                ("connection.user", postgres.User), ("connection.password", DatabaseServer.Password),
                ("value.converter", "JsonConverter"), ("value.converter.schemas.enable", "false")));
            await Eventually.EqualAsync("2", () => QueryAsync("select count(*) from items"));
            // The first put teaches the task its fields, so it commits at once. The second one stays uncommitted.
            await kafka.ProduceAsync(name, Values(-2, 2));
            await Eventually.EqualAsync("4", () => QueryAsync("select count(*) from items"));
            await kafka.ProduceAsync(name, Values(2, records));
            await Eventually.EqualAsync("1", () => QueryAsync(Sleepers));
        }

        await postgres.RunAsync(database, """
            select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep';
            drop trigger stall on items
            """);
        await kafka.ProduceAsync(name, Values(1_000, 1));
        await using var second = await TestWorker.StartAsync(cluster);

        await Eventually.EqualAsync("1000", () => QueryAsync("select max(v) from items"));
        Assert.Equal($"{records + 5}|{records + 5}", await QueryAsync("select count(*), count(distinct v) from items"));

        async Task<string> QueryAsync(string sql) => (await postgres.RunAsync(database, sql))[0];
    }

    private static string[] Values(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(number => $"{{\"v\":{number}}}")];
}
