using System.Text;
using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Logs;

namespace Platform.Broker.Tests.Replication;

/// <summary>Deletions hold on a replica that was down.</summary>
public sealed class ReturningReplicaTests
{
    private static readonly TopicPartition Accounts = new("accounts", 0);

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_key_that_was_deleted_while_a_replica_was_down_is_deleted_on_all_replicas(bool exceedsWait)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller", "broker", "broker"], new()
        {
            ["log.cleaner.backoff.ms"] = "10",
            ["platform.log.cleaner.replica.wait.ms"] = exceedsWait ? "0" : "600000",
            // A copy takes one fetch for each batch.
            ["replica.fetch.max.bytes"] = "1",
        });
        var topic = await ReplicatedTopic.CreateAsync(cluster, Accounts.Topic, configs: new()
        {
            ["cleanup.policy"] = "compact",
            ["delete.retention.ms"] = "0",
            ["min.cleanable.dirty.ratio"] = "0",
        });
        await using var producer = cluster.Producer();
        foreach (var key in (string[])["a", "b", "deleted"])
            await producer.SendAsync(Record(key, "1"u8.ToArray()));
        await cluster.StopAsync(3);
        await producer.SendAsync(Record("deleted", null));

        await CompactAsync(cluster, producer);
        Assert.All(LogsOf(cluster), log => Assert.Equal(!exceedsWait, KeysOf(log).Contains("deleted")));
        await cluster.StartAsync(3);
        await topic.WhenAllInSyncAsync();
        await CompactAsync(cluster, producer);

        Assert.All(LogsOf(cluster), static log => Assert.Equal(["a", "b", "filler"], KeysOf(log)));
    }

    [Fact]
    public async Task DeleteRecords_responds_once_the_log_start_offset_is_on_the_disk_of_every_replica()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller", "broker"]);
        var topic = await ReplicatedTopic.CreateAsync(cluster, Accounts.Topic, replicas: 2);
        await using var producer = cluster.Producer();
        await using var admin = cluster.Admin();
        await topic.SendAsync(producer, first: 0, count: 10);

        await admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Accounts] = 8 });

        Assert.All(cluster.Running.Keys, node => Assert.Contains(
            "accounts 0 8", File.ReadAllLines(Path.Combine(cluster.DirectoryOf(node), "log-start-offset-checkpoint"))));
    }

    private static ProducerRecord Record(string key, ReadOnlyMemory<byte>? value) =>
        new(Accounts.Topic, value) { Key = Encoding.UTF8.GetBytes(key) };

    private static List<UnifiedLog> LogsOf(TestCluster cluster) =>
        [.. cluster.Running.Values.Select(static node => node.Logs.Get(Accounts)!)];

    // The first pass sets the delete horizon, and the second one finds it expired.
    private static async Task CompactAsync(TestCluster cluster, KafkaProducer producer)
    {
        var logs = LogsOf(cluster);
        for (var pass = 0; pass < 2; pass++)
        {
            var end = (await producer.SendAsync(Record("filler", "1"u8.ToArray()))).Offset + 1;
            await Eventually.TrueAsync(() => logs.TrueForAll(log => log.HighWatermark == end));
            logs.ForEach(static log => log.Roll());
            await Eventually.TrueAsync(() => logs.TrueForAll(log => log.CleanedOffset == end));
        }
    }

    private static List<string> KeysOf(UnifiedLog log)
    {
        var keys = new List<string>();
        for (var offset = log.LogStartOffset; offset < log.LogEndOffset;)
        {
            var read = log.Read(offset, maxBytes: 1, FetchIsolation.LogEnd, minOneMessage: true);
            var bytes = new byte[read.Records.SizeInBytes];
            read.Records.Slice!.CopyTo(bytes);
            read.Release();
            var batch = RecordBatch.Parse(bytes);
            foreach (var record in batch.Records(int.MaxValue))
                keys.Add(Encoding.UTF8.GetString(record.Key!.Value.Span));
            offset = batch.Header.NextOffset;
        }
        return keys;
    }
}
