using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Storage.Logs;

namespace Platform.Broker.Tests.Replication;

/// <summary>Broker 2 leads two partitions in two log directories. One connection produces to both, without idempotence.</summary>
public sealed class StalledProduceTests : IAsyncLifetime
{
    private const string Topic = "events";
    private const int Stalled = 0;
    private const int Healthy = 1;

    private readonly MemoryFileSystem[] _disks = [new(), new()];
    private readonly TaskCompletionSource _recovered = new();
    private TestCluster _cluster = null!;
    private BrokerConnection _connection = null!;

    public async Task InitializeAsync()
    {
        var configs = new Dictionary<string, string>
        {
            ["platform.log.dir.stall.timeout.ms"] = "1000",
            ["log.dirs"] = "/first,/second",
            ["metadata.log.dir"] = "/metadata",
        };
        _cluster = await TestCluster.StartAsync(["broker,controller", "broker"], configs, files: id => _disks[id - 1]);
    }

    public async Task DisposeAsync()
    {
        _recovered.TrySetResult();
        _connection.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public async Task Only_the_stalled_partition_fails_and_every_request_gets_its_response(short acks, bool isQueued)
    {
        await StallAsync(isQueued);

        Task<ErrorCode[]>[] requests =
            [ProduceAsync(acks, Healthy), ProduceAsync(acks, Stalled, Healthy), ProduceAsync(acks, Healthy)];

        ErrorCode[][] expected = [[ErrorCode.None], [ErrorCode.NotLeaderOrFollower, ErrorCode.None], [ErrorCode.None]];
        Assert.Equal(expected, await Task.WhenAll(requests));
        _recovered.SetResult();
        await Eventually.TrueAsync(() => !LogOf(Stalled).LogDirectory.Activity!.IsUnresponsive);
        Assert.Equal([ErrorCode.None], await ProduceAsync(acks, Healthy));
        Assert.Equal(4, LogOf(Healthy).LogEndOffset);
    }

    [Fact]
    public async Task Records_with_acks_0_behind_the_stalled_request_are_stored_before_the_disconnect()
    {
        await StallAsync(isQueued: false);

        await _connection.SendOneWayAsync(Request(acks: 0, Stalled));
        for (var request = 0; request < 100; request++)
            await _connection.SendOneWayAsync(Request(acks: 0, Healthy));

        await Eventually.TrueAsync(() => !_connection.IsOpen && LogOf(Healthy).LogEndOffset == 100);
    }

    // With flush.messages, appends run on the directory's threads. Otherwise the first blocks the connection's thread.
    private async Task StallAsync(bool isQueued)
    {
        await using var admin = _cluster.Admin();
        var topic = new NewTopic(Topic)
        {
            ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [Stalled] = [2, 1], [Healthy] = [2, 1] },
            Configs = new Dictionary<string, string?> { ["flush.messages"] = $"{(isQueued ? 1 : long.MaxValue)}" },
        };
        (await admin.CreateTopicsAsync([topic])).ThrowIfAnyFailed();
        var leader = _cluster.Running[2];
        await Eventually.TrueAsync(() => leader.Broker!.Replicas.Partitions.Count(static one => one.IsLeader) == 2);
        Assert.NotSame(LogOf(Stalled).LogDirectory, LogOf(Healthy).LogDirectory);
        var endpoint = new BrokerEndpoint(leader.EndPoints[0].Host, leader.EndPoints[0].Port);
        _connection = await BrokerConnection.ConnectAsync(endpoint, new() { BootstrapServers = leader.BootstrapServers });
        _disks[1].BeforeWrite = path =>
        {
            if (path.Contains($"{Topic}-{Stalled}") && path.EndsWith(".log", StringComparison.Ordinal))
                _recovered.Task.Wait();
        };
    }

    private UnifiedLog LogOf(int partition) => _cluster.Running[2].Logs.Get(new TopicPartition(Topic, partition))!;

    private ProduceRequest Request(short acks, params int[] partitions)
    {
        var topic = new ProduceRequest.TopicProduceData { TopicId = _cluster.Running[1].Image.Topics.Find(Topic)!.Id };
        foreach (var partition in partitions)
            topic.PartitionData.Add(new() { Index = partition, Records = new RecordsData(TestBatches.OfSize(500)) });
        return new ProduceRequest { Acks = acks, TimeoutMs = 600_000, TopicData = [topic] };
    }

    private async Task<ErrorCode[]> ProduceAsync(short acks, params int[] partitions)
    {
        var response = await _connection.SendAsync(Request(acks, partitions), default, CancellationToken.None);
        return [.. response.Responses[0].PartitionResponses.Select(static result => result.ErrorCode)];
    }
}
