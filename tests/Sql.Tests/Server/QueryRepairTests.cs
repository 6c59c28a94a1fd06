using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol;

namespace Platform.Sql.Tests.Server;

/// <summary>Persistent queries after their input has lost records or was restored.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class QueryRepairTests(DevFixture dev) : ClientQueryTest(dev)
{
    private const string PositionsSuffix = "-task-positions-changelog";

    [Fact]
    public async Task A_sum_that_overflows_stops_its_query_and_names_a_wider_type()
    {
        await CreateStreamAsync("billions", partitions: 1, 2_000_000_000, 2_000_000_000);

        var id = await StartAsync(
            "CREATE TABLE billions_sum AS SELECT n, SUM(CAST(n AS INT)) AS s FROM billions GROUP BY n;");

        await Eventually.AssertAsync(async () =>
            Assert.Contains("CAST the values to BIGINT. Then", (await Api.RunAsync($"EXPLAIN {id};")).ToJsonString()));
        await Api.RunAsync($"TERMINATE {id};");
    }

    [Fact]
    public async Task A_rebuilt_table_loses_the_keys_that_its_input_has_lost_and_so_do_later_aggregates()
    {
        await CreateStreamAsync("aging", partitions: 1, 1, 2, 2);
        var id = await StartAsync("CREATE TABLE ages AS SELECT n, COUNT(*) AS c FROM aging GROUP BY n;");
        await StartAsync("CREATE TABLE age_sum AS SELECT (n > 0) AS k, SUM(c) FROM ages GROUP BY (n > 0);");
        await Eventually.EqualAsync("[true,3]", () => Api.RowsAsync("SELECT * FROM age_sum;"));
        Assert.DoesNotContain("tombstones", (await Api.RunAsync($"REBUILD {id};")).ToJsonString());
        await DeleteRecordsAsync("aging", before: 1);

        Assert.Contains("tombstones", (await Api.RunAsync($"REBUILD {id};")).ToJsonString());

        await Eventually.EqualAsync("[2,2]", () => Api.RowsAsync("SELECT * FROM ages ORDER BY n;"));
        await Eventually.EqualAsync("[true,2]", () => Api.RowsAsync("SELECT * FROM age_sum;"));
    }

    [Fact]
    public async Task A_rebuilt_windowed_table_loses_the_windows_that_its_input_has_lost()
    {
        await CreateStreamAsync("hourly", partitions: 1, 1, 2);
        var id = await StartAsync(
            "CREATE TABLE hours AS SELECT n, COUNT(*) AS c FROM hourly WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY n;");
        await Eventually.EqualAsync("[1][2]", () => Api.RowsAsync("SELECT n FROM hours ORDER BY n;"));
        await DeleteRecordsAsync("hourly", before: 1);

        await Api.RunAsync($"REBUILD {id};");

        await Eventually.EqualAsync("[2]", () => Api.RowsAsync("SELECT n FROM hours ORDER BY n;"));
    }

    [Fact]
    public async Task A_rebuilt_table_loses_the_keys_that_its_new_filter_excludes()
    {
        const string Table = "CREATE OR REPLACE TABLE sifted_count AS SELECT n, COUNT(*) FROM sifted";
        await CreateStreamAsync("sifted", partitions: 1, 1, 2);
        var id = await StartAsync($"{Table} GROUP BY n;");
        await Eventually.EqualAsync("[1][2]", () => Api.RowsAsync("SELECT n FROM sifted_count ORDER BY n;"));

        await Api.RunAsync($"{Table} WHERE n > 1 GROUP BY n; REBUILD {id};");

        await Eventually.EqualAsync("[2]", () => Api.RowsAsync("SELECT n FROM sifted_count ORDER BY n;"));
    }

    [Fact]
    public async Task A_table_that_could_keep_stale_rows_is_not_rebuilt_while_another_query_writes_to_its_topic()
    {
        const string Select = "WITH (KAFKA_TOPIC='pooled_counts') AS SELECT n, COUNT(*) FROM pooled GROUP BY n;";
        await CreateStreamAsync("pooled", partitions: 1, 1, 2);
        var id = await StartAsync($"CREATE TABLE pool_a {Select}");
        var other = await StartAsync($"CREATE TABLE pool_b {Select}");
        await Eventually.EqualAsync("[1][2]", () => Api.RowsAsync("SELECT n FROM pool_a;"));
        await Eventually.EqualAsync("[1][2]", () => Api.RowsAsync("SELECT n FROM pool_b;"));
        await DeleteRecordsAsync("pooled", before: 1);

        Assert.Contains($"{other}. Terminate them first", (await Api.ErrorOfAsync($"REBUILD {id};")).Message);

        await Api.RunAsync($"TERMINATE {other}; REBUILD {id};");
        await Eventually.EqualAsync("[2]", () => Api.RowsAsync("SELECT n FROM pool_a ORDER BY n;"));
    }

    [Fact]
    public async Task A_stream_is_not_rebuilt_while_a_query_would_count_its_records_twice()
    {
        await CreateStreamAsync("clicked", partitions: 1, 1);
        var id = await StartAsync("CREATE STREAM clicks AS SELECT * FROM clicked;");
        var reader = await StartAsync("CREATE TABLE click_count AS SELECT n, COUNT(*) FROM clicks GROUP BY n;");

        Assert.Contains($"twice: {reader}.", (await Api.ErrorOfAsync($"REBUILD {id};")).Message);

        await Api.RunAsync($"TERMINATE {reader};");
        Assert.Contains("earlier records twice", (await Api.RunAsync($"REBUILD {id};")).ToJsonString());
    }

    [Fact]
    public async Task The_advised_reset_accepts_a_gap_without_repeating_the_other_partitions()
    {
        await CreateStreamAsync("gapped", partitions: 2, 1, 2);
        var id = await StartAsync("CREATE STREAM gapped_copy AS SELECT * FROM gapped;");
        await Eventually.EqualAsync("[1][2]", () => Api.RowsAsync("SELECT n FROM gapped_copy;"));
        await Api.RunAsync($"PAUSE {id};");
        await AppendAsync("gapped", partition: 0, 3, 4);
        await DeleteRecordsAsync("gapped", before: 2);
        await Api.RunAsync($"RESUME {id};");
        await Eventually.EqualAsync("ERROR", async () => (string)(await ExplainAsync(id))["state"]!);
        Assert.Contains($"{id} is in the state ERROR", (await AskAsync("SELECT SUM(n) FROM gapped_copy;")).Warnings);
        var failed = await ExplainAsync(id);
        await Eventually.EqualAsync(1, async () => (int)(await ExplainAsync(id))["metrics"]!["lag"]!);

        await Api.RunAsync($"PAUSE {id};");
        var advice = Regex.Match((string)failed["queryErrors"]![0]!["errorMessage"]!, "'platform (.*?)'");
        await RunCommandAsync(advice.Groups[1].Value.Split(' '));
        await AppendAsync("gapped", partition: 1, 5);
        await Api.RunAsync($"RESUME {id};");

        await Eventually.EqualAsync("[1][2][4][5]", () => Api.RowsAsync("SELECT n FROM gapped_copy;"));
    }

    [Theory]
    [InlineData("saved_input", false)]
    [InlineData("saved_query", true)]
    public async Task A_count_continues_on_topics_that_are_restored_from_a_backup(string name, bool withInternalTopics)
    {
        Api.Properties["processing.guarantee"] = "exactly_once_v2";
        await CreateStreamAsync(name, partitions: 1, 7, 7);
        var id = await StartAsync($"CREATE TABLE {name}_count AS SELECT n, COUNT(*) FROM {name} GROUP BY n;");
        await Eventually.EqualAsync("[7,2]", () => Api.RowsAsync($"SELECT * FROM {name}_count;"));
        await Api.RunAsync($"PAUSE {id};");
        var topics = (await Admin.ListTopicsAsync()).Select(topic => topic.Name)
            .Where(topic => topic == name || (withInternalTopics && topic.Contains(id))).ToList();

        await BackUpAndRestoreAsync(name, topics);
        await AppendAsync(name, partition: 0, 7, 8);
        await Api.RunAsync($"RESUME {id};");

        await Eventually.EqualAsync("[7,3][8,1]", () => Api.RowsAsync($"SELECT * FROM {name}_count ORDER BY n;"));
    }

    // A restore omits transaction markers and aborted records, so neither can be the compared record.
    [Theory]
    [InlineData("idle_committed", true)]
    [InlineData("idle_aborted", false)]
    public async Task A_count_that_started_after_a_transaction_continues_on_restored_topics(string name, bool commits)
    {
        Api.Properties["auto.offset.reset"] = "latest";
        await CreateStreamAsync(name, partitions: 1, 7);
        await using (var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = Dev.BootstrapServers, TransactionalId = name }))
        {
            await producer.InitTransactionsAsync();
            producer.BeginTransaction();
            await producer.SendAsync(RecordOf(name, "{'n':7}"));
            await (commits ? producer.CommitTransactionAsync() : producer.AbortTransactionAsync());
        }
        var input = new TopicPartition(name, 0);
        await Eventually.EqualAsync(3L, async () =>
            (await Admin.ListOffsetsAsync([input], OffsetSpec.Latest))[input].Offset);
        var id = await StartAsync($"CREATE TABLE {name}_count AS SELECT n, COUNT(*) FROM {name} GROUP BY n;");
        List<string> topics = [];
        await Eventually.TrueAsync(async () =>
        {
            topics = [.. (await Admin.ListTopicsAsync()).Select(topic => topic.Name).Where(one => one.Contains(id))];
            var group = topics.Find(topic => topic.EndsWith(PositionsSuffix))?[..^PositionsSuffix.Length];
            return group is not null && (await Admin.ListGroupOffsetsAsync(group)).ContainsKey(input);
        });
        await Api.RunAsync($"PAUSE {id};");
        await BackUpAndRestoreAsync(name, [name, .. topics]);

        await AppendAsync(name, partition: 0, 7, 8);
        await Api.RunAsync($"RESUME {id};");

        await Eventually.AssertAsync(async () =>
        {
            Assert.Empty((await ExplainAsync(id))["queryErrors"]!.AsArray().Select(error => $"{error}"));
            Assert.Equal("[7,1][8,1]", await Api.RowsAsync($"SELECT * FROM {name}_count ORDER BY n;"));
        });
    }

    private async Task BackUpAndRestoreAsync(string name, List<string> topics)
    {
        var selection = topics.SelectMany(topic => (string[])["--topic", topic]);
        await RunCommandAsync(["backup", "create", Dev.PathOf(name), .. selection]);
        await Admin.DeleteTopicsAsync(topics).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => !(await Admin.ListTopicsAsync()).Any(one => topics.Contains(one.Name)));
        await RunCommandAsync("backup", "restore", Dev.PathOf(name), "--without", "schemas");
    }

    private async Task CreateStreamAsync(string name, int partitions, params int[] values)
    {
        await CreateTopicAsync(name, partitions, values.Select(n => $"{{'n':{n}}}"));
        await Api.RunAsync($"CREATE STREAM {name} (n INT) WITH (KAFKA_TOPIC='{name}', FORMAT='JSON');");
    }

    private Task AppendAsync(string topic, int partition, params int[] values) =>
        ProduceAsync(values.Select(n => RecordOf(topic, $"{{'n':{n}}}") with { Partition = partition }));

    private async Task DeleteRecordsAsync(string topic, long before) =>
        await Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(topic, 0)] = before });

    private async Task RunCommandAsync(params string[] words) =>
        await TestCommand.Platform([.. words, "-b", Dev.BootstrapServers]).SucceedAsync();

    private async Task<string> StartAsync(string statement) =>
        (string)(await Api.RunAsync(statement))[0]!["commandStatus"]!["queryId"]!;

    private async Task<JsonNode> ExplainAsync(string id) =>
        (await Api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!;
}
