using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Platform.Client.Admin;
using Platform.Protocol.Records;
using Platform.Streams.Runtime;

namespace Platform.Sql.Tests.Server;

[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class PushQueryTests(DevFixture dev) : ClientQueryTest(dev)
{
    private const string Window = "WINDOW TUMBLING (SIZE 100 MILLISECONDS, GRACE PERIOD 20 MILLISECONDS)";
    private const string Within = "WITHIN 40 MILLISECONDS GRACE PERIOD 20 MILLISECONDS";

    // If several partitions feed a repartition topic, even two persistent queries can differ. Those cases use one.
    [Theory]
    [InlineData(1, "TABLE", $"SELECT k, WINDOWSTART w, SUM(n) s FROM @a {Window} GROUP BY k EMIT CHANGES")]
    [InlineData(2, "TABLE", $"SELECT k, WINDOWSTART w, SUM(n) s FROM @a {Window} GROUP BY k EMIT FINAL")]
    [InlineData(3, "TABLE",
        $"SELECT n, WINDOWSTART w, COUNT(*) s FROM @a {Window} WHERE ROWPARTITION = 0 GROUP BY n EMIT CHANGES")]
    [InlineData(4, "STREAM", $"SELECT a.k, a.n, b.n FROM @a a LEFT JOIN @b b {Within} ON a.k = b.k EMIT CHANGES")]
    [InlineData(5, "STREAM", "SELECT a.k, a.n, t.n FROM @a a LEFT JOIN @t t ON a.k = t.k EMIT CHANGES")]
    [InlineData(6, "TABLE", "SELECT n, COUNT(*) s FROM @a GROUP BY n EMIT CHANGES")]
    public async Task A_push_query_sends_the_rows_of_the_persistent_query(int seed, string kind, string select)
    {
        var random = new Random(seed);
        string Named(string text) => text.Replace("@", $"same{seed}", StringComparison.Ordinal);
        foreach (var (side, topic) in new[] { Named("@a"), Named("@b") }.Index())
        {
            await CreateTopicAsync(topic, 3);
            await Api.RunAsync(Declare("STREAM", topic, topic));
            await ProduceAsync(Enumerable.Range(0, 300).Select(index =>
                RecordOf(topic, $"{{'n':{random.Next(8)}}}", $"k{random.Next(12)}") with
                {
                    Timestamp = (2 * ((2 * index) + random.Next(80))) + side,
                }));
        }
        var created = await Api.RunAsync(Named($"{Declare("TABLE", "@t", "@b")} CREATE {kind} @out AS {select};"));
        var fields = (await Api.RunAsync(Named("DESCRIBE @out;")))[0]!["sourceDescription"]!["fields"]!;
        var columns = string.Join(", ", fields.AsArray().Select(static field => field!["name"]));

        await using var push = await Subscription.OpenAsync(Api, Named($"{select};"));
        await using var stored = await Subscription.OpenAsync(Api, Named($"SELECT {columns} FROM @out EMIT CHANGES;"));

        var id = created[1]!["commandStatus"]!["queryId"];
        await Eventually.AssertAsync(async () =>
        {
            var metrics = (await Api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!["metrics"];
            Assert.True((long?)metrics?["processedRecords"] >= 300 && (long?)metrics["lag"] == 0);
            Assert.True(push.SortedRows.Count > 20);
            Assert.Equal(stored.SortedRows, push.SortedRows);
        });
        await Api.RunAsync($"TERMINATE {id};");
    }

    [Fact]
    public async Task A_table_is_read_from_its_beginning_unless_latest_is_set()
    {
        const string Query = "SELECT n FROM users EMIT CHANGES LIMIT 1;";
        await CreateTopicAsync("users", 1);
        await Api.RunAsync($"{Declare("TABLE", "users", "users")} INSERT INTO users VALUES ('a', 1);");

        Api.Properties.Remove("auto.offset.reset");
        await AssertRowsAsync("[1]", Query);

        Api.Properties["auto.offset.reset"] = "latest";
        var (_, rows) = await Api.SubscribeAsync(Query);
        await Api.RunAsync("INSERT INTO users VALUES ('b', 2);");
        Assert.Equal("[2]\n", await rows.ReadToEndAsync());
    }

    [Fact]
    public async Task A_join_waits_for_an_idle_table_if_max_task_idle_ms_is_set()
    {
        await CreateTopicAsync("visits", 1);
        await CreateTopicAsync("pages", 1);
        await Api.RunAsync(Declare("STREAM", "visits", "visits") + Declare("TABLE", "pages", "pages"));
        await ProduceAsync(RecordOf("visits", "{}", "a") with { Timestamp = 2 });
        Api.Properties["max.task.idle.ms"] = "600000";
        var (_, rows) = await Api.SubscribeAsync(
            "SELECT p.n FROM visits v LEFT JOIN pages p ON v.k = p.k EMIT CHANGES LIMIT 1;");

        await ProduceAsync(RecordOf("pages", "{'n':1}", "a") with { Timestamp = 1 });
        await ProduceAsync(RecordOf("pages", "{'n':3}", "a") with { Timestamp = 3 });

        Assert.Equal("[1]\n", await rows.ReadToEndAsync());
    }

    [Fact]
    public async Task Queries_take_turns_with_large_records_while_the_budget_is_exceeded()
    {
        await CreateTopicAsync("large", 3, Enumerable.Repeat(new string('x', 300_000), 6));
        var budget = new BufferBudget(limit: 0);
        budget.Add(1);

        async Task ReadAllAsync()
        {
            await using var input = new TransientInput(Admin.Cluster.Options, budget, needsAllPartitions: true);
            var buffers = Enumerable.Range(0, 3).Select(index => input.Add(new("large", index), 0, 2)).ToList();
            for (var offset = 0; offset < 2; offset++)
            {
                while (buffers.Exists(static buffer => buffer.NeedsFetch))
                    await input.PollAsync(Eventually.Timeout, default);
                Assert.InRange(budget.Overdraft.CurrentCount, 0, 1);
                Assert.All(buffers, buffer => Assert.Equal(offset, input.Take(buffer).Offset));
            }
        }

        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => ReadAllAsync())).WaitAsync(Eventually.Timeout);
        budget.Add(-1);
        Assert.Equal((false, 2), (budget.IsExceeded, budget.Overdraft.CurrentCount));
    }

    [Fact]
    public async Task An_added_partition_is_read_from_its_beginning_unless_it_invalidates_windows()
    {
        await Api.RunAsync(SqlApi.Stream("growing"));
        Api.Properties["auto.offset.reset"] = "latest";
        var (_, rows) = await Api.SubscribeAsync("SELECT n FROM growing EMIT CHANGES LIMIT 1;");
        var (_, windows) = await Api.SubscribeAsync($"SELECT k, SUM(n) FROM growing {Window} GROUP BY k EMIT CHANGES;");

        await Admin.CreatePartitionsAsync([new NewPartitions("growing", 3)]);
        await ProduceAsync(RecordOf("growing", "{'n':7}") with { Partition = 2 });

        Assert.Equal("[7]\n", await rows.ReadToEndAsync());
        Assert.Contains("Partitions were added", await windows.ReadToEndAsync());

        // The error advises to run the query again.
        (_, windows) = await Api.SubscribeAsync(
            $"SELECT k, SUM(n) FROM growing {Window} GROUP BY k EMIT CHANGES LIMIT 1;");
        await ProduceAsync(RecordOf("growing", "{'n':8}", key: "a"));
        Assert.Equal("[\"a\",8]\n", await windows.ReadToEndAsync());
    }

    [Fact]
    public async Task A_server_with_a_384_MB_heap_serves_100_queries_whose_clients_do_not_read()
    {
        const int Records = 40_000;
        var text = new string('x', 2_000);
        await CreateTopicAsync("logs", 12);
        await ProduceAsync(CompressionType.Zstd, Enumerable.Range(0, Records)
            .Select(n => RecordOf("logs", $"{{'n':{n},'text':'{text}'}}") with { Partition = n % 12 }));
        var command = TestCommand.Platform("sql-server", "-b", Dev.BootstrapServers, "--sql-port", "0",
            "--sql-state-dir", Dev.PathOf("small"), "--ksql-service-id", "small_");
        command = command with { Variables = [$"DOTNET_GCHeapHardLimit={384 << 20:x}"] };
        await using var server = await command.StartServerAsync();
        using var api = new SqlApi(server.AddressOf("ready"));
        await api.RunAsync("CREATE STREAM logs (n INT, text STRING) WITH (KAFKA_TOPIC='logs', VALUE_FORMAT='JSON');");

        var stalled = new List<StreamReader>();
        for (var count = 0; count < 99; count++)
        {
            var columns = count % 10 == 1 ? "EXPLODE(GENERATE_SERIES(1, 5000)), UCASE(text)" : "n, text";
            stalled.Add((await api.SubscribeAsync($"SELECT {columns} FROM logs EMIT CHANGES;")).Rows);
        }

        Assert.Equal("[1][1][1]", await api.RowsAsync("SELECT 1 FROM logs LIMIT 3;"));
        Assert.Contains("shared memory limit", await api.RowsAsync("SELECT * FROM logs ORDER BY n;"));
        Assert.Equal($"[{Records}]", await api.RowsAsync("SELECT COUNT(*) FROM logs;"));
        Assert.Equal(Enumerable.Range(0, Records), (await FirstColumnAsync(stalled[0], Records)).Order());
        Assert.Equal([.. Enumerable.Range(1, 5_000), 1], await FirstColumnAsync(stalled[1], 5_001));
        Assert.Equal(stalled.Count, (await api.RunAsync("SHOW QUERIES;"))[0]!["queries"]!.AsArray().Count);
        stalled.ForEach(static rows => rows.Dispose());
    }

    private static async Task<List<int>> FirstColumnAsync(StreamReader rows, int count)
    {
        var values = new List<int>();
        while (values.Count < count)
            values.Add((int)JsonNode.Parse((await rows.ReadLineAsync())!)![0]!);
        return values;
    }

    private static string Declare(string kind, string name, string topic) =>
        $"CREATE {kind} {name} (k STRING {(kind == "TABLE" ? "PRIMARY" : "")} KEY, n INT) "
        + $"WITH (KAFKA_TOPIC='{topic}', VALUE_FORMAT='JSON');";

    /// <summary>Collects the rows of a push query in the background.</summary>
    private sealed class Subscription(SqlApi api, string id) : IAsyncDisposable
    {
        private readonly ConcurrentQueue<string> _rows = [];
        private Task _reading = Task.CompletedTask;

        public List<string> SortedRows => [.. _rows.Order(StringComparer.Ordinal)];

        public static async Task<Subscription> OpenAsync(SqlApi api, string query)
        {
            var (id, rows) = await api.SubscribeAsync(query);
            var subscription = new Subscription(api, id);
            subscription._reading = subscription.ReadAsync(rows);
            return subscription;
        }

        public async ValueTask DisposeAsync()
        {
            await api.RunAsync($"TERMINATE {id};");
            await _reading;
        }

        private async Task ReadAsync(StreamReader rows)
        {
            while (await rows.ReadLineAsync() is { } row)
                _rows.Enqueue(row);
        }
    }
}
