using Platform.Protocol;

namespace Platform.Sql.Tests.Server;

/// <summary>A stream-table join finds the row of the record's time, whichever side has a backlog.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class ChainedLookupTests(DevFixture dev) : QueryChainTest(dev)
{
    private const int Keys = 200;

    private const string DefaultCache = "SET 'statestore.cache.max.bytes'='10000000'; SET 'commit.interval.ms'='2000';";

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
        var writer = await StartAsync(
            $"{DefaultCache} CREATE TABLE {name}_c WITH (PARTITIONS=2) AS SELECT * FROM {name}_t;");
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
    public async Task The_cache_of_a_joined_table_never_drops_the_first_value_of_a_row()
    {
        await CreateAsync("STREAM", "cached_s", 1);
        await CreateAsync("TABLE", "cached_t", 1);
        var writer = await StartAsync($"{DefaultCache} CREATE TABLE cached_c AS SELECT * FROM cached_t;");
        await StartAsync(Join("cached", "cached_s", "cached_c", "s.k"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Row("cached_t", "a", 10, n: 1), Row("cached_t", "a", 30, n: 2));
        await ProduceAsync(Row("cached_s", "a", 20, n: 1));

        await Api.RunAsync($"RESUME {writer};");

        await AwaitRowsAsync("[1,1]", $"{Totals}cached_out;");
    }

    [Theory]
    [InlineData("direct", "t")]
    [InlineData("copied", "c")]
    public async Task A_replay_finds_no_row_before_its_insert_or_after_its_deletion(string name, string table)
    {
        await CreateAsync("STREAM", $"{name}_s", 1);
        await CreateAsync("TABLE", $"{name}_t", 1);
        await ProduceAsync(
            Row($"{name}_t", "a", 10, n: 1), Row($"{name}_t", "a", 20) with { Value = null },
            Row($"{name}_t", "a", 30, n: 2), Row($"{name}_t", "a", 40, n: 3));
        int[] times = [5, 15, 25, 35];
        await ProduceAsync(times.Select(time => Row($"{name}_s", "a", time, n: time)));
        var copy = $"CREATE TABLE {name}_c AS SELECT * FROM {name}_t;";
        await AwaitProcessedAsync(await StartAsync(copy), 4);

        var join = Join(name, $"{name}_s", $"{name}_{table}", "s.k").Replace("JOIN", "LEFT JOIN");
        await StartAsync(join);

        await AwaitRowsAsync("[5,null][15,1][25,null][35,2]", $"SELECT wanted, found FROM {name}_out;");
    }

    [Fact]
    public async Task A_stream_finds_the_rows_of_a_table_that_was_deleted_and_written_again_by_a_rebuild()
    {
        await CreateAsync("STREAM", "redone_s", 1);
        await CreateAsync("STREAM", "redone_in", 1);
        var writer = await StartAsync(
            "CREATE TABLE redone_t AS SELECT k, MAX(n) AS n FROM redone_in WHERE n > 0 GROUP BY k;");
        await ProduceAsync(Row("redone_in", "a", 10, n: 1));
        await AwaitRowsAsync("[1]", "SELECT COUNT(*) FROM redone_t;");
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Row("redone_in", "a", 20, n: 2), Row("redone_in", "a", 30, n: 3));
        await ProduceAsync(Enumerable.Range(1, 3).Select(n => Row("redone_s", "a", (10 * n) + 1, n: n)));
        var rebuilt = await Api.RunAsync($"REBUILD {writer};");
        Assert.Contains("tombstones", rebuilt.ToJsonString());
        await AwaitProcessedAsync(writer, 3);

        await StartAsync(Join("redone", "redone_s", "redone_t", "s.k"));

        await AwaitRowsAsync("[3,3]", $"{Totals}redone_out;");
    }

    [Fact]
    public async Task A_stream_that_waits_for_a_terminated_query_continues_without_its_rows()
    {
        await CreateAsync("STREAM", "freed_s", 1);
        await CreateAsync("TABLE", "freed_t", 1);
        var writer = await StartAsync("CREATE TABLE freed_c AS SELECT * FROM freed_t;");
        var reader = await StartAsync(Join("freed", "freed_s", "freed_c", "s.k").Replace("JOIN", "LEFT JOIN"));
        await Api.RunAsync($"PAUSE {writer};");
        await ProduceAsync(Row("freed_t", "a", 0));
        await ProduceAsync(Row("freed_s", "a", 1, n: 1));
        await AwaitLagAsync(reader, 1);
        Assert.EndsWith("without its missing results, terminate it.", (string?)(await ExplainAsync(reader))["warning"]);

        await Api.RunAsync($"TERMINATE {writer};");

        await AwaitRowsAsync("[1,null]", "SELECT wanted, found FROM freed_out;");
    }

    [Fact]
    public async Task A_stream_does_not_wait_for_a_paused_query_without_lag_whose_offsets_have_expired()
    {
        await CreateAsync("STREAM", "lapsed_s", 2);
        await CreateAsync("TABLE", "lapsed_t", 2);
        var writer = await StartAsync("CREATE TABLE lapsed_c AS SELECT * FROM lapsed_t;");
        await StartAsync(Join("lapsed", "lapsed_s", "lapsed_c", "s.k"));
        await ProduceAsync(Row("lapsed_t", "a", 10));
        await AwaitRowsAsync("[1]", "SELECT COUNT(*) FROM lapsed_c;");
        await Api.RunAsync($"PAUSE {writer};");
        var group = (string)(await ExplainAsync(writer))["consumerGroupId"]!;
        await Eventually.EqualAsync(ErrorCode.None, async () => (await Admin.DeleteGroupsAsync([group]))[0].Error);

        await ProduceAsync(Row("lapsed_s", "a", 20));

        await AwaitRowsAsync("[1,1]", $"{Totals}lapsed_out;");
    }

    [Fact]
    public async Task A_stream_does_not_wait_for_a_query_whose_source_was_deleted()
    {
        await CreateAsync("STREAM", "orphan_s", 1);
        await CreateAsync("TABLE", "orphan_t", 1);
        await StartAsync("CREATE TABLE orphan_c AS SELECT * FROM orphan_t;");
        await StartAsync(Join("orphan", "orphan_s", "orphan_c", "s.k"));
        await ProduceAsync(Row("orphan_t", "a", 10));
        await AwaitRowsAsync("[1]", "SELECT COUNT(*) FROM orphan_c;");
        await Admin.DeleteTopicsAsync(["orphan_t"]);

        await ProduceAsync(Row("orphan_s", "a", 20));

        await AwaitRowsAsync("[1,1]", $"{Totals}orphan_out;");
    }

    [Fact]
    public async Task A_stream_with_a_negative_idle_time_does_not_wait_for_its_table()
    {
        await CreateAsync("STREAM", "hasty_s", 1);
        await CreateAsync("TABLE", "hasty_t", 1);
        var writer = await StartAsync("CREATE TABLE hasty_c AS SELECT * FROM hasty_t;");
        var join = Join("hasty", "hasty_s", "hasty_c", "s.k").Replace("JOIN", "LEFT JOIN");
        await StartAsync($"SET 'max.task.idle.ms'='-1'; {join}");
        await Api.RunAsync($"PAUSE {writer};");

        await ProduceAsync(Row("hasty_t", "a", 0));
        await ProduceAsync(Row("hasty_s", "a", 1, n: 1));

        await AwaitRowsAsync("[1,null]", "SELECT wanted, found FROM hasty_out;");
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

    // Each row is created, looked up, updated, looked up again, and deleted. A step spans a commit interval.
    private async Task ProduceHistoryAsync(string stream, string table)
    {
        const long Step = 2_000;
        var keys = Enumerable.Range(0, Keys).Select(static n => (Name: $"{n}", Time: 10 * Step * n)).ToList();
        await ProduceAsync(keys.SelectMany(key => new[]
        {
            Row(table, key.Name, key.Time, n: 1), Row(table, key.Name, key.Time + (2 * Step), n: 2),
            Row(table, key.Name, key.Time + (4 * Step)) with { Value = null },
        }));
        await ProduceAsync(keys.SelectMany(key => new[]
        {
            Row(stream, key.Name, key.Time + Step, key.Name, n: 1),
            Row(stream, key.Name, key.Time + (3 * Step), key.Name, n: 2),
        }));
    }
}
