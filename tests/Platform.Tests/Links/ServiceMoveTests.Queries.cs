using System.Text.Json.Nodes;
using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Tests.Links;

// The positions of queries after a failover.
public sealed partial class ServiceMoveTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_idle_query_repeats_nothing_if_its_copied_offsets_are_older_than_its_topics(bool hasMetadata)
    {
        await StartQueriesAsync();
        await _second.LinkToAsync(_first, "move", "-s consumer.offset.sync.enable=false");
        await UntilCopiedAsync(_second, "move");
        await UntilIdleAsync();
        // With metadata, the link has lowered the offset to the end of an empty mirror. Without, it has copied a reset.
        foreach (var group in await _first.Admin.ListGroupsAsync())
        {
            var offsets = (await _first.Admin.ListGroupOffsetsAsync(group.GroupId)).ToDictionary(
                one => one.Key, one => new OffsetAndMetadata(0, Metadata: hasMetadata ? one.Value.Metadata : null));
            await _second.Admin.AlterGroupOffsetsAsync(group.GroupId, offsets).ThrowIfAnyFailed();
        }
        await _first.Process.KillAsync();

        Assert.Matches("The query CSAS_COPY_. continues", await _second.LinksAsync("failover move"));

        await _second.ProduceAsync("clicks", ["""{"page":"a"}"""]);
        await AssertResultsAsync(_second, clicks: 6);
    }

    [Fact]
    public async Task A_reset_that_skips_a_record_of_a_paused_query_survives_the_failover()
    {
        await StartQueriesAsync();
        await _first.SqlAsync("PAUSE ALL;");
        await _first.ProduceAsync("clicks", ["""{"page":"skipped"}"""]);
        var skip = new Dictionary<TopicPartition, OffsetAndMetadata> { [new("clicks", 0)] = new(6) };
        var groups = (await _first.Admin.ListGroupsAsync()).Select(group => group.GroupId).ToList();
        foreach (var group in groups)
        {
            await Eventually.SucceedAsync(
                () => _first.Admin.AlterGroupOffsetsAsync(group, skip).ThrowIfAnyFailed(), _ => true);
        }
        await _second.LinkToAsync(_first, "move");
        await UntilCopiedAsync(_second, "move");
        await UntilIdleAsync();
        foreach (var group in groups)
        {
            await Eventually.TrueAsync(async () =>
                (await _second.Admin.ListGroupOffsetsAsync(group)).GetValueOrDefault(new("clicks", 0)).Offset == 6);
        }
        await _first.Process.KillAsync();

        await _second.LinksAsync("failover move");

        await _second.SqlAsync("RESUME ALL;");
        await _second.ProduceAsync("clicks", ["""{"page":"a"}"""]);
        await AssertResultsAsync(_second, clicks: 6);
    }

    [Fact]
    public async Task After_a_failover_with_lag_a_table_is_rebuilt_and_a_stream_waits_with_the_cause()
    {
        await StartQueriesAsync();
        await _second.LinkToAsync(_first, "move");
        await UntilCopiedAsync(_second, "move");
        await _second.LinksAsync("pause move --topic clicks");
        await Eventually.TrueAsync(async () =>
        {
            await _first.ProduceAsync("clicks", ["""{"page":"lost"}"""]);
            return (await _second.ReadAsync("COPY")).Count > (await _second.ReadAsync("clicks")).Count + 3;
        });
        await _first.Process.KillAsync();

        var output = await _second.LinksAsync("failover move");

        Assert.Contains("computes its table again", output);
        Assert.Contains("would then have each record twice", await _second.SqlAsync("SHOW QUERIES EXTENDED;"));
        await _second.ProduceAsync("clicks", ["""{"page":"a"}"""]);
        var expected = (await _second.ReadAsync("clicks")).CountBy(click => $"{JsonNode.Parse(click)!["page"]}")
            .Select(page => $$"""{{page.Key}}={"N":{{page.Value}}}""").Order().ToArray();
        await Eventually.EqualAsync(expected, () => TotalsAsync(_second));

        var results = await _second.ReadAsync("COPY");
        await _second.SqlAsync("RESUME ALL;");
        await Eventually.EqualAsync<List<string>>([.. results, """{"PAGE":"a"}"""], () => _second.ReadAsync("COPY"));
    }
}
