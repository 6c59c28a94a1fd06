using Platform.Client.Producing;

namespace Platform.Sql.Tests.Server;

/// <summary>A window or a stream-stream join over the results of another query loses nothing in a backlog.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class ChainedWindowTests(DevFixture dev) : QueryChainTest(dev)
{
    private const int Partitions = 3;
    private const int Seconds = 3_000;
    private const long FarLaterMs = 2_000L * Seconds;
    private const string Within = "WITHIN 1 SECOND GRACE PERIOD 0 SECONDS";

    [Theory]
    [InlineData("rekeyed", "SELECT * FROM # PARTITION BY v")]
    [InlineData("merged", "SELECT * FROM #")]
    [InlineData("retimed", "SELECT k, v, ROWTIME - 60000 AS t FROM #")]
    public async Task A_window_counts_the_whole_backlog_of_a_paused_writer(string name, string select)
    {
        await CreateAsync("STREAM", $"{name}_in", Partitions);
        var time = select.Contains("AS t") ? ", TIMESTAMP='t'" : "";
        var writer = await StartAsync(
            $"CREATE STREAM {name}_copy WITH (PARTITIONS=1{time}) AS {select.Replace("#", $"{name}_in")};");
        var reader = await StartAsync(Counts($"{name}_counts", $"{name}_copy"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Backlog($"{name}_in"));

        Assert.Contains($"the query {writer} has lag", (string?)(await ExplainAsync(reader))["warning"]);
        await Api.RunAsync($"RESUME {writer};");

        await AwaitAllWindowsAsync($"{name}_counts");
    }

    [Fact]
    public async Task A_window_counts_all_results_of_a_writer_that_has_ended()
    {
        await CreateAsync("STREAM", "ended_in", Partitions);
        var writer = await StartAsync("CREATE STREAM ended_copy AS SELECT * FROM ended_in PARTITION BY v;");
        var reader = await StartAsync(Counts("ended_counts", "ended_copy"));
        await Api.RunAsync($"PAUSE {reader}; PAUSE {writer};");
        await ProduceAsync(Backlog("ended_in"));
        await Api.RunAsync($"RESUME {writer};");
        await AwaitRowsAsync($"[{Partitions * (Seconds + 1)}]", "SELECT COUNT(*) FROM ended_copy;");

        await Api.RunAsync($"TERMINATE {writer}; RESUME {reader};");

        await AwaitAllWindowsAsync("ended_counts");
    }

    [Fact]
    public async Task A_window_waits_for_a_query_that_inserts_into_its_stream_and_for_the_query_before_that()
    {
        await CreateAsync("STREAM", "inserted_in", 1);
        await CreateAsync("STREAM", "inserted_all", 1);
        var reader = await StartAsync(Counts("inserted_counts", "inserted_all"));
        var first = await StartAsync("CREATE STREAM inserted_copy AS SELECT * FROM inserted_in;");
        await StartAsync("INSERT INTO inserted_all SELECT * FROM inserted_copy;");
        await Api.RunAsync($"PAUSE {first};");

        await ProduceAsync(Row("inserted_in", "a", 0, "all"));
        await ProduceAsync(Row("inserted_all", "a", 1, "all"), Row("inserted_all", "a", FarLaterMs, "all"));
        await Eventually.EqualAsync(2L, async () => (long?)(await ExplainAsync(reader))["records"]?["read"]);
        await Api.RunAsync($"RESUME {first};");

        await AwaitRowsAsync("[2]", "SELECT SUM(total) FROM inserted_counts;");
    }

    [Fact]
    public async Task A_record_that_was_late_in_a_single_partition_is_still_late_in_its_copy()
    {
        await CreateAsync("STREAM", "tardy_in", 1);
        await StartAsync("CREATE STREAM tardy_copy AS SELECT * FROM tardy_in PARTITION BY v;");
        var reader = await StartAsync(Counts("tardy_counts", "tardy_copy"));

        long[] times = [0, FarLaterMs, 1];
        await ProduceAsync(times.Select(time => Row("tardy_in", "a", time, "all")));

        await Eventually.EqualAsync(1L, async () => (long?)(await ExplainAsync(reader))["records"]?["late"]);
        await AwaitRowsAsync("[1]", "SELECT SUM(total) FROM tardy_counts;");
    }

    [Fact]
    public async Task A_stream_is_joined_with_itself_through_the_advised_copy()
    {
        await CreateAsync("STREAM", "self_in", Partitions);
        static string Join(string right) =>
            $"CREATE STREAM self_out AS SELECT a.k, b.n FROM self_in a JOIN {right} b {Within} ON a.k = b.k;";
        var (_, rejection) = await Api.PostAsync("/ksql", Join("self_in"));
        Assert.Contains("Join with a copy of it.", (string?)rejection["message"]);

        var writer = await StartAsync("CREATE STREAM self_copy AS SELECT * FROM self_in;");
        var reader = await StartAsync(Join("self_copy"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Enumerable.Range(0, Seconds).Select(n => Row("self_in", $"{n}", 1_000L * n, n: n)));
        await AwaitProcessedAsync(reader, Seconds);
        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync($"[{Seconds},{Seconds}]", "SELECT COUNT(*), COUNT(DISTINCT b_n) FROM self_out;");
    }

    [Fact]
    public async Task Windowed_streams_with_different_partition_counts_are_joined_through_the_advised_copy()
    {
        const string Window = ", WINDOW_TYPE='TUMBLING', WINDOW_SIZE='1 MINUTE'";
        await CreateAsync("STREAM", "windowed_a", 2, Window);
        await CreateAsync("STREAM", "windowed_b", 3, Window);
        static string Join(string right) =>
            $"CREATE STREAM windowed_out AS SELECT a.k, b.n FROM windowed_a a JOIN {right} b {Within} ON a.k = b.k;";
        var (_, rejection) = await Api.PostAsync("/ksql", Join("windowed_b"));
        Assert.Contains("WITH (PARTITIONS=2) AS SELECT, and join the copy", (string?)rejection["message"]);

        var writer = await StartAsync("CREATE STREAM windowed_c WITH (PARTITIONS=2) AS SELECT * FROM windowed_b;");
        var reader = await StartAsync(Join("windowed_c"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync([.. WindowedRows("windowed_a", 2), .. WindowedRows("windowed_b", 3)]);
        await AwaitProcessedAsync(reader, Seconds);
        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync($"[{Seconds},{Seconds}]", "SELECT COUNT(*), COUNT(DISTINCT b_n) FROM windowed_out;");
    }

    private static string Counts(string name, string source) => $"""
        CREATE TABLE {name} AS SELECT v, COUNT(*) AS total FROM {source} WINDOW TUMBLING (SIZE 1 MINUTE)
          GROUP BY v EMIT FINAL;
        """;

    private Task AwaitAllWindowsAsync(string table) => AwaitRowsAsync(
        $"[{Seconds / 60},{Partitions * Seconds}]", $"SELECT COUNT(*), SUM(total) FROM {table};");

    // Each partition is in order. Its last record closes all windows.
    private IEnumerable<ProducerRecord> Backlog(string topic)
    {
        for (var partition = 0; partition < Partitions; partition++)
        {
            foreach (var time in Enumerable.Range(0, Seconds).Select(static n => 1_000L * n).Append(FarLaterMs))
                yield return Row(topic, $"{partition}", time, "all") with { Partition = partition };
        }
    }

    // A windowed key ends with the start of its window, which the partitioner leaves out.
    private IEnumerable<ProducerRecord> WindowedRows(string topic, int partitions)
    {
        for (var n = 0; n < Seconds; n++)
        {
            var row = Row(topic, $"{n}", 1_000L * n, n: n);
            byte[] key = [.. row.Key!.Value.Span, .. new byte[sizeof(long)]];
            yield return row with { Key = key, Partition = Murmur2.Partition(row.Key.Value.Span, partitions) };
        }
    }
}
