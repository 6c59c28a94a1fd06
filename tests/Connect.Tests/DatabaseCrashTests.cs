using System.Diagnostics;
using Platform.Testing.Servers;
using Xunit.Abstractions;

namespace Platform.Connect.Tests;

/// <summary>Copies a table from PostgreSQL and one from MariaDB into a second PostgreSQL, while every process is killed in turn.</summary>
[Trait("Suite", "Long")]
public sealed partial class DatabaseCrashTests(KafkaFixture files, ITestOutputHelper output) : IClassFixture<KafkaFixture>
{
    private const string Table = "(id int primary key, amount decimal(36, 18), note varchar(50) default 'new')";
    private const int Ids = 2_000;

    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan KillInterval = TimeSpan.FromSeconds(6);

    [Fact, Requires(Need.Databases)]
    public async Task The_tables_end_up_equal()
    {
        await using var postgres = await PostgresServer.StartAsync();
        // A committed row must survive the kill, or the source itself would take back changes that it has published.
        await using var mariaDb = await MariaDbServer.StartAsync("--innodb-flush-log-at-trx-commit=2");
        await using var target = await PostgresServer.StartAsync();
        await postgres.CreateDatabaseAsync($"create table orders {Table}", "shop");
        await mariaDb.CreateDatabaseAsync($"create table payments {Table}", "shop");
        await target.CreateDatabaseAsync($"create table orders {Table}; create table payments {Table}", "shop");
        await using var broker = new KafkaProcess(Implementation.Platform);
        await broker.StartAsync();
        var cluster = files.NewCluster(("bootstrap.servers", broker.BootstrapServers), ("session.timeout.ms", "6000"), ("offset.flush.interval.ms", "2000"),
            ("value.converter.replace.null.with.default", "false"));
        await using var first = await WorkerProcess.StartAsync(cluster, files.PathOf("workers"));
        await using var second = await WorkerProcess.StartAsync(cluster, files.PathOf("workers"));
        using var done = new CancellationTokenSource();
        var writing = Task.WhenAll(WriteAsync(postgres, "orders", done.Token), WriteAsync(mariaDb, "payments", done.Token));
        await first.PutAsync("orders", Capture("io.debezium.connector.postgresql.PostgresConnector", postgres, "pg"));
        await first.PutAsync("payments", Capture("io.debezium.connector.mariadb.MariaDbConnector", mariaDb, "maria"));
        await first.PutAsync("copy", Sink(target));

        Func<Task>[] crashes =
        [
            () => CrashAsync(first), () => CrashAsync(postgres), broker.CrashAndRestartAsync,
            () => CrashAsync(mariaDb), () => CrashAsync(second), () => CrashAsync(target),
        ];
        var kills = 0;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Duration; await Task.Delay(KillInterval))
            await crashes[kills++ % crashes.Length]();
        await done.CancelAsync();
        await writing;

        foreach (var (source, table) in (List<(DatabaseServer, string)>)[(postgres, "orders"), (mariaDb, "payments")])
        {
            var expected = await source.RunAsync("shop", $"select * from {table} order by id");
            await Eventually.AssertAsync(async () => Assert.True(
                Enumerable.SequenceEqual(expected, await target.RunAsync("shop", $"select * from {table} order by id")),
                $"{table} differs: {await first.GetAsync("/connectors?expand=status")}"));
            output.WriteLine($"{table}: {expected.Length} equal rows after {kills} kills");
        }
    }

    private static Config Capture(string connector, DatabaseServer server, string prefix) => new(
        ("connector.class", connector), ("topic.prefix", prefix), ("database.hostname", "127.0.0.1"), ("database.port", $"{server.Port}"),
        ("database.user", server.User), ("database.password", DatabaseServer.Password), ("database.dbname", "shop"), ("database.server.id", "7"));

    private static Config Sink(DatabaseServer target) => new(
        ("connector.class", "io.debezium.connector.jdbc.JdbcSinkConnector"), ("topics", "pg.public.orders,maria.shop.payments"), ("tasks.max", "2"),
        ("connection.url", target.JdbcUrl("shop")), ("connection.username", target.User), ("connection.password", DatabaseServer.Password),
        ("insert.mode", "upsert"), ("primary.key.mode", "record_key"), ("delete.enabled", "true"), ("collection.name.format", "${source.table}"));

    private static async Task CrashAsync(WorkerProcess worker)
    {
        await worker.Process.KillAsync();
        await worker.RestartAsync();
    }

    private static async Task CrashAsync(DatabaseServer server)
    {
        await server.KillAsync();
        await server.StartAgainAsync();
    }

    private static async Task WriteAsync(DatabaseServer server, string table, CancellationToken done)
    {
        var random = new Random(table.Length);
        for (; !done.IsCancellationRequested; await Task.Delay(200, CancellationToken.None))
        {
            var id = random.Next(Ids);
            var note = random.Next(3) == 0 ? "null" : $"'{random.Next()}'";
            try
            {
                await server.RunAsync("shop", $"""
                    begin;
                    delete from {table} where id = {id} or id = {random.Next(Ids)};
                    insert into {table} values ({id}, {random.NextInt64(1_000_000_000_000)}.{random.NextInt64(long.MaxValue / 10)}, {note});
                    update {table} set amount = amount + 1 where id % 200 = {random.Next(200)};
                    commit;
                    """);
            }
            catch (Exception error) when (error is InvalidOperationException or IOException)
            {
                // The server is down.
            }
        }
    }
}
