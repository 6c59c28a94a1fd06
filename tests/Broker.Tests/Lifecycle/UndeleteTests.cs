using Platform.Broker.Tests.Replication;
using Platform.Broker.Tests.Sharing;
using Platform.Broker.Tests.Tiering;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Cluster.Sharing;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>Deleted topics come back on real nodes.</summary>
[Trait("Suite", "Slow")]
public sealed class UndeleteTests
{
    private const string Orders = "orders";
    private const string Renamed = "old-orders";

    [Theory]
    [InlineData(Orders)]
    [InlineData(Renamed)]
    public async Task Records_configs_and_group_offsets_come_back_also_on_a_broker_that_was_down(string name)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateFilledAsync(cluster, replicas: [3, 1, 2], count: 20);
        await admin.AlterGroupOffsetsAsync("billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [new(Orders, 0)] = new(7) }).ThrowIfAnyFailed();
        // The leader dies with a record that no follower has.
        await cluster.KillAsync(3);
        topic.AppendToStoppedLog(3, leaderEpoch: 0, 666);
        await SendAsync(cluster, topic, first: 20, count: 5);

        var deleted = await DeleteAsync(admin);
        Assert.Equal(25, deleted.Records);
        Assert.Empty(await admin.ListGroupOffsetsAsync("billing"));
        await admin.UndeleteTopicAsync(deleted.Id, name);
        await cluster.StartAsync(3);

        var undeleted = new ReplicatedTopic(cluster, name);
        await undeleted.WhenAllInSyncAsync();
        Assert.All([1, 2, 3], node => Assert.Equal(Enumerable.Range(0, 25).Select(number => ((long)number, number)), undeleted.ReadLogOf(node)));
        Assert.Equal(7, (await admin.ListGroupOffsetsAsync("billing"))[new(name, 0)].Offset);
        var configs = await admin.DescribeConfigsAsync([ConfigResource.Topic(name)]);
        Assert.Equal("123456789", configs[0].Entries.Single(entry => entry.Name == "retention.ms").Value);
        Assert.Empty(Directory.GetDirectories(cluster.DirectoryOf(3), "*-stray"));
    }

    [Fact]
    public async Task An_idempotent_producer_that_wrote_to_an_interim_topic_continues_also_on_the_next_leader()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateFilledAsync(cluster, replicas: [2, 1], count: 0);
        Assert.Equal((ErrorCode.None, 0), await AppendAsync(cluster, topic, sequence: 0));
        var deleted = await DeleteAsync(admin);
        await CreateFilledAsync(cluster, replicas: [2, 1], count: 0);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await AppendAsync(cluster, topic, sequence: 1)).Error);
        Assert.Equal((ErrorCode.None, 0), await AppendAsync(cluster, topic, sequence: 1));

        await admin.UndeleteTopicAsync(deleted.Id, Orders, new UndeleteOptions { Replace = true });
        await WhenAsync(() => cluster.Running.Values.All(node => node.Logs.Get(new(Orders, 0))?.TopicId == deleted.Id), "both replicas");
        await topic.WhenAllInSyncAsync();
        await cluster.StopAsync(2);
        await topic.WhenAsync(partition => partition.LeaderId == 1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await AppendAsync(cluster, topic, sequence: 2)).Error);
        Assert.Equal((ErrorCode.None, 1), await AppendAsync(cluster, topic, sequence: 2));
    }

    [Fact]
    public async Task The_first_batch_for_the_new_name_is_not_taken_for_a_duplicate_of_the_first_one_for_the_old_name()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var admin = cluster.Admin();
        await AppendAsync(cluster, await CreateFilledAsync(cluster, replicas: [1], count: 0), sequence: 0);
        await admin.UndeleteTopicAsync((await DeleteAsync(admin)).Id, Renamed);

        var renamed = new ReplicatedTopic(cluster, Renamed);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await AppendAsync(cluster, renamed, sequence: 0)).Error);
        Assert.Equal((ErrorCode.None, 1), await AppendAsync(cluster, renamed, sequence: 0));
    }

    [Fact]
    public async Task A_leader_whose_files_were_removed_by_hand_does_not_empty_the_other_replicas()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker", "broker"]);
        await using var admin = cluster.Admin();
        var topic = await CreateFilledAsync(cluster, replicas: [2, 3], count: 20);
        var leader = (await topic.DescribeAsync()).LeaderId;
        var deleted = await DeleteAsync(admin);
        await cluster.StopAsync(leader);
        Directory.Delete(Assert.Single(Directory.GetDirectories(cluster.DirectoryOf(leader), "*-retained-delete")), recursive: true);
        await cluster.StartAsync(leader);

        await using (var afterRestart = cluster.Admin())
            await afterRestart.UndeleteTopicAsync(deleted.Id, Orders);

        await topic.WhenAllInSyncAsync();
        Assert.All([2, 3], node => Assert.Equal(20, topic.ReadLogOf(node).Count()));
    }

    [Theory]
    [InlineData(true, Orders)]
    [InlineData(true, Renamed)]
    [InlineData(false, Renamed)]
    public async Task A_transaction_that_ends_while_the_topic_is_deleted_keeps_its_result(bool isCommitted, string name)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var admin = cluster.Admin();
        var topic = await CreateFilledAsync(cluster, replicas: [1], count: 0);
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = cluster.BootstrapServers, TransactionalId = "checkout" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(topic.Record(1));
        var deleted = await DeleteAsync(admin);
        var whileOpen = await Assert.ThrowsAsync<KafkaException>(() => admin.UndeleteTopicAsync(deleted.Id, Renamed));

        await (isCommitted ? producer.CommitTransactionAsync() : producer.AbortTransactionAsync());
        await WhenAsync(() => cluster.Running[1].Image.DeletedTopics.Find(deleted.Id)!.TransactionResults.Count == 1, "the result is stored");
        await admin.UndeleteTopicAsync(deleted.Id, name);
        await SendAsync(cluster, new ReplicatedTopic(cluster, name), first: 2, count: 1);

        await using var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        consumer.Assign([new TopicPartition(name, 0)]);
        int[] expected = isCommitted ? [1, 2] : [2];
        Assert.Equal(expected, (await ReplicatedTopic.PollAsync(consumer, expected.Length)).Select(record => record.Value));
        Assert.Equal(ErrorCode.ConcurrentTransactions, whileOpen.Code);
    }

    [Theory]
    [InlineData(Orders)]
    [InlineData(Renamed)]
    public async Task A_share_group_continues_where_it_was(string name)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var admin = cluster.Admin();
        await CreateFilledAsync(cluster, replicas: [1], count: 10);
        await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [new(ConfigResourceType.Group, "workers")] = [AlterConfig.Set("share.auto.offset.reset", "earliest")],
        }).ThrowIfAnyFailed();
        await using (var before = await ShareMember.JoinAsync(cluster, "workers", Orders))
        {
            await before.TakeAsync();
            Assert.Equal(ErrorCode.None, await before.SayAsync(Verdict.Accept, 0, 5));
        }

        await admin.UndeleteTopicAsync((await DeleteAsync(admin)).Id, name);

        await using var after = await ShareMember.JoinAsync(cluster, "workers", name);
        Assert.Equal(6, (await after.TakeAsync())[0].First);
    }

    [Theory]
    [InlineData("tiered")]
    [InlineData(Renamed)]
    public async Task Tiered_segments_come_back_and_are_deleted_by_a_purge(string name)
    {
        var storage = new TestRemoteStorage();
        await using var cluster = await TieredTopic.StartClusterAsync(storage);
        await TieredTopic.CreateFilledAsync(cluster, 100);
        Uuid id;
        await using (var admin = cluster.Admin())
            id = (await DeleteAsync(admin, "tiered")).Id;
        // After its start, a broker looks for the remote segments of deleted topics.
        await cluster.KillAsync(1);
        await cluster.StartAsync(1);

        await using var afterRestart = cluster.Admin();
        await afterRestart.UndeleteTopicAsync(id, name);
        var undeleted = new TieredTopic(cluster, name);
        await undeleted.SendAsync(100, 100);
        await undeleted.WhenTieredAsync();
        Assert.Equal(Enumerable.Range(0, 200), await undeleted.ReadAsync(200));

        await afterRestart.PurgeDeletedTopicAsync((await DeleteAsync(afterRestart, name)).Id);
        await WhenAsync(() => storage.Segments.Count == 0, "the remote segments are deleted");
    }

    [Fact]
    public async Task Expiry_and_a_permanent_deletion_remove_the_files_without_the_file_delete_delay()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], new()
        {
            ["platform.topic.undelete.ms"] = "500",
            ["log.segment.delete.delay.ms"] = "3600000",
        });
        await using var admin = cluster.Admin();
        await CreateFilledAsync(cluster, replicas: [1], count: 1);
        await admin.DeleteTopicsAsync([Orders]).ThrowIfAnyFailed();
        await CreateFilledAsync(cluster, replicas: [1], count: 1);

        await admin.DeleteTopicsPermanentlyAsync([Orders]).ThrowIfAnyFailed();

        await WhenAsync(() => Directory.GetDirectories(cluster.DirectoryOf(1), "orders-*").Length == 0, "both logs are deleted");
        Assert.Empty((await admin.ListDeletedTopicsAsync()).Topics);
    }

    [Fact]
    public async Task A_disk_that_runs_low_purges_the_oldest_deleted_topics_until_it_has_room()
    {
        const long capacity = 10_000_000;
        var disk = new MemoryFileSystem { Capacity = capacity };
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], files: _ => disk);
        Directory.CreateDirectory(cluster.DirectoryOf(1));
        await using var admin = cluster.Admin();
        await using var producer = cluster.Producer();
        foreach (var name in new[] { "first", "second", "live" })
            await admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();
        foreach (var name in new[] { "first", "second" })
        {
            await FillAsync(producer, name, records: 30);
            await admin.DeleteTopicsAsync([name]).ThrowIfAnyFailed();
        }

        // The three topics together are larger than the disk.
        await FillAsync(producer, "live", records: 45);

        Assert.Equal("second", Assert.Single((await admin.ListDeletedTopicsAsync()).Topics).Name);
    }

    // Our producer would hide a rejected sequence number by raising its epoch; librdkafka cannot always do that.
    private static async Task<(ErrorCode Error, long Offset)> AppendAsync(TestCluster cluster, ReplicatedTopic topic, int sequence)
    {
        var leader = (await topic.WhenAsync(partition => partition.LeaderId >= 0)).LeaderId;
        await using var admin = cluster.Admin();
        await admin.DescribeClusterAsync();
        var data = new ProduceRequest.PartitionProduceData { Records = new RecordsData(TestBatches.Idempotent(7, 0, sequence)) };
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 30_000, TopicData = [new() { Name = topic.Name, PartitionData = [data] }] };
        var response = await admin.Cluster.SendAsync(request, Destination.Node(leader), new RequestSettings(MaxVersion: 12));
        var result = response.Responses[0].PartitionResponses[0];
        return (result.ErrorCode, result.BaseOffset);
    }

    private static async Task FillAsync(KafkaProducer producer, string topic, int records)
    {
        for (var i = 0; i < records; i++)
            await producer.SendAsync(new ProducerRecord(topic, new byte[100_000]));
    }

    private static async Task<ReplicatedTopic> CreateFilledAsync(TestCluster cluster, int[] replicas, int count)
    {
        await using var admin = cluster.Admin();
        var configs = new Dictionary<string, string?> { ["retention.ms"] = "123456789" };
        var assignments = new Dictionary<int, IReadOnlyList<int>> { [0] = replicas };
        await admin.CreateTopicsAsync([new NewTopic(Orders) { ReplicaAssignments = assignments, Configs = configs }]).ThrowIfAnyFailed();
        var topic = new ReplicatedTopic(cluster, Orders);
        await topic.WhenAllInSyncAsync();
        await SendAsync(cluster, topic, first: 0, count);
        return topic;
    }

    private static async Task SendAsync(TestCluster cluster, ReplicatedTopic topic, int first, int count)
    {
        await using var producer = cluster.Producer();
        await topic.SendAsync(producer, first, count);
    }

    private static async Task<DeletedTopicListing> DeleteAsync(AdminClient admin, string name = Orders)
    {
        await admin.DeleteTopicsAsync([name]).ThrowIfAnyFailed();
        return Assert.Single((await admin.ListDeletedTopicsAsync(name)).Topics);
    }

    private static Task WhenAsync(Func<bool> condition, string what) => Eventually.TrueAsync(() => Task.FromResult(condition()), what);
}
