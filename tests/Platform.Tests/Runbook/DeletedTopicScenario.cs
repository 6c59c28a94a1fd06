using Platform.Client.Producing;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

[Section("Deleted topic")]
public sealed class DeletedTopicScenario(CliCluster dev) : RunbookScenario(dev)
{
    protected override async Task PlayAsync()
    {
        var topic = Variables["TOPIC"] = await Dev.TopicAsync();
        await Dev.SendAsync(new ProducerRecord(topic, "old"u8.ToArray()));
        await CliCluster.SucceedAsync($"topics delete {topic}");

        Assert.Contains(topic, await RunBlockAsync(1));
        await RunBlockAsync(2);
        Assert.Equal(["old"], await TestNodes.ReadAsync(Dev.Servers, topic, 1));

        // This time, a producer creates the topic again.
        await CliCluster.SucceedAsync($"topics delete {topic}");
        await Dev.SendAsync(new ProducerRecord(topic, "new"u8.ToArray()));
        await RunBlockAsync(3);

        Assert.Equal(["old"], await TestNodes.ReadAsync(Dev.Servers, topic, 1));
        Assert.Equal(["new"], await TestNodes.ReadAsync(Dev.Servers, $"{topic}-interim", 1));
    }
}
