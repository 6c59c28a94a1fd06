using Platform.Chaos.Checks;
using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;
using Platform.Client.Admin;

namespace Platform.Chaos.Scenarios;

/// <summary>Nothing dies, but disks and clients are slow, on nodes with little memory (ADR 35).</summary>
public static class PressureScenario
{
    private const int StallTimeoutMs = 3_000;
    internal static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(10);
    private static int _createdTopics;

    /// <summary>The scenario. The metadata log is in the first log directory, and the faults are in the second.</summary>
    public static Scenario Instance { get; } = new(
        "pressure", "Data disks are slow, stall or fill, and clients stop reading, reset or send oversized requests.", RunAsync)
    {
        Shape = new ClusterShape
        {
            CanFailCalls = true,
            TwoLogDirs = true,
            Disk = Network.IsPrivate ? DiskKind.SmallSecond : DiskKind.Plain,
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
        await new OverloadSteps(nemesis, nemesis.AnyBroker(), $"ordered-{_createdTopics++}").RunAsync();
        await HarmDiskAsync(nemesis, await nemesis.ControllerAsync(), "the active controller", "slow 200");
        await MisbehaveAsync(nemesis, "stop reading their fetch responses", static clients => clients.StopReadingAsync());
        await HarmDiskAsync(nemesis, await nemesis.FollowerOfAsync(Nemesis.Prey), "a follower", $"slow {nemesis.Random.Next(5, 1_000)}");
        await MisbehaveAsync(nemesis, "reset their connections in the middle of requests", static clients => clients.ResetAsync());
        await HarmDiskAsync(nemesis, await nemesis.LeaderOfAsync(Nemesis.Prey), "a leader", "stall");
        await MisbehaveAsync(nemesis, "send oversized requests", static clients => clients.SendOversizedAsync());
        await HarmDiskAsync(nemesis, nemesis.AnyBroker(), "any broker", "stall");
    }

    internal static Task OrderAsync(Nemesis nemesis, ChaosNode node, string orders)
    {
        FailingCalls.Set(nemesis.Cluster, node, orders);
        return Task.CompletedTask;
    }

    // During the fault, a topic is deleted, and a partition under load is reassigned away from the node.
    private static async Task HarmDiskAsync(Nemesis nemesis, ChaosNode node, string role, string orders)
    {
        var topic = $"deleted-{_createdTopics++}";
        var partition = new TopicPartition(Topics.Plain, nemesis.Random.Next(Topics.Partitions));
        var brokers = nemesis.Cluster.Shape.Brokers.ToArray();
        nemesis.Random.Shuffle(brokers);
        await ChurnScenarios.TryAsync(nemesis, () => nemesis.Admin.CreateTopicsAsync([new NewTopic(topic, 4, 3)]));
        await nemesis.BreakAsync($"the data disk of node {node.Id}, {role}: {orders}", tolerable: true, async () =>
        {
            await OrderAsync(nemesis, node, orders);
            await ChurnScenarios.TryAsync(nemesis, () => nemesis.Admin.DeleteTopicsAsync([topic]));
            await ReassignAsync(nemesis, partition, [.. brokers.Where(id => id != node.Id)]);
        }, FaultTime, () => OrderAsync(nemesis, node, ""));
        await ReassignAsync(nemesis, partition, brokers);
    }

    private static Task ReassignAsync(Nemesis nemesis, TopicPartition partition, int[] brokers)
    {
        var targets = new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = brokers };
        return ChurnScenarios.TryAsync(nemesis, () => nemesis.Admin.AlterPartitionReassignmentsAsync(targets));
    }

    private static async Task MisbehaveAsync(Nemesis nemesis, string what, Func<RudeClients, Task> misbehave)
    {
        var node = await nemesis.LeaderOfAsync(Nemesis.Prey);
        using var clients = new RudeClients(nemesis.Cluster.Network.AddressOf(node.Id));
        await nemesis.BreakAsync($"clients of node {node.Id} {what}", tolerable: true, () => misbehave(clients), FaultTime, static () => Task.CompletedTask);
    }
}
