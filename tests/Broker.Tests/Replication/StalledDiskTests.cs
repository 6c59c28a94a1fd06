using System.Collections.Concurrent;
using Platform.Broker.Tests.Sharing;
using Platform.Client.Network;
using Platform.Storage.Logs;

namespace Platform.Broker.Tests.Replication;

/// <summary>Node 1 is a broker and the controller. Its writes to the topic "slow" stall. Broker 2 is healthy.</summary>
public sealed class StalledDiskTests : IAsyncLifetime
{
    private const int RequestMemoryBytes = 100_000;

    // Two such requests fit into their pool, but not into half of it.
    private const int HalfPoolBytes = RequestMemoryBytes / 20;

    private readonly MemoryFileSystem[] _disks = [new(), new()];
    private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _recovered = new();
    private volatile string _stalledFile = ".log";
    private TestCluster _cluster = null!;

    public Task InitializeAsync()
    {
        _disks[0].BeforeWrite = path =>
        {
            if (!path.Contains("slow-0") || !path.Contains(_stalledFile))
                return;
            _stalled.TrySetResult();
            _recovered.Task.Wait();
        };
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _recovered.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Requests_that_wait_for_a_stalled_follower_leave_their_memory_to_other_topics()
    {
        await StartAsync();
        await CreateAsync("slow", replicas: [2, 1]);
        await CreateAsync("other", replicas: [2]);
        var waiting = ProduceAsync("slow", broker: 2);
        await _stalled.Task.WaitAsync(Eventually.Timeout);

        await ProduceAsync("other", broker: 2);

        Assert.False(waiting.IsCompleted);
        _recovered.SetResult();
        await waiting;
    }

    [Fact]
    public async Task The_controller_and_its_broker_apply_metadata_while_a_log_creation_is_stalled()
    {
        await StartAsync();
        _stalledFile = "partition.metadata";
        await CreateAsync("slow", replicas: [1], waitForReplicas: false);
        await _stalled.Task.WaitAsync(Eventually.Timeout);

        await CreateAsync("other", replicas: [2]);

        await Eventually.TrueAsync(() => Knows(broker: 1, "other"));
        _recovered.SetResult();
        await Eventually.EqualAsync(ErrorCode.None, () => TryProduceAsync("slow", broker: 1, bytes: 100));
    }

    [Fact]
    public async Task A_stalled_partition_does_not_delay_the_other_partitions_of_its_broker()
    {
        await StartAsync();
        await CreateAsync("slow", replicas: [1]);
        await CreateAsync("other", replicas: [1]);
        var waiting = ProduceAsync("slow", broker: 1, bytes: 100);
        await _stalled.Task.WaitAsync(Eventually.Timeout);

        await ProduceAsync("other", broker: 1, bytes: 100);

        Assert.False(waiting.IsCompleted);
        _recovered.SetResult();
        await waiting;
    }

    [Fact]
    public async Task A_stalled_follower_keeps_replicating_the_other_partitions_of_the_same_leader()
    {
        await StartAsync();
        await CreateAsync("slow", replicas: [2, 1]);
        await CreateAsync("other", replicas: [2, 1]);
        var waiting = ProduceAsync("slow", broker: 2);
        await _stalled.Task.WaitAsync(Eventually.Timeout);

        await ProduceAsync("other", broker: 2);

        Assert.False(waiting.IsCompleted);
        _recovered.SetResult();
        await waiting;
    }

    [Fact]
    public async Task The_backlog_of_a_followers_stalled_directory_does_not_stop_its_other_directory()
    {
        await StartAsync(("log.dirs", "/first,/second"), ("metadata.log.dir", "/metadata"),
            ("replica.fetch.response.max.bytes", "1000"), ("log.flush.interval.messages", "1"));
        await CreateAsync("slow", replicas: [2, 1]);
        await CreateAsync("other", replicas: [2, 1]);
        var waiting = ProduceAsync("slow", broker: 2);
        await _stalled.Task.WaitAsync(Eventually.Timeout);

        await ProduceAsync("other", broker: 2);

        Assert.False(waiting.IsCompleted);
        _recovered.SetResult();
        await waiting;
    }

    [Fact]
    public async Task Requests_for_a_stalled_disk_wait_in_their_sockets_and_leave_memory_to_other_partitions()
    {
        var blocked = await StallOneOfTwoPartitionsAsync();
        var broker = _cluster.Running[1].Broker!;
        var pool = broker.RequestMemory.PoolFor(HalfPoolBytes, isProduce: true);
        List<Task> requests = [ProduceAsync("slow", broker: 1, HalfPoolBytes)];
        await Eventually.TrueAsync(() => !broker.Replicas.Find(new TopicPartition("slow", 0))!.Io.Appends.IsIdle);

        requests.AddRange(Enumerable.Range(0, 5).Select(_ => ProduceAsync("slow", broker: 1, HalfPoolBytes)));
        await Eventually.TrueAsync(() => pool.DiskShare.Waiting == 5);
        await ProduceAsync("other", broker: 1, HalfPoolBytes);

        Assert.DoesNotContain(requests, static request => request.IsCompleted);
        _recovered.SetResult();
        await Task.WhenAll([blocked, .. requests]);
        Assert.Equal(7, LogOf("slow").LogEndOffset);
        await Eventually.TrueAsync(() => pool.UsedBytes == 0 && pool.DiskShare.UsedBytes == 0);
    }

    [Fact]
    public async Task A_stalled_partition_does_not_delay_the_transaction_markers_of_another()
    {
        var blocked = await StallOneOfTwoPartitionsAsync();
        var marker = new WriteTxnMarkersRequest.WritableTxnMarker
        {
            ProducerId = 7,
            Topics = [new() { Name = "slow", PartitionIndexes = [0] }, new() { Name = "other", PartitionIndexes = [0] }],
        };

        var written = SendAsync(new WriteTxnMarkersRequest { Markers = [marker] }, broker: 1);

        await Eventually.TrueAsync(() => LogOf("other").LogEndOffset == 2);
        _recovered.SetResult();
        Assert.All((await written).Markers[0].Topics, topic => Assert.Equal(ErrorCode.None, topic.Partitions[0].ErrorCode));
        await blocked;
        Assert.Equal(2, LogOf("slow").LogEndOffset);
    }

    [Fact]
    public async Task A_stalled_partition_does_not_delay_the_deletion_of_another_partitions_records()
    {
        var blocked = await StallOneOfTwoPartitionsAsync();
        var request = new DeleteRecordsRequest
        {
            TimeoutMs = 600_000,
            Topics = [new() { Name = "slow", Partitions = [new() { Offset = 1 }] }, new() { Name = "other", Partitions = [new() { Offset = 1 }] }],
        };

        var deleted = SendAsync(request, broker: 1);

        await Eventually.TrueAsync(() => LogOf("other").LogStartOffset == 1);
        _recovered.SetResult();
        Assert.All((await deleted).Topics, topic => Assert.Equal(1, topic.Partitions[0].LowWatermark));
        await blocked;
    }

    [Fact]
    public async Task A_share_group_reads_from_a_slow_directory_on_the_threads_of_that_directory()
    {
        var blocked = await StallOneOfTwoPartitionsAsync();
        await using var member = await ShareMember.JoinAsync(_cluster, "workers", "other");
        Assert.Null(ShareMember.Only(await member.FetchAsync()));
        // The second batch evicts the first from the append cache.
        for (var batch = 0; batch < 2; batch++)
            await ProduceAsync("other", broker: 1, bytes: 900_000);
        var readers = new ConcurrentBag<string?>();
        _disks[0].Fault = (operation, path) =>
        {
            if (operation == DiskOperation.Read && path.Contains("other-0"))
                readers.Add(Thread.CurrentThread.Name);
            return null;
        };

        Assert.Equal([(1, 1, 1)], await member.TakeAsync());

        Assert.Equal(["disk reads"], readers.Distinct());
        _recovered.SetResult();
        await blocked;
    }

    // Each topic gets one record. Returns the stalled request.
    private async Task<Task> StallOneOfTwoPartitionsAsync()
    {
        await StartAsync();
        await CreateAsync("slow", replicas: [1]);
        await CreateAsync("other", replicas: [1]);
        await ProduceAsync("other", broker: 1, bytes: 100);
        var blocked = ProduceAsync("slow", broker: 1, bytes: 100);
        await Eventually.TrueAsync(() => _stalled.Task.IsCompleted && LogOf("slow").LogDirectory.Activity!.IsSlow);
        return blocked;
    }

    private UnifiedLog LogOf(string topic) => _cluster.Running[1].Logs.Get(new TopicPartition(topic, 0))!;

    private async Task StartAsync(params (string Name, string Value)[] overrides)
    {
        var configs = overrides.ToDictionary();
        configs["queued.max.request.bytes"] = $"{RequestMemoryBytes}";
        configs["replica.lag.time.max.ms"] = "600000";
        configs["platform.log.dir.stall.timeout.ms"] = "0";
        _cluster = await TestCluster.StartAsync(["broker,controller", "broker"], configs, files: id => _disks[id - 1]);
    }

    private bool Knows(int broker, string topic) => _cluster.Running[broker].Image.Topics.Find(topic) is not null;

    private async Task CreateAsync(string name, List<int> replicas, bool waitForReplicas = true)
    {
        var request = new CreateTopicsRequest
        {
            Topics = [new() { Name = name, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = replicas }] }],
        };
        Assert.Equal(ErrorCode.None, (await SendAsync(request, broker: 2)).Topics[0].ErrorCode);
        await Eventually.TrueAsync(() => !waitForReplicas || replicas.All(broker => Knows(broker, name)));
    }

    private async Task ProduceAsync(string topic, int broker, int bytes = RequestMemoryBytes) =>
        Assert.Equal(ErrorCode.None, await TryProduceAsync(topic, broker, bytes));

    private async Task<ErrorCode> TryProduceAsync(string topic, int broker, int bytes)
    {
        var data = new ProduceRequest.TopicProduceData
        {
            TopicId = _cluster.Running[broker].Image.Topics.Find(topic)!.Id,
            PartitionData = [new() { Records = new RecordsData(TestBatches.OfSize(bytes)) }],
        };
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 600_000, TopicData = [data] };
        return (await SendAsync(request, broker)).Responses[0].PartitionResponses[0].ErrorCode;
    }

    private async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, int broker)
        where TResponse : class, IResponse, new()
    {
        var node = _cluster.Running[broker];
        var endpoint = new BrokerEndpoint(node.EndPoints[0].Host, node.EndPoints[0].Port);
        using var connection = await BrokerConnection.ConnectAsync(endpoint, new() { BootstrapServers = node.BootstrapServers });
        return await connection.SendAsync(request, default, CancellationToken.None);
    }
}
