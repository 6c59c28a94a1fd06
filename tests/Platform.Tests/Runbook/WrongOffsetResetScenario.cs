using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Tests.Cli;

namespace Platform.Tests.Runbook;

[Section("Wrong offset reset")]
public sealed class WrongOffsetResetScenario(CliCluster dev) : RunbookScenario(dev)
{
    protected override async Task PlayAsync()
    {
        var topic = await Dev.TopicAsync();
        var group = Variables["GROUP"] = Dev.NewName();
        await Dev.SendAsync([.. Enumerable.Repeat(new ProducerRecord(topic, "order"u8.ToArray()), 5)]);
        await CliCluster.SucceedAsync($"groups reset-offsets {group} --topic {topic} --to 2");
        await CliCluster.SucceedAsync($"groups reset-offsets {group} --to latest");

        var preview = await RunBlockAsync(1);
        Assert.Matches($@"{topic} +0 +5 +2\b", preview);
        Variables["CHANGE"] = preview.Split('\n')[1].Trim().Split(' ')[0];
        await RunBlockAsync(2);

        Assert.Equal(2, (await Dev.Admin.ListGroupOffsetsAsync(group))[new TopicPartition(topic, 0)].Offset);
    }
}
