using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Tests.Links;

/// <summary>Which tables a failover computes again.</summary>
[Trait("Suite", "Slow")]
public sealed class QueryRebuildTests
{
    private const string Click = """{"page":"a"}""";
    private const int Clicks = 20_000;

    [Fact]
    public async Task A_failover_rebuilds_a_table_from_a_long_stream_but_not_from_a_compacted_one()
    {
        var starting = DevSite.StartAsync();
        await using var first = await DevSite.StartAsync();
        await using var second = await starting;
        await first.CreateTopicsAsync("clicks");
        var compact = new Dictionary<string, string?> { ["cleanup.policy"] = "compact" };
        await first.Admin.CreateTopicsAsync([new NewTopic("views", 1, 1) { Configs = compact }]).ThrowIfAnyFailed();
        await first.ProduceAsync("clicks", Enumerable.Repeat(Click, Clicks));
        await first.ProduceAsync("views", [Click, Click], key: "user");
        await first.SqlAsync("""
            CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
            CREATE STREAM views (page STRING) WITH (KAFKA_TOPIC='views', VALUE_FORMAT='JSON');
            CREATE TABLE clicked AS SELECT page, COUNT(*) AS n FROM clicks GROUP BY page;
            CREATE TABLE viewed AS SELECT page, COUNT(*) AS n FROM views GROUP BY page;
            """);
        await second.LinkToAsync(first, "move");
        await UntilTotalAsync(second, "CLICKED", Clicks);
        await UntilTotalAsync(second, "VIEWED", 2);
        await second.UntilLinkAsync(
            "move", link => link.Standbys.Count > 0 && link.Mirrors.All(mirror => mirror.Lag == 0));
        await second.LinksAsync("pause move --topic clicks --topic views");
        await Eventually.TrueAsync(async () =>
        {
            await first.ProduceAsync("clicks", [Click]);
            await first.ProduceAsync("views", [Click], key: "user");
            return (await first.ReadAsync("views")).Count > (await second.ReadAsync("views")).Count + 3;
        });
        await UntilTotalAsync(second, "CLICKED", (await first.ReadAsync("clicks")).Count);
        await first.Process.KillAsync();

        var output = await second.LinksAsync("failover move");

        await UntilTotalAsync(second, "CLICKED", (await second.ReadAsync("clicks")).Count);
        Assert.Matches("The query CTAS_VIEWED_. is paused.* compaction", output);
    }

    private static Task UntilTotalAsync(DevSite site, string table, int total) =>
        Eventually.EqualAsync($$"""a={"N":{{total}}}""", async () => (await site.ReadAsync(table)).LastOrDefault());
}
