using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Tests.Links;

/// <summary>Producers write to the second site before its SQL server imports the queries.</summary>
[Trait("Suite", "Slow")]
public sealed class StagedFailoverTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public async Task A_resumed_query_reads_the_records_that_were_produced_before_its_import(int produced)
    {
        await using var first = await DevSite.StartAsync();
        await using var second = await DevSite.StartAsync();
        await first.CreateTopicsAsync("clicks");
        await first.ProduceAsync("clicks", Enumerable.Repeat("""{"page":"a"}""", 5));
        await first.SqlAsync("""
            CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
            CREATE STREAM copy AS SELECT * FROM clicks;
            """);
        await Eventually.TrueAsync(async () => (await first.ReadAsync("COPY")).Count == 5);
        await second.LinkToAsync(first, "move");
        var kind = TopicKinds.SqlCommands;
        var standby = new StandbyTopic(kind, "move", kind.NameFor(ServiceAccount.DefaultServiceId));
        var commands = (await first.ReadAsync(standby.SourceTopic)).Count;
        await Eventually.TrueAsync(async () => (await second.ReadAsync(standby.Name)).Count >= commands);
        await second.UntilLinkAsync("move", link => link.Mirrors.Count >= 3 && link.Mirrors.All(one => one.Lag == 0));
        await second.LinksAsync("pause move --topic clicks");
        await Eventually.TrueAsync(async () =>
        {
            await first.ProduceAsync("clicks", ["""{"page":"lost"}"""]);
            return (await second.ReadAsync("COPY")).Count > (await second.ReadAsync("clicks")).Count + 3;
        });
        await first.Process.KillAsync();
        await second.LinksAsync("failover move --topic clicks");
        await Eventually.SucceedAsync(
            () => second.ProduceAsync("clicks", Enumerable.Repeat("""{"page":"new"}""", produced)), _ => true);
        Assert.Contains("Run RESUME", await second.LinksAsync("failover move"));

        await second.SqlAsync("RESUME ALL;");
        await second.ProduceAsync("clicks", ["""{"page":"last"}"""]);

        await Eventually.AssertAsync(async () => Assert.True(
            (await second.ReadAsync("COPY")).Contains("""{"PAGE":"last"}"""),
            await second.SqlAsync("SHOW QUERIES EXTENDED;")));
        Assert.Equal(produced, (await second.ReadAsync("COPY")).Count(row => row.Contains("new")));
    }
}
