using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

/// <summary>The disk held a voter's metadata log, a replicated partition, and a partition without another replica.</summary>
[Section("Replaced disk")]
public sealed class ReplacedDiskScenario(CliCluster dev) : RunbookScenario(dev)
{
    protected override async Task PlayAsync()
    {
        await using var nodes = new TestNodes(TestNode.Combined, TestNode.Combined, TestNode.Combined);
        var node = nodes[3];
        await nodes.FormatAndStartAsync();
        await UseClusterAsync(nodes.Servers);
        await nodes.CreateTopicAsync("orders", 1, 2, 3);
        await nodes.ProduceAsync("orders", "replicated again");
        await nodes.CreateTopicAsync("unreplicated", 3);
        await nodes.ProduceAsync("unreplicated", "lost");
        Variables["CLUSTER_ID"] = nodes.ClusterId;
        Variables["NODE_ID"] = $"{node.Id}";
        Variables["OLD_DIRECTORY_ID"] = $"{node.DirectoryId}";
        await node.LoseDiskAsync();

        await RunBlockAsync(1, node);
        await node.StartAsync();
        await nodes.UntilObserverAsync(node);
        Assert.Matches($"3 +voter +{Variables["OLD_DIRECTORY_ID"]}", await RunBlockAsync(2));
        await RunBlockAsync(3, node);
        await nodes.UntilInSyncAsync("orders", replicas: 3);

        await nodes.ProduceAsync("unreplicated", "first");
        Assert.Equal(["first"], await TestNodes.ReadAsync(nodes.Servers, "unreplicated", 1));
        Assert.Equal("none\n", await RunBlockAsync(4));
        Assert.Contains((await nodes.QuorumAsync()).Voters, voter => voter.DirectoryId == node.DirectoryId);
        var segment = Assert.Single(Directory.GetFiles(Path.Combine(node.LogDirectory, "orders-0"), "*.log"));
        await node.StopAsync();
        Assert.Contains("replicated again", await File.ReadAllTextAsync(segment));
    }
}
