namespace Platform.Sql.Tests.Server;

/// <summary>A stream-table join finds the row of the record's time, whichever side has a backlog.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class ChainedLookupTests(DevFixture dev) : QueryChainTest(dev)
{
    private const int Keys = 200;

    /// <summary>The n of each stream record is that of the row that it must find.</summary>
    private const string Totals = "SELECT COUNT(*), COUNT(*) FILTER (WHERE wanted = found) FROM ";

    [Theory]
    [InlineData("bykey", "s.k")]
    [InlineData("byvalue", "s.v")]
    public async Task A_stream_waits_for_the_advised_copy_of_its_table(string name, string key)
    {
        await CreateAsync("STREAM", $"{name}_s", 2);
        await CreateAsync("TABLE", $"{name}_t", 3);
        var (_, rejection) = await Api.PostAsync("/ksql", Join(name, $"{name}_s", $"{name}_t", "s.k"));
        Assert.Contains("WITH (PARTITIONS=2) AS SELECT, and join the copy", (string?)rejection["message"]);
        // Without a cache, the copy has each version of a row.
        var writer = await StartUncachedAsync($"CREATE TABLE {name}_c WITH (PARTITIONS=2) AS SELECT * FROM {name}_t;");
        var reader = await StartAsync(Join(name, $"{name}_s", $"{name}_c", key));

        await Api.RunAsync($"PAUSE {writer};");
        await ProduceHistoryAsync($"{name}_s", $"{name}_t");
        await AwaitLagAsync(reader, 2 * Keys);
        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync($"[{2 * Keys},{2 * Keys}]", $"{Totals}{name}_out;");
    }

    [Fact]
    public async Task A_repartitioned_stream_finds_rows_that_have_changed_during_a_pause()
    {
        await CreateAsync("STREAM", "changed_s", 3);
        await CreateAsync("TABLE", "changed_t", 2);
        var query = await StartAsync(Join("changed", "changed_s", "changed_t", "s.v"));

        await Api.RunAsync($"PAUSE {query};");
        await ProduceHistoryAsync("changed_s", "changed_t");
        await Api.RunAsync($"RESUME {query};");

        await AwaitRowsAsync($"[{2 * Keys},{2 * Keys}]", $"{Totals}changed_out;");
    }

    [Fact]
    public async Task The_results_of_a_paused_query_find_the_rows_of_their_time_also_after_a_restart()
    {
        await CreateAsync("STREAM", "delayed_s", 3);
        await CreateAsync("TABLE", "delayed_t", 2);
        var writer = await StartAsync("CREATE STREAM delayed_c WITH (PARTITIONS=2) AS SELECT * FROM delayed_s;");
        var reader = await StartAsync(Join("delayed", "delayed_c", "delayed_t", "s.k"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceHistoryAsync("delayed_s", "delayed_t");
        await AwaitProcessedAsync(reader, 3 * Keys);

        await Api.RunAsync($"PAUSE {reader}; RESUME {reader}; RESUME {writer};");

        await AwaitRowsAsync($"[{2 * Keys},{2 * Keys}]", $"{Totals}delayed_out;");
    }

    [Fact]
    public async Task A_record_finds_a_later_value_if_the_cache_of_the_table_has_dropped_the_one_of_its_time()
    {
        await CreateAsync("STREAM", "cached_s", 1);
        await CreateAsync("TABLE", "cached_t", 1);
        var writer = await StartAsync("CREATE TABLE cached_c AS SELECT * FROM cached_t;");
        await StartAsync(Join("cached", "cached_s", "cached_c", "s.k"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Row("cached_t", "a", 10, n: 1), Row("cached_t", "a", 30, n: 2));
        await ProduceAsync(Row("cached_s", "a", 20, n: 1));

        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync("[1]", "SELECT COUNT(*) FROM cached_out;");
    }

    [Fact]
    public async Task A_stream_waits_for_the_second_of_two_tables()
    {
        await CreateAsync("STREAM", "star_s", 2);
        await CreateAsync("TABLE", "star_t", 2);
        await StartAsync("CREATE TABLE star_first AS SELECT * FROM star_t;");
        var writer = await StartAsync("CREATE TABLE star_second AS SELECT * FROM star_t;");
        var reader = await StartAsync("""
            CREATE STREAM star_out AS SELECT s.k, a.n AS wanted, b.n AS found FROM star_s s
              JOIN star_first a ON s.k = a.k JOIN star_second b ON s.k = b.k;
            """);
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Row("star_t", "a", 0, n: 1));
        await ProduceAsync(Row("star_s", "a", 1));
        await AwaitProcessedAsync(reader, 1);

        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync("[1,1]", $"{Totals}star_out;");
    }

    [Fact]
    public async Task A_stream_does_not_wait_for_a_table_that_is_computed_from_it()
    {
        await CreateAsync("STREAM", "own_s", 1);
        var writer = await StartAsync(
            "CREATE TABLE own_t AS SELECT k, LATEST_BY_OFFSET(n) AS n FROM own_s GROUP BY k;");
        await StartAsync(Join("own", "own_s", "own_t", "s.k").Replace("JOIN", "LEFT JOIN"));
        await Api.RunAsync($"PAUSE {writer};");

        await ProduceAsync(Row("own_s", "a", 0, n: 1));

        await AwaitRowsAsync("[1,null]", "SELECT wanted, found FROM own_out;");
    }

    [Fact]
    public async Task Tables_with_different_partition_counts_are_joined_through_the_advised_copy()
    {
        await CreateAsync("TABLE", "pair_s", 2);
        await CreateAsync("TABLE", "pair_t", 3);
        string[] topics = ["pair_s", "pair_t"];
        await ProduceAsync(
            topics.SelectMany(topic => Enumerable.Range(0, Keys).Select(n => Row(topic, $"{n}", n, n: n))));
        static string Pairs(string right) => Join("pair", "pair_s", right, "s.k").Replace("STREAM", "TABLE");
        var (_, rejection) = await Api.PostAsync("/ksql", Pairs("pair_t"));
        Assert.Contains("WITH (PARTITIONS=2) AS SELECT, and join the copy", (string?)rejection["message"]);

        await Api.RunAsync($"CREATE TABLE pair_c WITH (PARTITIONS=2) AS SELECT * FROM pair_t; {Pairs("pair_c")}");

        await AwaitRowsAsync($"[{Keys},{Keys}]", $"{Totals}pair_out;");
    }

    private static string Join(string name, string stream, string table, string key) => $"""
        CREATE STREAM {name}_out AS SELECT {key}, s.n AS wanted, t.n AS found
          FROM {stream} s JOIN {table} t ON {key} = t.k;
        """;

    private async Task<string> StartUncachedAsync(string statement)
    {
        var results = await Api.RunAsync($"SET 'cache.max.bytes.buffering'='0'; {statement}");
        return (string)results.AsArray()[^1]!["commandStatus"]!["queryId"]!;
    }

    // Each row is created, looked up, updated, looked up again, and deleted.
    private async Task ProduceHistoryAsync(string stream, string table)
    {
        var keys = Enumerable.Range(0, Keys).Select(static n => (Name: $"{n}", Time: 10L * n)).ToList();
        await ProduceAsync(keys.SelectMany(key => new[]
        {
            Row(table, key.Name, key.Time, n: 1), Row(table, key.Name, key.Time + 2, n: 2),
            Row(table, key.Name, key.Time + 4) with { Value = null },
        }));
        await ProduceAsync(keys.SelectMany(key => new[]
        {
            Row(stream, key.Name, key.Time + 1, key.Name, n: 1), Row(stream, key.Name, key.Time + 3, key.Name, n: 2),
        }));
    }
}
