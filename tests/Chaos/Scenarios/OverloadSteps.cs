using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;
using Platform.Chaos.Workloads;
using Platform.Client.Admin;
using Acks = Confluent.Kafka.Acks;

namespace Platform.Chaos.Scenarios;

/// <summary>Producers overload a node's slow disk. The disk then fills, and deleting their topic frees it.</summary>
internal sealed class OverloadSteps(Nemesis nemesis, ChaosNode node, string topicPrefix)
{
    // Together they send more than the node's request memory.
    private const int Producers = 24;
    private const int MinProducers = 18;
    private const int MaxCreations = 5;
    private const long WithinReserveBytes = 12 << 20;
    private const long FreedBytes = 32 << 20;

    public async Task RunAsync()
    {
        var (topic, partitions) = await CreateTopicOnSlowDiskAsync();
        await BurstAsync(topic, partitions);
        if (nemesis.Cluster.Shape.Disk != DiskKind.SmallSecond)
        {
            await nemesis.Admin.DeleteTopicsAsync([topic]);
            return;
        }
        var freeBytes = nemesis.Random.Next(2) * WithinReserveBytes;
        await nemesis.BreakAsync($"the data disk of node {node.Id} has {freeBytes} bytes free", tolerable: true,
            () => node.Disk.FillAsync(freeBytes), PressureScenario.FaultTime, () => FreeAsync(topic));
    }

    // The broker avoids the disk until it has noticed that the stall of the previous step is over.
    private async Task<(string Topic, List<int> Partitions)> CreateTopicOnSlowDiskAsync()
    {
        for (var attempt = 0; attempt < MaxCreations; attempt++)
        {
            var topic = $"{topicPrefix}.{attempt}";
            var partitions = await CreateSlowPartitionsAsync(topic);
            if (partitions.Count >= MinProducers)
                return (topic, partitions);
            await nemesis.Admin.DeleteTopicsAsync([topic]);
            await nemesis.PauseAsync(1);
        }
        throw new TimeoutException($"node {node.Id} creates fewer than {MinProducers} replicas on its data disk");
    }

    private async Task<List<int>> CreateSlowPartitionsAsync(string topic)
    {
        var all = Enumerable.Range(0, 2 * Producers).ToList();
        var replicas = all.ToDictionary(static partition => partition, IReadOnlyList<int> (_) => [node.Id]);
        await nemesis.Admin.CreateTopicsAsync([new NewTopic(topic) { ReplicaAssignments = replicas }]);
        await WaitAsync($"create {topic}",
            () => all.TrueForAll(one => IsIn(node.Disk.LogDir, one) || IsIn(node.Disk.SecondLogDir, one)));
        // A new leader rejects records until it has taken its role, which may reorder them in Apache Kafka too.
        await nemesis.WhenListedAsync(node, topic);
        return all.FindAll(partition => IsIn(node.Disk.SecondLogDir, partition));

        bool IsIn(string directory, int partition) => Directory.Exists(Path.Combine(directory, $"{topic}-{partition}"));
    }

    private async Task BurstAsync(string topic, List<int> partitions)
    {
        var bursts = partitions.ConvertAll(partition =>
            new OrderedBurst(nemesis.Cluster, topic, partition, nemesis.Random.Next(2) == 0 ? Acks.All : Acks.Leader));
        var what = $"{bursts.Count} producers without idempotence overload the slow data disk of node {node.Id}";
        try
        {
            await nemesis.BreakAsync(what, tolerable: true, async () =>
            {
                var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                var sending = bursts.ConvertAll(burst => burst.SendAsync(start.Task));
                await PressureScenario.OrderAsync(nemesis, node, "slow 500");
                start.SetResult();
                await Task.WhenAll(sending);
            }, TimeSpan.Zero, () => PressureScenario.OrderAsync(nemesis, node, ""));
            foreach (var violation in bursts.Select(static burst => burst.FindViolation()).OfType<string>())
                nemesis.Fail("records without idempotence are not stored once and in order", violation);
        }
        catch (Confluent.Kafka.KafkaException error)
        {
            nemesis.Fail(what, error.Message);
        }
    }

    private async Task FreeAsync(string topic)
    {
        await nemesis.Admin.DeleteTopicsAsync([topic]);
        await WaitAsync($"free the space of the deleted topic {topic}",
            () => new DriveInfo(node.Disk.SecondLogDir).AvailableFreeSpace > FreedBytes);
        node.Disk.Free();
    }

    private async Task WaitAsync(string what, Func<bool> isDone)
    {
        const int limitSeconds = 90;
        var deadline = Recorder.NowUs + limitSeconds * 1_000_000L;
        while (!isDone())
        {
            if (Recorder.NowUs > deadline)
                throw new TimeoutException($"node {node.Id} did not {what} within {limitSeconds} s");
            await nemesis.PauseAsync(0.2);
        }
    }
}
