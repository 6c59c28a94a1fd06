using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

/// <summary>The second site is `platform dev`, with its Connect worker.</summary>
[Section("Failover to a second site")]
public sealed class FailoverScenario(CliCluster dev) : RunbookScenario(dev)
{
    private const int Committed = 3;

    protected override async Task PlayAsync()
    {
        await using var primary = new TestNodes(TestNode.Combined);
        await primary.FormatAndStartAsync();
        var topic = Variables["TOPICS"] = Dev.NewName();
        var group = Variables["GROUP"] = Dev.NewName();
        Variables["PRIMARY"] = primary.Servers;
        var partition = new TopicPartition(topic, 0);
        string[] records = ["a", "b", "c", "d", "e"];
        await primary.CreateTopicAsync(topic, 1);
        await primary.ProduceAsync(topic, records);
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(Committed) };
        await primary.AdminAsync(admin => admin.AlterGroupOffsetsAsync(group, offsets).ThrowIfAnyFailed());

        await RunBlockAsync(1);
        await Eventually.TrueAsync(async () =>
            (await Dev.Admin.ListGroupOffsetsAsync(group)).GetValueOrDefault(partition).Offset == Committed);
        Assert.Equal(records, await TestNodes.ReadAsync(Dev.Servers, topic, records.Length));
        await primary[1].LoseDiskAsync();
        Assert.Contains("may be missing", await RunBlockAsync(2));
        Assert.Contains(topic, await RunBlockAsync(3));

        await CliCluster.SucceedAsync($"produce {topic} --file", Dev.Write("f\n"));
        var consumed = await Dev.ConsumeAsync($"{topic} --group {group}");
        Assert.Equal(["d", "e", "f"], consumed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        await CliCluster.SucceedAsync("links delete primary");
    }
}
