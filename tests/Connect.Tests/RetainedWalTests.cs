using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

[Trait("Suite", "Slow")]
public sealed class RetainedWalTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact, Requires(Need.Databases)]
    public async Task The_status_of_a_paused_task_shows_the_WAL_that_its_slot_retains()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.CreateDatabaseAsync("create table orders (id int primary key)", "shop");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        await worker.PutAsync("shop", new Config(
            ("connector.class", "io.debezium.connector.postgresql.PostgresConnector"), ("topic.prefix", "shop"),
            ("database.hostname", "127.0.0.1"), ("database.port", $"{postgres.Port}"), ("database.dbname", "shop"),
            ("database.user", postgres.User), ("database.password", DatabaseServer.Password),
            ("status.update.interval.ms", "1000")));
        await postgres.RunAsync("shop", "insert into orders values (1)");
        await Eventually.AssertAsync(async () =>
            Assert.Contains("lsn", $"{await worker.GetAsync("/connectors/shop/offsets")}"));
        await worker.SendAsync("PUT", "/connectors/shop/pause");
        Assert.Null((await worker.TasksAsync("shop", "PAUSED"))[0]!["retained_wal_bytes"]);

        // The unread changes keep the slot's position, and each switch skips the rest of a 16 MiB segment.
        for (var id = 2; id < 20; id++)
        {
            await postgres.RunAsync("shop", $"insert into orders values ({id})");
            await postgres.RunAsync("shop", "select pg_switch_wal()");
        }

        await Eventually.EqualAsync(256L << 20, async () =>
            (long?)(await worker.TasksAsync("shop", "PAUSED"))[0]!["retained_wal_bytes"] ?? 0);
    }
}
