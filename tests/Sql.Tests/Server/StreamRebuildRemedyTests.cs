namespace Platform.Sql.Tests.Server;

/// <summary>The two remedies for a stream that cannot be rebuilt, because another query counts its records.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class StreamRebuildRemedyTests(DevFixture dev) : QueryChainTest(dev)
{
    [Fact]
    public async Task Repeating_the_statement_skips_the_input_up_to_then_and_repeats_nothing()
    {
        var (writer, advice) = await RejectRebuildAsync("skipping");
        Assert.Contains($"To skip the input up to now and continue with empty state, terminate {writer}", advice);
        const string Latest = "SET 'auto.offset.reset'='latest'";
        Assert.Contains(Latest, advice);

        await Api.RunAsync($"TERMINATE {writer};");
        await ProduceAsync(Row("skipping_in", "a", 1, n: 10));
        await Api.RunAsync($"{Latest}; {CopyOf("skipping").Replace("CREATE", "CREATE OR REPLACE")}");
        await ProduceAsync(Row("skipping_in", "a", 2, n: 100));

        await AwaitRowsAsync("[101]", "SELECT total FROM skipping_sums;");
    }

    [Fact]
    public async Task Creating_both_queries_again_counts_each_record_once()
    {
        var (_, advice) = await RejectRebuildAsync("redoing");
        Assert.EndsWith("with DELETE TOPIC, and create them again after SET 'auto.offset.reset'='earliest'.", advice);

        await Api.RunAsync("DROP TABLE redoing_sums DELETE TOPIC; DROP STREAM redoing_copy DELETE TOPIC;");
        await ProduceAsync(Row("redoing_in", "a", 1, n: 10));
        await Api.RunAsync($"SET 'auto.offset.reset'='earliest'; {CopyOf("redoing")} {SumsOf("redoing")}");

        await AwaitRowsAsync("[11]", "SELECT total FROM redoing_sums;");
    }

    private static string CopyOf(string name) => $"CREATE STREAM {name}_copy AS SELECT * FROM {name}_in;";

    private static string SumsOf(string name) =>
        $"CREATE TABLE {name}_sums AS SELECT k, SUM(n) AS total FROM {name}_copy GROUP BY k;";

    private async Task<(string Writer, string Advice)> RejectRebuildAsync(string name)
    {
        await CreateAsync("STREAM", $"{name}_in", 1);
        var writer = await StartAsync(CopyOf(name));
        await StartAsync(SumsOf(name));
        await ProduceAsync(Row($"{name}_in", "a", 0, n: 1));
        await AwaitRowsAsync("[1]", $"SELECT total FROM {name}_sums;");
        return (writer, (await Api.ErrorOfAsync($"REBUILD {writer};")).Message);
    }
}
