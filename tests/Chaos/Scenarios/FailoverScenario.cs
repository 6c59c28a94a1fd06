using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;

namespace Platform.Chaos.Scenarios;

/// <summary>Crashes, and faults that resemble them. Each fault is shorter than a session, so only crash detection can fence a broker.</summary>
public static class FailoverScenario
{
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(3);

    /// <summary>The scenario.</summary>
    public static Scenario Instance { get; } =
        new("failover", "A crashed broker is fenced within three seconds, and a healthy broker is never fenced.", RoundAsync)
        {
            Lacks = NetworkScenarios.LacksNetwork,
        };

    private static async Task RoundAsync(Nemesis nemesis)
    {
        var network = nemesis.Cluster.Network;
        await KillAsync(nemesis, await nemesis.LeaderOfAsync(Nemesis.Prey), "a leader");
        await KillAsync(nemesis, await nemesis.ControllerAsync(), "the active controller");

        var node = nemesis.AnyBroker();
        var others = nemesis.OthersOf(node);
        await ExpectAsync(nemesis, $"SIGSTOP of node {node.Id}", () => Task.Run(node.Pause), () => Task.Run(node.Resume));
        await ExpectAsync(nemesis, $"node {node.Id} cut off from the nodes", () => network.CutAsync(node.Id, others), network.HealAsync);
        await ExpectAsync(nemesis, $"a proxy in front of broker {node.Id} is down",
            () => network.RejectAsync(node.Id, others, ChaosCluster.KafkaPort), network.HealAsync);
        var controller = await nemesis.ControllerAsync();
        await ExpectAsync(nemesis, $"a proxy in front of controller {controller.Id} is down",
            () => network.RejectAsync(controller.Id, nemesis.OthersOf(controller), ChaosCluster.ControllerPort), network.HealAsync);

        // From outside, this is a crash. The node may be fenced while clients still write to it, and no record may be lost.
        node = await nemesis.FollowerOfAsync(Nemesis.Prey);
        for (var flap = 0; flap < 3; flap++)
            await ExpectAsync(nemesis, $"a proxy on all links of node {node.Id} is down", () => RejectAllAsync(nemesis, node), network.HealAsync, node);
        // The distrust ends with the process.
        await node.TerminateAsync();
        node.Start();
        await SettleAsync(nemesis);
    }

    private static async Task KillAsync(Nemesis nemesis, ChaosNode node, string role)
    {
        var what = $"kill -9 of node {node.Id}, {role}";
        if (await ExpectAsync(nemesis, what, node.KillAsync, () => Task.Run(node.Start), node) == 0)
            throw new InvalidOperationException($"{what}: it was not fenced within {Hold.TotalSeconds} s");
    }

    // Returns how often the victim was fenced.
    private static async Task<int> ExpectAsync(Nemesis nemesis, string what, Func<Task> inject, Func<Task> heal, ChaosNode? victim = null)
    {
        var before = nemesis.Cluster.Nodes.ToDictionary(node => node, node => FencesOf(nemesis, node));
        await nemesis.BreakAsync(what, tolerable: true, inject, Hold, heal);
        await SettleAsync(nemesis);
        foreach (var node in nemesis.Cluster.Nodes.Where(node => node != victim && FencesOf(nemesis, node) > before[node]))
            throw new InvalidOperationException($"{what}: the healthy broker {node.Id} was fenced");
        return victim is null ? 0 : FencesOf(nemesis, victim) - before[victim];
    }

    private static async Task SettleAsync(Nemesis nemesis)
    {
        await nemesis.WhenInSyncAsync(TimeSpan.FromSeconds(60));
        await nemesis.PauseAsync(3);
    }

    private static async Task RejectAllAsync(Nemesis nemesis, ChaosNode node)
    {
        int[] ports = [ChaosCluster.KafkaPort, ChaosCluster.ControllerPort];
        await nemesis.Cluster.Network.RejectAsync(node.Id, nemesis.OthersOf(node), ports);
        foreach (var other in nemesis.OthersOf(node))
            await nemesis.Cluster.Network.RejectAsync(other, [node.Id], ports);
    }

    private static int FencesOf(Nemesis nemesis, ChaosNode broker) =>
        nemesis.Cluster.Nodes.Sum(node => node.CountLogLines($@"Controller: fencing (broker {broker.Id},|brokers \[[^\]]*\b{broker.Id}\b)"));
}
