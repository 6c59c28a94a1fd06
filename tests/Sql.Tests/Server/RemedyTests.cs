using System.Text;
using System.Text.RegularExpressions;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Sql.Tests.Server;

/// <summary>Each test causes an error of a persistent query, follows the remedy in it, and compares the results.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class RemedyTests(DevFixture dev) : ClientQueryTest(dev)
{
    /// <summary>Some of these keys move between old partitions, and some to the new one.</summary>
    private static readonly string[] Keys = [.. "abcdefghijkl".Select(static letter => $"{letter}")];

    [Theory]
    [InlineData("grown_sum", "SUM(n) AS r FROM grown_sum_in GROUP BY k", 6, "repartitions")]
    [InlineData("grown_last", "LATEST_BY_OFFSET(n) AS r FROM grown_last_in GROUP BY k", 3, "one task")]
    [InlineData("grown_day", "SUM(n) AS r FROM grown_day_in WINDOW TUMBLING (SIZE 36500 DAYS) GROUP BY k", 6, "one task")]
    public async Task REBUILD_after_added_partitions_gives_each_key_its_whole_result(
        string table, string select, int expected, string note)
    {
        await Api.RunAsync(SqlApi.Stream($"{table}_in"));
        var id = await StartAsync($"CREATE TABLE {table} AS SELECT k, {select};");
        await SendAsync($"{table}_in", 1);
        await AssertEachKeyAsync(table, 1);

        await GrowAsync($"{table}_in", 3);
        await SendAsync($"{table}_in", 2);
        Assert.Contains(note, await RebuildAsAdvisedAsync(id, "had 2 partitions, and now has 3"));
        await SendAsync($"{table}_in", 3);

        await AssertEachKeyAsync(table, expected);
    }

    [Theory]
    [InlineData("dated_row", "TABLE dated_row_in (k STRING PRIMARY KEY", "n AS r FROM dated_row_in")]
    [InlineData("dated_last", "STREAM dated_last_in (k STRING KEY",
        "LATEST_BY_OFFSET(n) AS r FROM dated_last_in GROUP BY k")]
    public async Task REBUILD_keeps_the_record_that_was_written_last_whatever_its_timestamp_column_says(
        string table, string source, string select)
    {
        var topic = $"{table}_in";
        await Api.RunAsync($"""
            CREATE {source}, n INT, t BIGINT)
              WITH (KAFKA_TOPIC='{topic}', VALUE_FORMAT='JSON', PARTITIONS=2, TIMESTAMP='t');
            """);
        var id = await StartAsync($"CREATE TABLE {table} AS SELECT k, {select};");
        await ProduceAsync(Keys.Select(key => RecordOf(topic, "{'n':1,'t':1000}", key)));
        await AssertEachKeyAsync(table, 1);

        await GrowAsync(topic, 3);
        await ProduceAsync(Keys.Select(key => RecordOf(topic, "{'n':2,'t':1000}", key)));
        await RebuildAsAdvisedAsync(id, "had 2 partitions");

        await AssertEachKeyAsync(table, 2);
    }

    [Fact]
    public async Task A_bounded_query_keeps_the_row_that_was_written_last_whatever_its_timestamp_column_says()
    {
        await Api.RunAsync("""
            CREATE TABLE backdated (k STRING PRIMARY KEY, n INT, t BIGINT)
              WITH (KAFKA_TOPIC='backdated', VALUE_FORMAT='JSON', PARTITIONS=2, TIMESTAMP='t');
            """);
        await ProduceAsync(Keys.Select(static key => RecordOf("backdated", "{'n':1,'t':2000}", key)));
        await GrowAsync("backdated", 3);

        await ProduceAsync(Keys.Select(static key => RecordOf("backdated", "{'n':2,'t':1000}", key)));

        await Eventually.EqualAsync("[2,12]", () => Api.RowsAsync("SELECT n, COUNT(*) FROM backdated GROUP BY n;"));
    }

    [Fact]
    public async Task REBUILD_joins_topics_of_which_only_one_has_grown_and_survives_a_restart_and_further_growth()
    {
        await Api.RunAsync(SqlApi.Stream("sold") + """
            CREATE TABLE prices (k STRING PRIMARY KEY, n INT)
              WITH (KAFKA_TOPIC='prices', VALUE_FORMAT='JSON', PARTITIONS=2);
            """);
        await SendAsync("prices", 10);
        await SendAsync("sold", 1);
        var id = await StartAsync(
            "CREATE TABLE earned AS SELECT s.k AS k, SUM(s.n * p.n) AS r FROM sold s JOIN prices p ON s.k = p.k GROUP BY s.k;");
        await AssertEachKeyAsync("earned", 10);
        await GrowAsync("prices", 3);
        await SendAsync("prices", 100);
        await RebuildAsAdvisedAsync(id, "prices had 2 partitions");
        await SendAsync("sold", 2);
        await AssertEachKeyAsync("earned", 210);

        await Api.RunAsync($"PAUSE {id};");
        await SendAsync("sold", 3);
        await Api.RunAsync($"RESUME {id};");
        await AssertEachKeyAsync("earned", 510);

        await GrowAsync("sold", 3);
        await SendAsync("sold", 4);
        await RebuildAsAdvisedAsync(id, "sold had 2 partitions");
        await AssertEachKeyAsync("earned", 910);
    }

    [Theory]
    [InlineData("late_sum", "STREAM late_sum_in (k STRING KEY", "SUM(n) AS r FROM late_sum_in GROUP BY k", 6)]
    [InlineData("late_row", "TABLE late_row_in (k STRING PRIMARY KEY", "n AS r FROM late_row_in", 3)]
    public async Task A_new_query_over_a_topic_that_has_grown_gives_each_key_its_whole_result(
        string table, string source, string select, int expected)
    {
        var topic = $"{table}_in";
        await Api.RunAsync($"CREATE {source}, n INT) WITH (KAFKA_TOPIC='{topic}', VALUE_FORMAT='JSON', PARTITIONS=2);");
        await SendAsync(topic, 1);
        await GrowAsync(topic, 3);
        await SendAsync(topic, 2);
        await GrowAsync(topic, 5);

        await StartAsync($"CREATE TABLE {table} AS SELECT k, {select};");
        await SendAsync(topic, 3);

        await AssertEachKeyAsync(table, expected);
    }

    // The query sees no growth, like one that an older release has created or rebuilt after it.
    [Fact]
    public async Task REBUILD_and_CREATE_repair_keys_that_a_producer_has_placed_by_an_earlier_partition_count()
    {
        await Api.RunAsync(SqlApi.Stream("split_in"));
        await GrowAsync("split_in", 3);
        var id = await StartAsync(SumOf("split"));
        await SendAsync("split_in", 1);
        await ProduceAsync(Keys.Select(key => RecordOf("split_in", "{'n':2}", key) with
        {
            Partition = Murmur2.Partition(Encoding.UTF8.GetBytes(key), 2),
        }));
        await Eventually.AssertAsync(async () =>
            Assert.Contains("REBUILD repairs", (await Api.RunAsync($"EXPLAIN {id};")).ToJsonString()));

        await Api.RunAsync($"REBUILD {id};");

        await AssertEachKeyAsync("split", 3);
        await StartAsync("CREATE TABLE split_later AS SELECT k, SUM(n) AS r FROM split_in GROUP BY k;");
        await AssertEachKeyAsync("split_later", 3);
    }

    [Fact]
    public async Task A_new_query_keeps_its_parallel_tasks_if_the_producer_has_a_custom_partitioner()
    {
        await CreateTopicAsync("custom_in", partitions: 3);
        await ProduceAsync(Enumerable.Range(0, 90).Select(static index =>
            RecordOf("custom_in", "{'n':1}", $"key{index}") with { Partition = index % 3 }));

        var created = await Api.RunAsync("""
            CREATE SOURCE TABLE custom (k STRING PRIMARY KEY, n INT)
              WITH (KAFKA_TOPIC='custom_in', VALUE_FORMAT='JSON');
            """);

        Assert.DoesNotContain("moved the keys", created.ToJsonString());
    }

    [Theory]
    [InlineData("by_key", "a.k")]
    [InlineData("by_column", "a.other")]
    public async Task A_join_that_repartitions_a_table_stops_when_it_grows_and_REBUILD_keeps_its_latest_rows(
        string table, string joined)
    {
        // The schema id in an Avro key makes the join repartition the table.
        await Api.RunAsync($"""
            CREATE TABLE {table}_a (k STRING PRIMARY KEY, other STRING)
              WITH (KAFKA_TOPIC='{table}_a', VALUE_FORMAT='JSON', PARTITIONS=2);
            CREATE TABLE {table}_b (k STRING PRIMARY KEY, n INT)
              WITH (KAFKA_TOPIC='{table}_b', KEY_FORMAT='AVRO', VALUE_FORMAT='JSON', PARTITIONS=2);
            """);
        Task UpdateAsync(int n) =>
            Api.InsertAsync($"{table}_b", Keys.Select(key => $$"""{"k":"{{key}}","n":{{n}}}"""));
        await ProduceAsync(Keys.Select(key => RecordOf($"{table}_a", $"{{'other':'{key}'}}", key)));
        await UpdateAsync(1);
        var id = await StartAsync($"""
            CREATE TABLE {table} AS SELECT a.k AS k, b.n AS r FROM {table}_a a JOIN {table}_b b ON {joined} = b.k;
            """);
        await AssertEachKeyAsync(table, 1);

        await GrowAsync($"{table}_b", 3);
        await UpdateAsync(2);
        Assert.Contains("one task", await RebuildAsAdvisedAsync(id, $"{table}_b had 2 partitions, and now has 3"));

        await AssertEachKeyAsync(table, 2);
    }

    [Fact]
    public async Task The_advised_reset_to_latest_keeps_the_totals_after_a_truncation()
    {
        var id = await StartSumAsync("shortened");
        await RunCommandAsync("backup", "create", Dev.PathOf("shortened_input"), "--topic", "shortened_in");
        await SendAsync("shortened_in", 2);
        await AssertEachKeyAsync("shortened", 3);
        await Api.RunAsync($"PAUSE {id};");
        // The input comes from an older backup than the state, so it lacks records that the query has read.
        var topics = (await Admin.ListTopicsAsync()).Select(static topic => topic.Name)
            .Where(topic => topic.Contains(id)).ToList();
        var selection = topics.SelectMany(static topic => (string[])["--topic", topic]);
        await RunCommandAsync(["backup", "create", Dev.PathOf("shortened_state"), .. selection]);
        foreach (var topic in topics.Append("shortened_in"))
            await DeleteAsync(topic);
        await RunCommandAsync("backup", "restore", Dev.PathOf("shortened_input"), "--without", "schemas");
        await RunCommandAsync("backup", "restore", Dev.PathOf("shortened_state"), "--without", "schemas");
        await Api.RunAsync($"RESUME {id};");

        await ResetAsAdvisedAsync(id, "--to latest");
        await SendAsync("shortened_in", 4);

        await AssertEachKeyAsync("shortened", 7);
    }

    [Fact]
    public async Task The_advised_reset_to_latest_repeats_no_record_after_a_lost_position()
    {
        const string Totals = "SELECT n, COUNT(*) FROM unplaced GROUP BY n;";
        await Api.RunAsync(SqlApi.Stream("unplaced_in"));
        var id = await StartAsync("CREATE STREAM unplaced AS SELECT * FROM unplaced_in;");
        await SendAsync("unplaced_in", 1);
        await Eventually.EqualAsync("[1,12]", () => Api.RowsAsync(Totals));
        await Api.RunAsync($"PAUSE {id};");
        await DeleteGroupAndTopicAsync(id, "-task-positions-");
        await SendAsync("unplaced_in", 2);
        await Api.RunAsync($"RESUME {id};");

        await ResetAsAdvisedAsync(id, "--to latest");
        await SendAsync("unplaced_in", 3);

        await Eventually.EqualAsync("[1,12][3,12]", () => Api.RowsAsync(Totals));
    }

    [Theory]
    [InlineData("without_changelog", "-aggregate-")]
    [InlineData("without_positions", "-task-positions-")]
    public async Task REBUILD_replaces_a_lost_internal_topic(string table, string part)
    {
        var id = await StartSumAsync(table);
        await Api.RunAsync($"PAUSE {id};");
        await DeleteGroupAndTopicAsync(id, part);
        await SendAsync($"{table}_in", 2);
        await Api.RunAsync($"RESUME {id};");

        await RebuildAsAdvisedAsync(id, "lost");

        await AssertEachKeyAsync(table, 3);
    }

    [Fact]
    public async Task The_advised_reset_adds_a_topic_that_was_created_again_to_the_totals()
    {
        var id = await StartSumAsync("renewed");
        await Api.RunAsync($"PAUSE {id};");
        await DeleteAsync("renewed_in");
        await CreateTopicAsync("renewed_in", partitions: 2);
        await SendAsync("renewed_in", 2);
        await Api.RunAsync($"RESUME {id};");

        await ResetAsAdvisedAsync(id, "created again");

        await AssertEachKeyAsync("renewed", 3);
    }

    [Theory]
    [InlineData("recreated_sink", false)]
    [InlineData("restarted_sink", true)]
    public async Task Both_remedies_for_a_deleted_sink_give_the_whole_totals(string table, bool startsOver)
    {
        var id = await StartSumAsync(table);
        await Api.RunAsync($"PAUSE {id};");
        await DeleteAsync(table.ToUpperInvariant());
        await SendAsync($"{table}_in", 2);
        await Api.RunAsync($"RESUME {id};");
        var error = await ErrorOfAsync(id, "create the topic with its former partition count");

        if (startsOver)
        {
            var advice = Regex.Match(error, "run (DROP .*), (SET .*), and then its CREATE statement again");
            Assert.Equal("SET 'auto.offset.reset'='earliest'", advice.Groups[2].Value);
            await Api.RunAsync($"{advice.Groups[1].Value}; {SumOf(table)}");
        }
        else
        {
            await CreateTopicAsync(table.ToUpperInvariant(), partitions: 2);
            await Api.RunAsync($"PAUSE {id}; RESUME {id};");
        }

        await AssertEachKeyAsync(table, 3);
    }

    [Fact]
    public async Task The_advised_cast_gives_the_sum_that_overflowed()
    {
        await Api.RunAsync(SqlApi.Stream("wide_in"));
        await SendAsync("wide_in", int.MaxValue);
        await SendAsync("wide_in", int.MaxValue);
        var id = await StartAsync(SumOf("wide"));
        await ErrorOfAsync(id, "CAST the values to BIGINT. Then create the query again.");

        await Api.RunAsync($"DROP TABLE wide; {SumOf("wide").Replace("SUM(n)", "SUM(CAST(n AS BIGINT))")}");

        await AssertEachKeyAsync("wide", 2L * int.MaxValue);
    }

    [Fact]
    public async Task The_advised_retention_keeps_closed_windows_for_pull_queries()
    {
        static string Create(string retention) => "CREATE TABLE kept AS SELECT k, SUM(n) AS r FROM kept_in "
            + $"WINDOW TUMBLING (SIZE 10 SECONDS, {retention} GRACE PERIOD 0 SECONDS) GROUP BY k EMIT FINAL;";
        await Api.RunAsync(SqlApi.Stream("kept_in"));
        await Api.RunAsync(Create("RETENTION 10 SECONDS,"));
        var error = await Api.ErrorOfAsync("SELECT k, r FROM kept;", "/query");
        Assert.Contains("Add a longer RETENTION", error.Message);
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await ProduceAsync(RecordOf("kept_in", "{'n':1}", "a") with { Timestamp = nowMs - 60_000 });
        await ProduceAsync(RecordOf("kept_in", "{'n':2}", "a") with { Timestamp = nowMs });

        await Api.RunAsync($"DROP TABLE kept; {Create("RETENTION 1 DAY,")}");

        await Eventually.EqualAsync("""["a",1]""", () => Api.RowsAsync("SELECT k, r FROM kept WHERE r = 1;"));
    }

    private static string SumOf(string table) => $"CREATE TABLE {table} AS SELECT k, SUM(n) AS r FROM {table}_in GROUP BY k;";

    private async Task<string> StartSumAsync(string table)
    {
        await Api.RunAsync(SqlApi.Stream($"{table}_in"));
        await SendAsync($"{table}_in", 1);
        var id = await StartAsync(SumOf(table));
        await AssertEachKeyAsync(table, 1);
        return id;
    }

    private async Task<string> StartAsync(string statement) =>
        (string)(await Api.RunAsync(statement))[0]!["commandStatus"]!["queryId"]!;

    // Each call has a later timestamp than the previous one, because it creates a producer.
    private Task SendAsync(string topic, int n) => ProduceAsync(Keys.Select(key => RecordOf(topic, $"{{'n':{n}}}", key)));

    private async Task GrowAsync(string topic, int partitions)
    {
        await Admin.CreatePartitionsAsync([new NewPartitions(topic, partitions)]).ThrowIfAnyFailed();
        await Eventually.EqualAsync(partitions, async () => (await Admin.DescribeTopicAsync(topic)).Partitions.Count);
    }

    private async Task DeleteAsync(string topic)
    {
        await Admin.DeleteTopicsAsync([topic]).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => !(await Admin.ListTopicsAsync()).Any(one => one.Name == topic));
    }

    private async Task DeleteGroupAndTopicAsync(string id, string part)
    {
        var group = (string)(await Api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!["consumerGroupId"]!;
        await Admin.DeleteGroupsAsync([group]);
        var topics = (await Admin.ListTopicsAsync()).Select(static topic => topic.Name);
        await DeleteAsync(topics.Single(topic => topic.StartsWith(group + part, StringComparison.Ordinal)));
    }

    private async Task RunCommandAsync(params string[] words) =>
        await TestCommand.Platform([.. words, "-b", Dev.BootstrapServers]).SucceedAsync();

    private async Task ResetAsAdvisedAsync(string id, string part)
    {
        var command = Regex.Match(await ErrorOfAsync(id, part), "'platform (.*?)'").Groups[1].Value;
        await Api.RunAsync($"PAUSE {id};");
        await RunCommandAsync(command.Split(' '));
        await Api.RunAsync($"RESUME {id};");
    }

    private Task<string> ErrorOfAsync(string id, string part) => Eventually.MatchAsync(async () =>
    {
        var errors = (await Api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!["queryErrors"]!.AsArray();
        return (string?)errors.LastOrDefault()?["errorMessage"] ?? "";
    }, error => error.Contains(part));

    private async Task<string> RebuildAsAdvisedAsync(string id, string cause)
    {
        var statement = Regex.Match(await ErrorOfAsync(id, cause), "run (REBUILD .*;)").Groups[1].Value;
        return (await Api.RunAsync(statement)).ToJsonString();
    }

    // The first query reads the sink topic, and the second one the query's state.
    private async Task AssertEachKeyAsync(string table, long result)
    {
        var expected = string.Concat(Keys.Select(key => $"[\"{key}\",{result}]"));
        await Eventually.EqualAsync(expected, () => Api.RowsAsync($"SELECT k, r FROM {table} ORDER BY k;"));
        await Eventually.EqualAsync(expected, () => Api.RowsAsync($"SELECT k, r FROM {table};"));
    }
}
