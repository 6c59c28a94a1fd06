using Platform.Client.Admin;

namespace Platform.Sql.Tests.Server;

/// <summary>Joins of the streams a, b and c and the table t, which have different partition counts.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class UnequalPartitionJoinTests(DevFixture dev) : ClientQueryTest(dev)
{
    private const int Records = 24;
    private const string Within = "WITHIN 1 HOUR GRACE PERIOD 1 SECOND";

    [Theory]
    [InlineData("lookup", "t.k", "#a a JOIN #t t ON a.v = t.k")]
    [InlineData("rightward", "b.k", $"#a a RIGHT JOIN #b b {Within} ON a.v = b.k")]
    [InlineData("both", "ROWKEY", $"#a a FULL JOIN #b b {Within} ON a.v = b.v")]
    [InlineData("three", "c.k", $"#a a JOIN #b b {Within} ON a.v = b.v JOIN #c c {Within} ON a.v = c.k")]
    [InlineData("twice", "a.k", $"#a a JOIN #b b {Within} ON a.v = b.k JOIN #c c {Within} ON a.k = c.v")]
    public async Task A_join_finds_each_match(string name, string key, string from)
    {
        await CreateSourcesAsync(name);
        var select = $"SELECT {key}, a.n AS n FROM {from.Replace("#", $"{name}_")}";

        await Api.RunAsync($"CREATE STREAM {name}_out AS {select};");

        var totals = $"SELECT COUNT(*), COUNT(DISTINCT n) FROM {name}_out;";
        await Eventually.EqualAsync($"[{Records},{Records}]", () => Api.RowsAsync(totals));
    }

    [Fact]
    public async Task A_join_continues_after_added_partitions_and_a_rebuild()
    {
        await CreateSourcesAsync("grown");
        var created = await Api.RunAsync($"""
            CREATE STREAM grown_out AS SELECT b.k, a.n AS n FROM grown_a a JOIN grown_b b {Within} ON a.v = b.k;
            """);
        Task<string> CountAsync() => Api.RowsAsync("SELECT COUNT(DISTINCT n) FROM grown_out;");
        await Eventually.EqualAsync($"[{Records}]", CountAsync);

        await Admin.CreatePartitionsAsync([new NewPartitions("grown_a", 6)]);
        await Eventually.EqualAsync(6, async () => (await Admin.DescribeTopicAsync("grown_a")).Partitions.Count);
        await ProduceAsync(RecordOf("grown_a", "{'v':'1','n':100}", "new") with { Partition = 5 });
        await Eventually.EqualAsync($"[{Records + 1}]", CountAsync);

        await Api.RunAsync($"REBUILD {created[0]!["commandStatus"]!["queryId"]};");
        await ProduceAsync(RecordOf("grown_a", "{'v':'2','n':101}", "new") with { Partition = 4 });
        await Eventually.EqualAsync($"[{Records + 2}]", CountAsync);
    }

    [Fact]
    public async Task A_push_query_finds_each_match()
    {
        await CreateSourcesAsync("pushed");
        var answer = await AskAsync($"""
            SELECT a.n FROM pushed_a a JOIN pushed_b b {Within} ON a.v = b.k EMIT CHANGES LIMIT {Records};
            """).WaitAsync(TimeSpan.FromSeconds(20));

        Assert.Null(answer.Error);
        Assert.Equal(Records, answer.Rows.DistinctBy(static row => row.ToJsonString()).Count());
    }

    private async Task CreateSourcesAsync(string prefix)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        foreach (var (name, partitions) in new[] { ("t", 2), ("a", 4), ("b", 3), ("c", 2) })
        {
            var isTable = name == "t";
            var topic = $"{prefix}_{name}";
            await Api.RunAsync($"""
                CREATE {(isTable ? "TABLE" : "STREAM")} {topic} (k STRING {(isTable ? "PRIMARY" : "")} KEY, v STRING,
                  n INT) WITH (KAFKA_TOPIC='{topic}', VALUE_FORMAT='JSON', PARTITIONS={partitions});
                """);
            await ProduceAsync(Enumerable.Range(0, Records).Select(n =>
                RecordOf(topic, $"{{'v':'{(n + 7) % Records}','n':{n}}}", $"{n}") with
                {
                    Timestamp = isTable ? now - 1_000 : now,
                }));
        }
    }
}
