using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

/// <summary>Every listener gets another port, so no stored address is valid.</summary>
[Section("Changed host names")]
public sealed class ChangedHostNamesScenario(CliCluster dev) : RunbookScenario(dev)
{
    protected override async Task PlayAsync()
    {
        await using var nodes = new TestNodes(TestNode.Combined, TestNode.Combined, "broker");
        await nodes.FormatAndStartAsync();
        await nodes.CreateTopicAsync("orders", 3, 2, 1);
        await nodes.ProduceAsync("orders", "before");
        await TestNodes.StopAsync(nodes.All);
        var oldAddress = nodes[2].ControllerAddress;
        foreach (var node in nodes.All)
            node.Move();
        nodes.Configure();

        Assert.Contains($"2@{oldAddress}", await RunBlockAsync(1, nodes[1]));
        await Task.WhenAll(RunBlockAsync(2, nodes[1]), RunBlockAsync(3, nodes[2]), RunBlockAsync(3, nodes[3]));
        await TestNodes.StartAsync(nodes.All);
        await UseClusterAsync(nodes.Servers);
        await nodes.UntilObserverAsync(nodes[2]);
        await RunBlockAsync(4, nodes[2]);

        Assert.Equal([1, 2], (await nodes.QuorumAsync()).Voters.Select(voter => voter.Id).Order());
        await nodes.UntilInSyncAsync("orders", replicas: 3);
        await nodes.ProduceAsync("orders", "after");
        Assert.Equal(["before", "after"], await TestNodes.ReadAsync(nodes.Servers, "orders", 2));
    }
}
