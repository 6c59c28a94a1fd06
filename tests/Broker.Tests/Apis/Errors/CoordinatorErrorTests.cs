using Platform.Client.Network;

namespace Platform.Broker.Tests.Apis.Errors;

/// <summary>What every API of a group's coordinator says when the broker is none, when it cannot write, and while it loads.</summary>
public sealed class CoordinatorErrorTests
{
    private const string Group = "g";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly (ApiKey Api, Func<BrokerConnection, Task<ErrorCode>> Ask)[] Apis =
    [
        Api(new OffsetCommitRequest { GroupId = Group, Topics = [new() { Name = "t", Partitions = [new()] }] },
            static answer => answer.Topics[0].Partitions[0].ErrorCode, version: 9),
        Api(new OffsetFetchRequest { Groups = [new() { GroupId = Group }] }, static answer => answer.Groups[0].ErrorCode),
        Api(Beats.Consumer(Group, "m", "t"), static answer => answer.ErrorCode),
        Api(new ConsumerGroupDescribeRequest { GroupIds = [Group] }, static answer => answer.Groups[0].ErrorCode),
        Api(Beats.Share(Group, "m", "t"), static answer => answer.ErrorCode),
        Api(new ShareGroupDescribeRequest { GroupIds = [Group] }, static answer => answer.Groups[0].ErrorCode),
        Api(Beats.Streams(Group, "m", "t"), static answer => answer.ErrorCode),
        Api(new StreamsGroupDescribeRequest { GroupIds = [Group] }, static answer => answer.Groups[0].ErrorCode),
        Api(new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = Group }] }, static answer => answer.Groups[0].ErrorCode),
        Api(new AlterShareGroupOffsetsRequest { GroupId = Group, Topics = [new() { TopicName = "t" }] }, static answer => answer.ErrorCode),
        Api(new DeleteShareGroupOffsetsRequest { GroupId = Group, Topics = [new() { TopicName = "t" }] }, static answer => answer.ErrorCode),
    ];

    private readonly Dictionary<int, MemoryFileSystem> _disks = Enumerable.Range(1, 3).ToDictionary(static id => id, static _ => new MemoryFileSystem());

    [Fact]
    public async Task Another_broker_coordinates_or_cannot_write()
    {
        await using var cluster = await StartAsync();
        var coordinator = await CoordinatorAsync(cluster);

        await AllSayAsync(ErrorCode.NotCoordinator, cluster, Other(coordinator));
        // The coordinator waits for a replica that it does not know to be gone.
        await cluster.KillAsync(Other(coordinator));
        await AllSayAsync(ErrorCode.CoordinatorNotAvailable, cluster, coordinator);
    }

    [Fact]
    public async Task The_coordinator_still_loads()
    {
        await using var cluster = await StartAsync();
        var coordinator = await CoordinatorAsync(cluster);
        using var isRead = new ManualResetEventSlim();
        _disks[Other(coordinator)].Fault = (operation, path) =>
        {
            if (operation == DiskOperation.Read && path.Contains("__consumer_offsets", StringComparison.Ordinal))
                isRead.Wait(Patience);
            return null;
        };
        try
        {
            await cluster.StopAsync(coordinator);
            await AllSayAsync(ErrorCode.CoordinatorLoadInProgress, cluster, Other(coordinator));
        }
        finally
        {
            isRead.Set();
        }
    }

    private static (ApiKey, Func<BrokerConnection, Task<ErrorCode>>) Api<TResponse>(
        IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf, short? version = null)
        where TResponse : IResponse, new() =>
        (request.ApiKey, async connection => errorOf(await connection.SendAsync(request, new() { MaxVersion = version })));

    private Task<TestCluster> StartAsync() => TestCluster.StartAsync(["controller", "broker", "broker"], new()
    {
        ["log.dirs"] = "/data",
        ["offsets.topic.num.partitions"] = "1",
        ["offsets.topic.replication.factor"] = "2",
        ["offsets.commit.timeout.ms"] = "200",
        ["broker.session.timeout.ms"] = "60000",
        ["platform.broker.crash.detection.enable"] = "false",
    }, files: id => _disks[id]);

    private static int Other(int broker) => broker == 2 ? 3 : 2;

    private static async Task AllSayAsync(ErrorCode error, TestCluster cluster, int broker)
    {
        using var connection = await ConnectAsync(cluster, broker);
        using var limit = new CancellationTokenSource(Patience);
        // A new leader takes a moment to know that it is one.
        while (error != ErrorCode.NotCoordinator && await Apis[0].Ask(connection) == ErrorCode.NotCoordinator)
            Assert.False(limit.IsCancellationRequested, $"broker {broker} does not lead");

        var said = await Task.WhenAll(Apis.Select(async api => (api.Api, await api.Ask(connection))));

        Assert.Equal(Apis.Select(api => (api.Api, error)), said);
    }

    // Returns when all replicas have what the coordinator has written.
    private static async Task<int> CoordinatorAsync(TestCluster cluster)
    {
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("t", 1, 1)]).ThrowIfAnyFailed();
        using var limit = new CancellationTokenSource(Patience);
        while (true)
        {
            using var any = await ConnectAsync(cluster, 2);
            var found = (await any.SendAsync(new FindCoordinatorRequest { CoordinatorKeys = [Group] })).Coordinators[0];
            if (found.ErrorCode == ErrorCode.None)
            {
                using var coordinator = await ConnectAsync(cluster, found.NodeId);
                if (await Apis[0].Ask(coordinator) == ErrorCode.None
                    && (await admin.DescribeTopicAsync("__consumer_offsets")).Partition(0)!.InSyncReplicas.Count == 2)
                    return found.NodeId;
            }
            Assert.False(limit.IsCancellationRequested, $"no coordinator: {found.ErrorCode}");
        }
    }

    private static Task<BrokerConnection> ConnectAsync(TestCluster cluster, int broker) => BrokerConnection.ConnectAsync(
        BrokerEndpoint.Parse(cluster.Running[broker].BootstrapServers), new ClientOptions { BootstrapServers = "unused:1" });
}
