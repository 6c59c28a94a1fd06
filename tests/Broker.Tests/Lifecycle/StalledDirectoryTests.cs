using Platform.Broker.Apis.Transactions;
using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Client.Producing;
using Platform.Storage;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>Broker 1 has the topics "stuck" and "healthy" in two log directories. Writes to some paths block.</summary>
public sealed class StalledDirectoryTests : IAsyncLifetime
{
    private readonly MemoryFileSystem[] _disks = [new(), new()];
    private readonly TaskCompletionSource _recovered = new();
    private TestCluster _cluster = null!;
    private AdminClient _admin = null!;

    public async Task InitializeAsync()
    {
        var configs = new Dictionary<string, string>
        {
            ["log.dirs"] = "/first,/second",
            ["metadata.log.dir"] = "/metadata",
            ["platform.log.dir.stall.timeout.ms"] = "0",
            ["log.retention.check.interval.ms"] = "20",
            ["replica.high.watermark.checkpoint.interval.ms"] = "20",
            ["transaction.state.log.num.partitions"] = "1",
            ["transaction.state.log.replication.factor"] = "1",
            ["transaction.state.log.min.isr"] = "1",
        };
        _cluster = await TestCluster.StartAsync(["broker,controller", "broker"], configs, files: id => _disks[id - 1]);
        _admin = _cluster.Admin();
        await CreateAsync("stuck");
        await CreateAsync("healthy");
        Assert.NotEqual(Find("stuck")!.Log.LogDirectory, Find("healthy")!.Log.LogDirectory);
    }

    public async Task DisposeAsync()
    {
        _recovered.TrySetResult();
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_topic_is_created_again_only_after_its_stalled_deletion_and_other_topics_do_not_wait()
    {
        Append("stuck");
        var stalled = Stall("stuck-0");
        (await _admin.DeleteTopicsAsync(["stuck"])).ThrowIfAnyFailed();
        await stalled;

        await CreateAsync("stuck");
        await CreateAsync("other");

        Assert.Equal(0, Append("other"));
        Assert.Null(Find("stuck"));
        _recovered.SetResult();
        await Eventually.TrueAsync(() => Find("stuck") is { IsLeader: true });
        Assert.Equal(0, Find("stuck")!.Log.LogEndOffset);
        Assert.Equal(1, Assert.Single(_cluster.Running[1].Logs.Retained.All()).LogEndOffset);
    }

    [Fact]
    public async Task An_undelete_waits_until_the_logs_are_retained()
    {
        Append("stuck");
        var id = Find("stuck")!.Id.TopicId;
        var stalled = Stall("stuck-0");
        (await _admin.DeleteTopicsAsync(["stuck"])).ThrowIfAnyFailed();
        await stalled;

        await using var secondAdmin = _cluster.Admin();
        var undeleted = secondAdmin.UndeleteTopicAsync(id, "restored");
        await CreateAsync("other");
        _recovered.SetResult();
        await undeleted;

        await Eventually.TrueAsync(() => Find("restored") is { IsLeader: true });
        Assert.Equal(1, Find("restored")!.Log.LogEndOffset);
    }

    [Fact]
    public async Task Retention_and_checkpoints_continue_in_the_healthy_directory()
    {
        var blocked = await StallAppendAsync(Find("stuck")!.Log.LogDirectory.Path);
        var log = Find("healthy")!.Log;
        var checkpoint = Path.Combine(log.LogDirectory.Path, "replication-offset-checkpoint");

        // Two rounds, because a pass that began before the stall could serve the first.
        for (var end = 1; end <= 2; end++)
        {
            Append("healthy");
            await Eventually.TrueAsync(() => log.LogStartOffset == end && _disks[0].FileExists(checkpoint)
                && System.Text.Encoding.UTF8.GetString(_disks[0].ReadAllBytes(checkpoint)).Contains($"healthy 0 {end}"));
        }

        _recovered.SetResult();
        await blocked;
    }

    [Fact]
    public async Task DescribeProducers_does_not_wait_for_a_stalled_log_on_the_request_thread()
    {
        var blocked = await StallAppendAsync("stuck-0");
        var handler = new DescribeProducersHandler(_cluster.Running[1].Replicas!, new MetadataCache("cluster", 1));

        var waiting = await Task.Run(() => Enumerable.Repeat("stuck", 100).Select(DescribeAsync).ToList())
            .WaitAsync(Eventually.Timeout);

        Assert.Equal(ErrorCode.None, await DescribeAsync("healthy"));
        _recovered.SetResult();
        Assert.All(await Task.WhenAll(waiting), error => Assert.Equal(ErrorCode.None, error));
        await blocked;

        async Task<ErrorCode> DescribeAsync(string topic)
        {
            var request = new DescribeProducersRequest { Topics = [new() { Name = topic, PartitionIndexes = [0] }] };
            return (await handler.HandleAsync(request, null!))!.Topics[0].Partitions[0].ErrorCode;
        }
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task A_marker_that_is_stuck_on_one_broker_does_not_delay_that_of_another(int slow, int fast)
    {
        await CreateAsync("slow", slow);
        await CreateAsync("fast", fast);
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = _cluster.BootstrapServers, TransactionalId = "checkout" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord("slow", "paid"u8.ToArray()));
        await producer.SendAsync(new ProducerRecord("fast", "paid"u8.ToArray()));
        var stalled = Stall("slow-0", slow);

        var committed = producer.CommitTransactionAsync();

        await stalled;
        await Eventually.TrueAsync(() => Find("fast", fast)!.Log.LastStableOffset == 2);
        _recovered.SetResult();
        await committed;
    }

    [Fact]
    public void A_role_change_that_waited_for_the_disk_cannot_undo_a_later_resignation()
    {
        var partition = Find("stuck")!;

        partition.Resign(leaderId: 2, leaderEpoch: 5);
        partition.BecomeLeader(leaderEpoch: 4, new([1], [1], 1));

        Assert.False(partition.IsLeader);
    }

    [Fact]
    public void A_disk_call_of_a_node_wide_task_violates_an_invariant()
    {
        var logs = _cluster.Running[1].Logs;
        using var scope = NodeWideScope.Enter("test");

        InvariantViolations.Expect(() => logs.Retained.AvailableBytes(logs.Directories[0]));
    }

    // Completes when the first write blocks.
    private Task Stall(string pathPart, int broker = 1)
    {
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _disks[broker - 1].BeforeWrite = path =>
        {
            if (!path.Contains(pathPart))
                return;
            stalled.TrySetResult();
            _recovered.Task.Wait();
        };
        return stalled.Task.WaitAsync(Eventually.Timeout);
    }

    // Returns the blocked append.
    private async Task<Task> StallAppendAsync(string pathPart)
    {
        var stalled = Stall(pathPart);
        var blocked = Task.Run(() => Append("stuck"));
        await stalled;
        return blocked;
    }

    private Partition? Find(string topic, int broker = 1) =>
        _cluster.Running[broker].Replicas!.Find(new TopicPartition(topic, 0));

    // The record has expired already. Returns its offset.
    private long Append(string topic) => Find(topic)!
        .AppendAsLeader(TestBatches.Of("old"), acks: 1, AppendOrigin.Client, expectedLeaderEpoch: -1, nowMs: 1_000).FirstOffset;

    private async Task CreateAsync(string topic, int broker = 1)
    {
        var assignment = new Dictionary<int, IReadOnlyList<int>> { [0] = [broker] };
        (await _admin.CreateTopicsAsync([new NewTopic(topic) { ReplicaAssignments = assignment }])).ThrowIfAnyFailed();
        await Eventually.TrueAsync(() => _cluster.Running.Values.All(node => node.Image.Topics.Find(topic) is not null));
    }
}
