using Platform.Broker.Quorum;
using Platform.Broker.Tests.Replication;
using Platform.Cluster.Raft;

namespace Platform.Broker.Tests.Quorum;

/// <summary>A node that asks a quorum to which it does not belong: it is refused for ever, and its log says what to do.</summary>
public sealed class RefusalTests : IAsyncLifetime
{
    private const int Stranger = 9;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private readonly LogLines _log = new();
    private TestCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await TestCluster.StartAsync(["broker,controller"]);

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_node_of_another_cluster_learns_how_to_join_this_one()
    {
        var answers = await AskAsync("elsewhere", new FetchRequest { ClusterId = "elsewhere" }, new VoteRequest { ClusterId = "elsewhere" });

        Assert.Equal(ErrorCode.InconsistentClusterId, Assert.IsType<FetchResponse>(answers[0]).ErrorCode);
        Assert.Equal(ErrorCode.InconsistentClusterId, Assert.IsType<VoteResponse>(answers[1]).ErrorCode);
        var told = Assert.Single(_log.Lines);
        Assert.Contains("node 1 rejected this node (INCONSISTENT_CLUSTER_ID)", told, StringComparison.Ordinal);
        Assert.Contains("belong to cluster elsewhere", told, StringComparison.Ordinal);
        Assert.Contains("format empty log.dirs with its cluster id", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_candidate_that_the_voters_do_not_know_learns_that_their_lists_differ()
    {
        var answer = Assert.Single(await AskAsync("", Candidature()));

        Assert.Equal(ErrorCode.InconsistentVoterSet, Assert.IsType<VoteResponse>(answer).Topics[0].Partitions[0].ErrorCode);
        Assert.Contains("Set the same list on every node", Assert.Single(_log.Lines), StringComparison.Ordinal);
        await ReplicatedTopic.CreateAsync(_cluster, "orders", replicas: 1);
    }

    [Fact]
    public async Task A_node_without_ClusterAction_learns_how_to_be_authorized()
    {
        await _cluster.DisposeAsync();
        _cluster = await TestCluster.StartAsync(
            ["broker,controller"], new() { ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer" });

        await AskAsync("", new FetchRequest());

        var line = Assert.Single(_log.Lines);
        Assert.Contains("node 1 did not authorize this node", line, StringComparison.Ordinal);
        Assert.Contains("super.users", line, StringComparison.Ordinal);
    }

    private static VoteRequest Candidature() => new()
    {
        Topics =
        [
            new()
            {
                TopicName = MetadataPartition.TopicName,
                Partitions = [new() { ReplicaId = Stranger, ReplicaEpoch = 1000, LastOffset = 1_000_000, LastOffsetEpoch = 1, PreVote = true }],
            },
        ],
    };

    private async Task<List<IResponse?>> AskAsync(string clusterId, params IRequest[] requests)
    {
        var addresses = new QuorumAddresses(Stranger, VoterSet.Empty, [], _cluster.Controllers);
        await using var transport = new ClientRaftTransport(
            new VoterConnections(addresses, new ClientOptions()), clusterId, TimeProvider.System, _log);
        var answers = new List<IResponse?>();
        foreach (var request in requests)
        {
            var answer = new TaskCompletionSource<IResponse?>(TaskCreationOptions.RunContinuationsAsynchronously);
            transport.Send(nodeId: 1, request, answer.SetResult, () => answer.SetResult(null));
            answers.Add(await answer.Task.WaitAsync(Patience));
        }
        return answers;
    }
}
