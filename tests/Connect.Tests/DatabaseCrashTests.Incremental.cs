using System.Globalization;
using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

// An incremental snapshot fills the copy, while the table is written and the worker's process is killed.
public sealed partial class DatabaseCrashTests
{
    private const int Rows = 20_000;
    private const int RowsBetweenKills = 1_500;
    private const string AllRows = "select * from orders order by id";

    // The key in the stored offset. The writer aims at the chunks after it.
    private volatile int _snapshotKey;

    [Theory, Requires(Need.Databases)]
    [InlineData("disabled")]
    [InlineData("enabled")]
    public async Task An_incremental_snapshot_of_PostgreSQL_survives_writes_and_kills(string exactlyOnce)
    {
        await using var source = await PostgresServer.StartAsync();
        await CopyWithKillsAsync(source, "PostgresConnector", "public.orders", exactlyOnce);
    }

    [Theory, Requires(Need.Databases, Need.MySql)]
    [InlineData("disabled")]
    [InlineData("enabled")]
    public async Task An_incremental_snapshot_of_MySQL_survives_writes_and_kills(string exactlyOnce)
    {
        await using var source = await MySqlServer.StartAsync();
        await CopyWithKillsAsync(source, "MySqlConnector", "shop.orders", exactlyOnce);
    }

    private async Task CopyWithKillsAsync(DatabaseServer source, string connector, string table, string exactlyOnce)
    {
        await using var target = await PostgresServer.StartAsync();
        var rows = string.Join(',', Enumerable.Range(1, Rows).Select(id => $"({id}, {id}, 'old')"));
        await source.CreateDatabaseAsync($"create table orders {Table}; insert into orders values {rows}", "shop");
        await target.CreateDatabaseAsync($"create table orders {Table}", "shop");
        var prefix = files.NewName("shop");
        var topic = $"{prefix}.{table}";
        await files.Admin.CreateTopicsAsync([new NewTopic(topic, 2)]).ThrowIfAnyFailed();
        var cluster = files.NewCluster(("exactly.once.source.support", exactlyOnce), ("session.timeout.ms", "6000"),
            ("offset.flush.interval.ms", "200"), ("consumer.isolation.level", "read_committed"));
        await using var worker = await WorkerProcess.StartAsync(cluster, files.PathOf("workers"));
        await worker.PutAsync("orders", Capture(connector, source, prefix)
            .With([new("snapshot.mode", "no_data"), new("incremental.snapshot.chunk.size", "20")]));
        await worker.PutAsync(prefix, Sink(target).With([new("topics", topic)]));
        await worker.TasksAsync("orders", "RUNNING");
        using var done = new CancellationTokenSource();
        var writing = WriteNearSnapshotAsync(source, done.Token);

        await worker.CallAsync("POST", "/connectors/orders/signals",
            """{"type": "execute-snapshot", "data": {"data-collections": [".*orders"]}}""");
        var kills = await KillUntilCompleteAsync(worker);
        await done.CancelAsync();
        var writes = await writing;

        var expected = await source.RunAsync("shop", AllRows);
        await Eventually.AssertAsync(async () => Assert.Equal(expected, await target.RunAsync("shop", AllRows)));
        var reads = (await files.ReadAllAsync(topic)).FindAll(record => record.Value?.Contains("\"op\":\"r\"") == true);
        var repeats = reads.Count - reads.DistinctBy(record => record.Key).Count();
        output.WriteLine($"{expected.Length} equal rows after {kills} kills and {writes} writes; {repeats} repeated");
        Assert.True(kills >= 3, $"Only {kills} kills interrupted the snapshot.");
        if (exactlyOnce == "enabled")
            Assert.Equal(0, repeats);
    }

    private async Task<int> KillUntilCompleteAsync(WorkerProcess worker)
    {
        for (var kills = 0; ; kills++)
        {
            var killAt = _snapshotKey + RowsBetweenKills;
            var isComplete = false;
            await Eventually.TrueAsync(async () =>
            {
                var offsets = (await worker.GetAsync("/connectors/orders/offsets"))["offsets"]!.AsArray();
                var key = (string?)offsets.SingleOrDefault()?["offset"]!["incremental_snapshot_key"];
                isComplete = key is null && _snapshotKey != 0;
                if (key is not null)
                    _snapshotKey = int.Parse(key.Trim('[', '"', ']'), CultureInfo.InvariantCulture);
                return isComplete || _snapshotKey >= killAt;
            });
            if (isComplete)
                return kills;
            await CrashAsync(worker);
        }
    }

    // Rows with even ids are never written, so only the snapshot can deliver them.
    private async Task<int> WriteNearSnapshotAsync(DatabaseServer source, CancellationToken done)
    {
        var random = new Random(57);
        var writes = 0;
        string NextWrite()
        {
            var id = (_snapshotKey + random.Next(400)) | 1;
            var delete = $"delete from orders where id = {id};";
            writes++;
            return random.Next(8) switch
            {
                0 => delete,
                1 or 2 => $"{delete} insert into orders values ({id}, {writes}, 'new');",
                3 => $"update orders set id = -{writes} where id = {id};",
                _ => $"update orders set amount = amount + 1 where id = {id};",
            };
        }

        while (!done.IsCancellationRequested)
        {
            await source.RunAsync("shop", string.Concat(Enumerable.Range(0, 30).Select(_ => NextWrite())));
            await Task.Delay(50, CancellationToken.None);
        }
        return writes;
    }
}
