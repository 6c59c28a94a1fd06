using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Sql.Tests.Server;

/// <summary>Results that a topic rejects, and topics that are deleted while their query runs.</summary>
[Trait("Suite", "Slow")]
public sealed class UnwritableResultTests(DevFixture dev) : IClassFixture<DevFixture>, IAsyncLifetime
{
    private readonly SqlApi _api = new(dev.SqlUrl);
    private readonly AdminClient _admin = new(new ClientOptions { BootstrapServers = dev.BootstrapServers });

    public Task InitializeAsync() => _api.RunAsync("""
        CREATE STREAM IF NOT EXISTS log (logger STRING, message STRUCT<productionError STRUCT<errorMessage STRING, `offset` BIGINT>>)
          WITH (KAFKA_TOPIC='default_ksql_processing_log', VALUE_FORMAT='JSON', PARTITIONS=1);
        """);

    public async Task DisposeAsync()
    {
        _api.Dispose();
        await _admin.DisposeAsync();
    }

    [Theory]
    [InlineData("at_least_once")]
    [InlineData("exactly_once_v2")]
    public async Task Results_that_the_sink_rejects_are_logged_with_their_offsets_and_skipped(string name)
    {
        _api.Properties["processing.guarantee"] = name;
        await CreateTopicAsync($"{name}_out", new() { ["cleanup.policy"] = "compact", ["max.message.bytes"] = "2000" });
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await _api.RunAsync($"""
            CREATE STREAM {name} (k STRING KEY, ts BIGINT, size INT) WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', PARTITIONS=1, TIMESTAMP='ts');
            INSERT INTO {name} VALUES ('a', {now}, 900); INSERT INTO {name} VALUES ('ahead', {now + 7_200_000}, 1);
            INSERT INTO {name} VALUES ('micros', {now * 1000}, 1); INSERT INTO {name} VALUES (NULL, {now}, 1);
            INSERT INTO {name} VALUES ('large', {now}, 3000); INSERT INTO {name} VALUES ('b', {now}, 900); INSERT INTO {name} VALUES ('c', {now}, 900);
            """);

        var id = await StartAsync($"CREATE STREAM {name}_out WITH (KAFKA_TOPIC='{name}_out') AS SELECT k, LPAD('', size, 'x') AS text FROM {name};");

        await Eventually.EqualAsync("""["a"]["b"]["c"]""", () => _api.RowsAsync($"SELECT k FROM {name}_out;"));
        await Eventually.EqualAsync("[1][2][3][4]", () => RejectedOffsetsAsync(id));
        var query = await ExplainAsync(id);
        Assert.Equal(("RUNNING", 4), ((string)query["state"]!, (int)query["metrics"]!["skippedRecords"]!));
        Assert.Contains("max.message.bytes", (string)query["lastRecordError"]!);
    }

    [Fact]
    public async Task A_future_timestamp_does_not_block_the_later_results_of_its_group()
    {
        _api.Properties.Remove("statestore.cache.max.bytes");
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await _api.RunAsync($"""
            CREATE STREAM timed (g STRING, ts BIGINT) WITH (KAFKA_TOPIC='timed', VALUE_FORMAT='JSON', PARTITIONS=1, TIMESTAMP='ts');
            INSERT INTO timed VALUES ('a', {now}); INSERT INTO timed VALUES ('a', {now * 1000}); INSERT INTO timed VALUES ('a', {now});
            """);

        var id = await StartAsync("CREATE TABLE timed_count AS SELECT g, COUNT(*) AS n FROM timed GROUP BY g;");

        await _api.RunAsync("CREATE STREAM timed_results (g STRING KEY, n BIGINT) WITH (KAFKA_TOPIC='TIMED_COUNT', VALUE_FORMAT='JSON');");
        await Eventually.EqualAsync("""["a",2]""", () => _api.RowsAsync("SELECT * FROM timed_results WHERE n > 1;"));
        await Eventually.EqualAsync("[1]", () => RejectedOffsetsAsync(id));
    }

    [Fact]
    public async Task A_record_that_is_too_large_for_a_repartition_topic_is_skipped()
    {
        var id = await StartWithLargeRowAsync("moved", "RPAD(g, size, 'x')");

        await Eventually.EqualAsync("""["small",5]""", () => _api.RowsAsync("SELECT * FROM moved_out;"));
        Assert.Contains("-repartition is 1048588", (string)(await ExplainAsync(id))["lastRecordError"]!);
    }

    [Fact]
    public async Task State_that_is_too_large_for_its_changelog_stops_the_query_until_the_limit_is_raised()
    {
        _api.Properties["ksql.query.retry.backoff.initial.ms"] = "200";
        var id = await StartWithLargeRowAsync("grown", "k");
        var changelog = $"_confluent-ksql-default_query_{id}-aggregate-grown-changelog";
        Assert.Contains($"max.message.bytes of the topic {changelog} is 1048588", await FailureAsync(id));

        await _admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(changelog)] = [AlterConfig.Set("max.message.bytes", "3000000")],
        }).ThrowIfAnyFailed();

        await Eventually.EqualAsync("""["large",2000000]["small",5]""", () =>
            _api.RowsAsync("SELECT * FROM grown_out;"));
        await Eventually.EqualAsync("RUNNING", async () => (string)(await ExplainAsync(id))["state"]!);
    }

    [Theory]
    [InlineData("production", "STRING", "max.message.bytes")]
    [InlineData("deserialization", "INT", "ksql.fail.on.deserialization.error is true")]
    public async Task A_query_can_fail_instead_of_skipping(string kind, string type, string cause)
    {
        await _api.RunAsync($"""
            CREATE STREAM {kind} (v STRING) WITH (KAFKA_TOPIC='{kind}', VALUE_FORMAT='JSON', PARTITIONS=1);
            CREATE STREAM {kind}_in (v {type}) WITH (KAFKA_TOPIC='{kind}', VALUE_FORMAT='JSON');
            INSERT INTO {kind} VALUES ('text');
            """);
        _api.Properties[$"ksql.fail.on.{kind}.error"] = "true";

        var id = await StartAsync($"CREATE STREAM {kind}_out AS SELECT v, LPAD('', 2000000, 'x') FROM {kind}_in;");

        Assert.Matches($"offset 0 of {kind}-0.*{cause}", await FailureAsync(id));
    }

    [Fact]
    public async Task A_query_that_has_lost_its_group_and_all_internal_topics_fails_until_it_is_rebuilt()
    {
        await _api.RunAsync($"{SqlApi.Stream("wiped")} INSERT INTO wiped VALUES ('before the query', 7);");
        _api.Properties["auto.offset.reset"] = "latest";
        var id = await StartAsync("CREATE TABLE wiped_count AS SELECT n, COUNT(*) FROM wiped GROUP BY n;");
        await _api.RunAsync("INSERT INTO wiped VALUES ('a', 7);");
        await Eventually.EqualAsync("[7,1]", () => _api.RowsAsync("SELECT * FROM wiped_count;"));
        await _api.RunAsync($"PAUSE {id};");
        var group = (string)(await ExplainAsync(id))["consumerGroupId"]!;
        var topics = (await _admin.ListTopicsAsync()).Select(topic => topic.Name).Where(name => name.Contains(group));
        await _admin.DeleteGroupsAsync([group]).ThrowIfAnyFailed();
        await _admin.DeleteTopicsAsync([.. topics]).ThrowIfAnyFailed();

        await _api.RunAsync($"INSERT INTO wiped VALUES ('a', 7); RESUME {id};");

        Assert.Matches($"^The position in .* is lost.*REBUILD {id};$", await FailureAsync(id));
        await _api.RunAsync($"REBUILD {id};");
        await Eventually.EqualAsync("[7,2]", () => _api.RowsAsync("SELECT * FROM wiped_count;"));
    }

    [Fact]
    public async Task A_deleted_sink_stops_the_query_until_it_is_created_again_and_nothing_is_counted_twice()
    {
        await _api.RunAsync("CREATE STREAM summed (k STRING KEY, v INT) WITH (KAFKA_TOPIC='summed', VALUE_FORMAT='JSON', PARTITIONS=1);");
        var id = await StartAsync("CREATE TABLE sums AS SELECT k, SUM(v) FROM summed GROUP BY k;");
        await _api.RunAsync("INSERT INTO summed VALUES ('a', 1);");
        await Eventually.EqualAsync("""["a",1]""", () => _api.RowsAsync("SELECT * FROM sums;"));

        await _admin.DeleteTopicsAsync(["SUMS"]).ThrowIfAnyFailed();
        await _api.RunAsync("INSERT INTO summed VALUES ('a', 10);");

        var failure = await FailureAsync(id);
        Assert.StartsWith("The sink topic SUMS does not exist.", failure);
        Assert.Contains("DROP TABLE `SUMS`", failure);
        Assert.Contains("Create its topic", (await _api.ErrorOfAsync($"REBUILD {id};")).Message);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await _admin.DescribeTopicsAsync(["SUMS"]))[0].Error);
        await CreateTopicAsync("SUMS", new() { ["cleanup.policy"] = "compact" });
        await _api.RunAsync($"PAUSE {id};");
        await _api.RunAsync($"RESUME {id}; INSERT INTO summed VALUES ('b', 0);");
        await Eventually.AssertAsync(async () => Assert.Contains("\"b\"", (await _api.PostAsync("/query", "SELECT * FROM sums;")).Body.ToJsonString()));
        Assert.Equal("""["a",11]["b",0]""", await _api.RowsAsync("SELECT * FROM sums;"));
    }

    [Fact]
    public async Task A_changelog_that_is_deleted_under_a_running_query_is_reported_in_terms_of_SQL()
    {
        await _api.RunAsync("CREATE STREAM kept (k STRING KEY, v INT) WITH (KAFKA_TOPIC='kept', VALUE_FORMAT='JSON', PARTITIONS=1);");
        var id = await StartAsync("CREATE TABLE counts AS SELECT k, COUNT(*) FROM kept GROUP BY k;");
        await _api.RunAsync("INSERT INTO kept VALUES ('a', 1);");
        await Eventually.EqualAsync("""["a",1]""", () => _api.RowsAsync("SELECT * FROM counts;"));

        await _admin.DeleteTopicsAsync([$"_confluent-ksql-default_query_{id}-aggregate-kept-changelog"]).ThrowIfAnyFailed();

        Assert.EndsWith($"run REBUILD {id};", await FailureAsync(id));
    }

    private async Task<string> StartWithLargeRowAsync(string name, string group)
    {
        await _api.RunAsync($"""
            CREATE STREAM {name} (k STRING KEY, g STRING, size INT)
              WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', PARTITIONS=1);
            INSERT INTO {name} VALUES ('large', 'large', 2000000); INSERT INTO {name} VALUES ('small', 'small', 5);
            """);
        return await StartAsync($"""
            CREATE TABLE {name}_out AS SELECT {group} AS id, LEN(MAX(LPAD('', size, 'x'))) FROM {name} GROUP BY {group};
            """);
    }

    private async Task CreateTopicAsync(string name, Dictionary<string, string?> configs)
    {
        await _admin.CreateTopicsAsync([new NewTopic(name, 1, 1) { Configs = configs }]).ThrowIfAnyFailed();
        await Eventually.EqualAsync(ErrorCode.None, async () => (await _admin.DescribeTopicsAsync([name]))[0].Error);
    }

    private async Task<string> StartAsync(string statement) => (string)(await _api.RunAsync(statement))[0]!["commandStatus"]!["queryId"]!;

    private async Task<JsonNode> ExplainAsync(string id) => (await _api.RunAsync($"EXPLAIN {id};"))[0]!["queryDescription"]!;

    private async Task<string> FailureAsync(string id)
    {
        await Eventually.EqualAsync("ERROR", async () => (string)(await ExplainAsync(id))["state"]!);
        return (string)(await ExplainAsync(id))["queryErrors"]![0]!["errorMessage"]!;
    }

    private Task<string> RejectedOffsetsAsync(string id) =>
        _api.RowsAsync($"SELECT message->productionError->`offset` FROM log WHERE logger = 'processing.{id}.sink';");
}
