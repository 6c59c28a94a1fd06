using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

[Section("Lost cluster or lost records")]
public sealed class LostClusterScenario(CliCluster dev) : RunbookScenario(dev)
{
    private const string Topic = "orders";

    protected override async Task PlayAsync()
    {
        string[] records = ["a", "b", "c"];
        var partition = new TopicPartition(Topic, 0);
        Variables["BACKUP"] = Path.Combine(Dev.Folder, Dev.NewName());
        Variables["TOPIC"] = Topic;
        await using (var lost = new TestNodes(TestNode.Combined))
        {
            await lost.FormatAndStartAsync();
            await lost.CreateTopicAsync(Topic, 1);
            await lost.ProduceAsync(Topic, records);
            var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(2) };
            await lost.AdminAsync(admin => admin.AlterGroupOffsetsAsync("billing", offsets).ThrowIfAnyFailed());
            await UseClusterAsync(lost.Servers);
            await RunBlockAsync(1);
        }

        await using var replacement = new TestNodes(TestNode.Combined);
        await replacement.FormatAndStartAsync();
        await UseClusterAsync(replacement.Servers);
        await RunBlockAsync(2);
        Assert.Equal(records, await TestNodes.ReadAsync(replacement.Servers, Topic, records.Length));
        Assert.Equal(2, (await replacement.AdminAsync(admin => admin.ListGroupOffsetsAsync("billing")))[partition].Offset);

        await RunBlockAsync(3);
        Assert.Equal(records, await TestNodes.ReadAsync(replacement.Servers, $"{Topic}-restored", records.Length));
    }
}
