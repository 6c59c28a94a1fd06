using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Coordination;
using Platform.Broker.Tests.Apis;
using Platform.Cluster.Coordination;
using Platform.Cluster.Metadata;
using Platform.Cluster.Transactions;

namespace Platform.Broker.Tests.Coordination;

/// <summary>What a coordinator makes of topics that its metadata lack: they may be gone, or so new that only their
/// leaders know them.</summary>
public sealed class TransactionCoordinatorTests : IAsyncLifetime
{
    private const int ElectedIn = 0;
    private readonly ControllerInMemory _controller = new();
    private readonly FakeCoordinatorLog _log = new();
    private readonly PeerBrokers _peers = new(static _ => null, new ClientOptions());
    private readonly List<MarkerSender> _senders = [];

    public Task InitializeAsync() => CreateAsync(TransactionCoordinator.Topic);

    public Task DisposeAsync()
    {
        _senders.ForEach(sender => sender.Dispose());
        _peers.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Nothing_joins_a_transaction_together_with_a_partition_that_the_coordinator_does_not_know()
    {
        await CreateAsync("known");
        var coordinator = Elect(ElectedIn, _controller.Image);
        var producer = await InitAsync(coordinator);

        var answers = await AddAsync(coordinator, producer, "known", "new");

        Assert.Equal([ErrorCode.OperationNotAttempted, ErrorCode.UnknownTopicOrPartition], answers);
        Assert.Equal("Empty", await StateAsync(coordinator));
    }

    [Fact]
    public async Task Markers_for_a_topic_that_is_gone_are_not_needed()
    {
        var without = _controller.Image;
        await CommitAsync();

        Assert.Equal("CompleteCommit", await StateAsync(Elect(ElectedIn, without)));
    }

    [Fact]
    public async Task A_topic_is_not_taken_for_gone_by_metadata_that_are_older_than_the_coordinators_election()
    {
        var without = _controller.Image;
        await CommitAsync();

        Assert.Equal("PrepareCommit", await StateAsync(Elect(ElectedIn + 1, without)));
    }

    // By a coordinator that dies before it writes the markers.
    private async Task CommitAsync()
    {
        await CreateAsync("orders");
        var coordinator = Coordinator(_controller.Image, static (_, _, _) => { });
        coordinator.OnElection(0, ElectedIn);
        var producer = await InitAsync(coordinator);
        Assert.Equal([ErrorCode.None], await AddAsync(coordinator, producer, "orders"));
        var ended = await coordinator.EndTxnAsync(
            new EndTxnRequest
            {
                TransactionalId = "t",
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.ProducerEpoch,
                Committed = true,
            },
            Speaking(version: 5));
        Assert.Equal(ErrorCode.None, ended.ErrorCode);
    }

    private TransactionCoordinator Elect(int leaderEpoch, MetadataImage image)
    {
        TransactionCoordinator? coordinator = null;
        // No partition is led here, so that there is nothing to write to.
        var sender = new MarkerSender(
            brokerId: 1, local: null!, _peers, new DeletedTopicMarkers(controller: null!, TimeProvider.System), () => image,
            TimeProvider.System, NullLogger.Instance);
        _senders.Add(sender);
        coordinator = Coordinator(
            image, (partition, epoch, markers) => sender.Send(coordinator!, partition, epoch, markers));
        coordinator.OnElection(0, leaderEpoch);
        return coordinator;
    }

    private TransactionCoordinator Coordinator(
        MetadataImage image, Action<int, int, WriteTransactionMarkers> writeMarkers) => new(
        _controller.Config, _log, () => image,
        new ProducerIdManager(static () => new(new ProducerIdBlock(1000, 1000)), TimeProvider.System),
        static () => TransactionVersion.Latest, writeMarkers, new FakeClock(), static load => load(),
        NullLogger<TransactionCoordinator>.Instance);

    private async Task CreateAsync(string topic)
    {
        var created = await _controller.SendAsync(new CreateTopicsRequest
        {
            Topics = [new() { Name = topic, NumPartitions = 1, ReplicationFactor = 1 }],
        });
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);
    }

    private static ValueTask<InitProducerIdResponse> InitAsync(TransactionCoordinator coordinator) =>
        coordinator.InitProducerIdAsync(
            new InitProducerIdRequest
            {
                TransactionalId = "t",
                TransactionTimeoutMs = 60_000,
                ProducerId = -1,
                ProducerEpoch = -1,
            },
            Speaking(version: 5));

    private static async Task<List<ErrorCode>> AddAsync(
        TransactionCoordinator coordinator, InitProducerIdResponse producer, params string[] topics)
    {
        var answer = await coordinator.AddPartitionsAsync(
            new AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction
            {
                TransactionalId = "t",
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.ProducerEpoch,
                Topics = [.. topics.Select(topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic
                {
                    Name = topic, Partitions = [0],
                })],
            },
            Speaking(version: 5));
        return answer.ResultsByTransaction[0].TopicResults.ConvertAll(
            topic => topic.ResultsByPartition[0].PartitionErrorCode);
    }

    private static async Task<string> StateAsync(TransactionCoordinator coordinator) =>
        (await coordinator.DescribeAsync(new() { TransactionalIds = ["t"] }, Speaking(version: 0)))
            .TransactionStates[0].TransactionState;

    private static CoordinatorRequestContext Speaking(short version) => new(version, "client", "/127.0.0.1", 0);
}
