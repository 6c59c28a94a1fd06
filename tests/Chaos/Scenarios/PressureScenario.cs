using Platform.Chaos.Checks;
using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;

namespace Platform.Chaos.Scenarios;

/// <summary>Nothing dies, but disks and clients are slow, on nodes with little memory (ADR 35).</summary>
public static class PressureScenario
{
    private const int StallTimeoutMs = 3_000;
    private static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(10);

    /// <summary>The scenario. The metadata log is in the first log directory, and the faults are in the second.</summary>
    public static Scenario Instance { get; } = new(
        "pressure", "Data disks are slow or stall, and clients stop reading, reset or send oversized requests.", RunAsync)
    {
        Shape = new ClusterShape
        {
            CanFailCalls = true,
            TwoLogDirs = true,
            MemoryLimitMiB = 512,
            Settings = new Dictionary<string, string> { ["platform.log.dir.stall.timeout.ms"] = $"{StallTimeoutMs}" },
        },
        Lacks = static () => FailingCalls.IsPossible ? null : "gcc",
        Checks = [new ControllerStays(), new NoWriteFails()],
        ReturnsToIdle = true,
        // After repeated stalls, a directory needs up to 48 stall timeouts to recover.
        RecoveryLimit = TimeSpan.FromMilliseconds(60 * StallTimeoutMs),
    };

    private static async Task RunAsync(Nemesis nemesis)
    {
        await HarmDiskAsync(nemesis, await nemesis.ControllerAsync(), "the active controller", "slow 200");
        await MisbehaveAsync(nemesis, "stop reading their fetch responses", static clients => clients.StopReadingAsync());
        await HarmDiskAsync(nemesis, await nemesis.FollowerOfAsync(Nemesis.Prey), "a follower", $"slow {nemesis.Random.Next(5, 1_000)}");
        await MisbehaveAsync(nemesis, "reset their connections in the middle of requests", static clients => clients.ResetAsync());
        await HarmDiskAsync(nemesis, await nemesis.LeaderOfAsync(Nemesis.Prey), "a leader", "stall");
        await MisbehaveAsync(nemesis, "send oversized requests", static clients => clients.SendOversizedAsync());
        await HarmDiskAsync(nemesis, nemesis.AnyBroker(), "any broker", "stall");
    }

    private static Task HarmDiskAsync(Nemesis nemesis, ChaosNode node, string role, string orders)
    {
        return nemesis.BreakAsync($"the data disk of node {node.Id}, {role}: {orders}", tolerable: true, () => Order(orders), FaultTime, () => Order(""));

        Task Order(string now)
        {
            FailingCalls.Set(nemesis.Cluster, node, now);
            return Task.CompletedTask;
        }
    }

    private static async Task MisbehaveAsync(Nemesis nemesis, string what, Func<RudeClients, Task> misbehave)
    {
        var node = await nemesis.LeaderOfAsync(Nemesis.Prey);
        using var clients = new RudeClients(nemesis.Cluster.Network.AddressOf(node.Id));
        await nemesis.BreakAsync($"clients of node {node.Id} {what}", tolerable: true, () => misbehave(clients), FaultTime, static () => Task.CompletedTask);
    }
}
