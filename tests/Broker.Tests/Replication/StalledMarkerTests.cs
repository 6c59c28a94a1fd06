using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Replication;

/// <summary>One broker coordinates a transaction on a healthy disk, and leads its partition on another disk.</summary>
public sealed class StalledMarkerTests
{
    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly TopicPartition States = new("__transaction_state", 0);

    [Fact]
    public async Task A_commit_whose_marker_is_stuck_on_the_disk_completes_at_the_new_leader()
    {
        MemoryFileSystem[] disks = [new(), new(), new()];
        var configs = new Dictionary<string, string>
        {
            ["log.dirs"] = "/first,/second",
            ["metadata.log.dir"] = "/metadata",
            ["platform.log.dir.stall.timeout.ms"] = "1000",
            ["transaction.state.log.num.partitions"] = "1",
        };
        await using var cluster = await TestCluster.StartAsync(
            ["broker,controller", "broker", "broker"], configs, files: id => disks[id - 1]);
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = cluster.BootstrapServers, TransactionalId = "checkout" });
        await producer.InitTransactionsAsync();
        var coordinator = cluster.Running[1].Image.Topics.Find(States)!.Leader;
        int[] replicas = [coordinator, .. cluster.Running.Keys.Where(id => id != coordinator)];
        await using var admin = cluster.Admin();
        var assignment = new Dictionary<int, IReadOnlyList<int>> { [0] = replicas };
        (await admin.CreateTopicsAsync([new NewTopic(Orders.Topic) { ReplicaAssignments = assignment }])).ThrowIfAnyFailed();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(Orders.Topic, "paid"u8.ToArray()));
        Assert.Distinct(cluster.Running[coordinator].Logs.Logs.Select(static log => log.LogDirectory.Path));
        var recovered = new TaskCompletionSource();
        try
        {
            disks[coordinator - 1].BeforeWrite = path => (path.Contains("orders-0") ? recovered.Task : Task.CompletedTask).Wait();

            await producer.CommitTransactionAsync();

            // The next transaction cannot begin before the marker is replicated.
            producer.BeginTransaction();
            Assert.Equal(2, (await producer.SendAsync(new ProducerRecord(Orders.Topic, "shipped"u8.ToArray()))).Offset);
            await producer.CommitTransactionAsync();
        }
        finally
        {
            recovered.SetResult();
        }
    }
}
