using System.Globalization;
using System.Text.RegularExpressions;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

/// <summary>Two of three controllers are lost, and a broker has a more recent metadata log than the third.</summary>
[Section("Lost quorum")]
public sealed partial class LostQuorumScenario(CliCluster dev) : RunbookScenario(dev)
{
    protected override async Task PlayAsync()
    {
        await using var nodes = new TestNodes("controller", TestNode.Combined, TestNode.Combined, "broker");
        var (controller, replacement, broker) = (nodes[1], nodes[2], nodes[4]);
        await nodes.FormatAndStartAsync();
        await UseClusterAsync(nodes.Servers);
        Variables["CLUSTER_ID"] = nodes.ClusterId;
        Variables["TOPIC"] = "out-of-sync";
        await nodes.CreateTopicAsync("out-of-sync", 3, 4);
        await nodes.ProduceAsync("out-of-sync", "replicated");
        await controller.StopAsync();
        await nodes.CreateTopicAsync("orders", 2, 3, 4);
        await nodes.ProduceAsync("orders", "before");
        await TestNodes.StopAsync(nodes.All);
        await nodes[2].LoseDiskAsync();
        await nodes[3].LoseDiskAsync();

        var positions = await Task.WhenAll(PositionAsync(controller), PositionAsync(broker));
        Assert.True(positions[1].CompareTo(positions[0]) > 0, string.Join(' ', positions));
        broker.Roles = TestNode.Combined;
        nodes.Configure();
        await Task.WhenAll(RunBlockAsync(2, broker), RunBlockAsync(3, controller), RunBlockAsync(4, replacement));
        await TestNodes.StartAsync(broker, controller, replacement);
        foreach (var node in new[] { controller, replacement })
        {
            await nodes.UntilObserverAsync(node);
            await RunBlockAsync(5, node);
        }
        await nodes.UntilInSyncAsync("orders", replicas: 2);
        Assert.Matches(@"orders +0 +\d +2,3,4 ", await RunBlockAsync(6));
        await RunBlockAsync(7);

        Assert.Equal([1, 2, 4], (await nodes.QuorumAsync()).Voters.Select(voter => voter.Id).Order());
        await nodes.ProduceAsync("orders", "after");
        Assert.Equal(["before", "after"], await TestNodes.ReadAsync(nodes.Servers, "orders", 2));
        Assert.Equal(["replicated"], await TestNodes.ReadAsync(nodes.Servers, "out-of-sync", 1));
    }

    [GeneratedRegex(@"^epoch +(\d+)\nlog end offset +(\d+)$", RegexOptions.Multiline)]
    private static partial Regex Position();

    private async Task<(long Epoch, long EndOffset)> PositionAsync(TestNode node)
    {
        var numbers = Position().Match(await RunBlockAsync(1, node)).Groups;
        return (long.Parse(numbers[1].Value, CultureInfo.InvariantCulture), long.Parse(numbers[2].Value, CultureInfo.InvariantCulture));
    }
}
