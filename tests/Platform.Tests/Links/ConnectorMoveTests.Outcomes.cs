using Platform.Client.Admin;
using Platform.Connect.Workers;
using Platform.Operations;
using Platform.Operations.Copying;

namespace Platform.Tests.Links;

public sealed partial class ConnectorMoveTests
{
    [Fact]
    public async Task A_deleted_copy_of_the_status_topic_moves_the_source_connector_but_leaves_it_stopped()
    {
        await using var second = await DevSite.StartAsync();
        await StartSourceAsync("numbers");
        await LinkWithOffsetsAsync(second);
        await Eventually.TrueAsync(async () => (await second.ReadAsync(StatusStandby)).Count > 0);
        await second.ConnectAsync("PUT move/stop");
        var link = Assert.Single(await new LinkAdmin(second.Admin).ListAsync(default));
        var configs = await CopyOfAsync(ConfigStandby, "_connect-configs");
        var handover = new Handover("id", "move", "connectors", link.Mirrors[0].NowMs, IsFailover: true, configs,
            [await CopyOfAsync(OffsetStandby, "_connect-offsets")], new Dictionary<string, IdlePeriod?>())
        {
            Usage = [new($"{StatusStandby}-deleted", "_connect-status", [1])],
        };
        var log = new HandoverLog(second.Admin);

        await log.AppendAsync(new(handover.Id) { Handover = handover }, default);

        var status = await Eventually.MatchAsync(async () => (await log.ReadAsync(default))["id"], one => one.IsDone);
        Assert.Contains("source is stopped, because its topics are unknown", Assert.Single(status.Describe()));

        async Task<HandedCopy> CopyOfAsync(string standby, string source)
        {
            var partitions = link.Standbys.Single(one => one.Topic.Name == standby).Topic.Partitions();
            var ends = await second.Admin.OffsetsAsync(partitions, OffsetSpec.Latest, default);
            return new(standby, source, [.. partitions.Order().Select(partition => ends[partition])]);
        }
    }

    [Theory]
    [InlineData(true, "source is stopped, because its topics are unknown.")]
    [InlineData(false, "source continues.")]
    public async Task A_source_connector_with_unknown_topics_starts_only_if_the_target_has_none_of_its_own(
        bool hasOwnTopic, string outcome)
    {
        await using var second = await DevSite.StartAsync();
        if (hasOwnTopic)
            await second.CreateTopicsAsync("own");
        await StartSourceAsync("numbers");
        await StopSourceAsync("numbers", copiedBefore: 0);
        await _first.ConnectAsync("PUT source/resume");
        await LinkWithOffsetsAsync(second);
        await _first.Process.KillAsync();
        await second.Admin.DeleteTopicsAsync([StatusStandby]).ThrowIfAnyFailed();

        Assert.Contains(outcome, await second.LinksAsync("failover move"));
    }

    [Fact]
    public void The_outcome_names_each_reason_for_which_a_connector_stays_stopped()
    {
        var drill = new ConnectorStart("shop", IsSink: false)
        {
            WasRunning = true,
            IsSourceLost = false,
            LacksOffsets = false,
            OtherTopics = ["own"],
        };

        Assert.False(drill.Starts);
        Assert.StartsWith("The connector shop is stopped, because it may still run in the source, and because it has "
            + "written to topics that were not copied: own. Run 'platform connectors resume shop' once it has stopped "
            + "there, and if it should write to those of this cluster. It can repeat", drill.Describe());
    }
}
