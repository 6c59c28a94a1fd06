using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Chaos.Scenarios;

/// <summary>Each round has its own topics. They stay until the end of the run, when their replicas are compared like all others.</summary>
public static class UndeleteScenario
{
    private const int NewRecords = 20;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static int _rounds;

    /// <summary>The scenario.</summary>
    public static Scenario Instance { get; } =
        new("undelete", "A topic is deleted under load, created again and undeleted, while brokers crash or are down.", RoundAsync)
        {
            Shape = new ClusterShape { Settings = new Dictionary<string, string> { ["auto.create.topics.enable"] = "false" } },
        };

    private static async Task RoundAsync(Nemesis nemesis)
    {
        var name = $"undelete-{++_rounds}";
        await CreateAsync(nemesis, name);
        var acknowledged = new Dictionary<long, string>();
        var node = nemesis.Random.Next(2) == 0 ? await nemesis.LeaderOfAsync(new TopicPartition(name, 0)) : nemesis.AnyBroker();
        await nemesis.BreakAsync($"kill -9 of node {node.Id} while {name} is deleted under load", tolerable: true,
            () => DeleteUnderLoadAsync(nemesis, name, acknowledged, node.KillAsync), TimeSpan.Zero, () => Task.CompletedTask);

        // The node returns before or after the undelete. In the first case, another node may be down instead.
        if (nemesis.Random.Next(2) == 0)
        {
            node.Start();
            await nemesis.WhenInSyncAsync(Limit);
            node = nemesis.AnyBroker();
            await node.KillAsync();
        }
        var isRecreated = nemesis.Random.Next(2) == 0;
        var undeletedName = isRecreated ? $"{name}-old" : name;
        var newRecords = new Dictionary<long, string>();
        await nemesis.BreakAsync($"{name} is undeleted as {undeletedName} while node {node.Id} is down", tolerable: true, async () =>
        {
            if (isRecreated)
                newRecords = await RecreateAsync(nemesis, name);
            await UndeleteAsync(nemesis, name, undeletedName, () => Task.Run(() => StartUnlessRunning(node)));
        }, TimeSpan.Zero, () => Task.Run(() => StartUnlessRunning(node)));
        await nemesis.WhenInSyncAsync(Limit);

        await VerifyAsync(nemesis, undeletedName, "old", acknowledged);
        if (isRecreated)
            await VerifyAsync(nemesis, name, "new", newRecords);
    }

    private static void StartUnlessRunning(ChaosNode node)
    {
        if (!node.IsRunning)
            node.Start();
    }

    private static async Task CreateAsync(Nemesis nemesis, string name)
    {
        var created = await nemesis.Admin.CreateTopicsAsync([new NewTopic(name, 1, 3)]);
        created.Where(static result => result.Error != ErrorCode.TopicAlreadyExists).ToList().ThrowIfAnyFailed();
    }

    private static async Task DeleteUnderLoadAsync(Nemesis nemesis, string name, Dictionary<long, string> acknowledged, Func<Task> kill)
    {
        using var stop = new CancellationTokenSource();
        var writing = WriteAsync(nemesis, name, "old", int.MaxValue, acknowledged, stop.Token);
        await nemesis.PauseAsync(1);
        await kill();
        // Without a pause, the dead node is still in the ISR at the deletion.
        await nemesis.PauseAsync(nemesis.Random.Next(2) * 2);
        await nemesis.Admin.DeleteTopicsAsync([name]);
        await stop.CancelAsync();
        await writing;
    }

    private static async Task<Dictionary<long, string>> RecreateAsync(Nemesis nemesis, string name)
    {
        var acknowledged = new Dictionary<long, string>();
        await CreateAsync(nemesis, name);
        await WriteAsync(nemesis, name, "new", NewRecords, acknowledged, CancellationToken.None);
        return acknowledged;
    }

    // The controller rejects the undelete while the only replica that is known to be complete is down. Then the node must return first.
    private static async Task UndeleteAsync(Nemesis nemesis, string name, string newName, Func<Task> startNode)
    {
        var deleted = (await nemesis.Admin.ListDeletedTopicsAsync(name)).Topics.SingleOrDefault()
            ?? throw new InvalidOperationException($"{name} cannot be undeleted");
        try
        {
            await nemesis.Admin.UndeleteTopicAsync(deleted.Id, newName);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.EligibleLeadersNotAvailable)
        {
            nemesis.Count($"undelete: {error.Code}");
            await startNode();
            await nemesis.WhenInSyncAsync(Limit);
            await nemesis.Admin.UndeleteTopicAsync(deleted.Id, newName);
        }
    }

    private static async Task WriteAsync(Nemesis nemesis, string name, string tag, int count, Dictionary<long, string> acknowledged, CancellationToken stop)
    {
        var client = nemesis.Cluster.Client();
        await using var producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = client.BootstrapServers,
            Security = client.Security,
            RequestTimeoutMs = 5_000,
            DeliveryTimeoutMs = 10_000,
        });
        try
        {
            for (var number = 0; number < count && !stop.IsCancellationRequested; number++)
            {
                var value = $"{tag} {number}";
                var sent = await producer.SendAsync(new ProducerRecord(name, System.Text.Encoding.UTF8.GetBytes(value)), CancellationToken.None);
                acknowledged[sent.Offset] = value;
            }
        }
        catch (KafkaException error)
        {
            nemesis.Count($"produce to a deleted topic: {error.Code}");
        }
    }

    private static async Task VerifyAsync(Nemesis nemesis, string name, string tag, Dictionary<long, string> acknowledged)
    {
        var partition = new TopicPartition(name, 0);
        var client = nemesis.Cluster.Client();
        var end = (await nemesis.Admin.ListOffsetsAsync([partition], OffsetSpec.Latest))[partition].Offset;
        await using var consumer = new KafkaConsumer(new ConsumerOptions { BootstrapServers = client.BootstrapServers, Security = client.Security });
        consumer.Assign([partition]);
        consumer.Seek(partition, 0);
        var records = new Dictionary<long, string>();
        for (var polls = 0; records.Count < Math.Max(end, acknowledged.Count) && polls < Limit.TotalSeconds; polls++)
        {
            foreach (var record in await consumer.PollAsync(TimeSpan.FromSeconds(1)))
                records[record.Offset] = System.Text.Encoding.UTF8.GetString(record.Value!.Value.Span);
        }
        foreach (var (offset, value) in acknowledged.Where(record => records.GetValueOrDefault(record.Key) != record.Value))
            throw new InvalidOperationException($"{name} lacks the acknowledged record '{value}' at offset {offset}");
        foreach (var (offset, value) in records.Where(record => !record.Value.StartsWith(tag, StringComparison.Ordinal)))
            throw new InvalidOperationException($"{name} has the record '{value}' of another topic at offset {offset}");
    }
}
