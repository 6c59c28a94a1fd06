using Platform.Cluster.Raft;

namespace Platform.Cluster.Tests.Raft;

/// <summary>The election rules of platform.quorum.initial.nodes. Nodes above the voters' ids are observers.</summary>
public sealed class FirstElectionTests
{
    private const string Wait = "run 30000";

    private readonly ScenarioCluster _cluster = new();

    private bool HasLeader => _cluster.Nodes.Values.Any(node => node.Raft?.Role == RaftRoleKind.Leader);

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 4)]
    [InlineData(1, 2)]
    public void A_new_cluster_elects_a_leader_once_its_last_node_runs(int voters, int nodes)
    {
        Run($"initial-nodes {nodes}", $"voters {voters}");
        Run([.. Enumerable.Range(1, nodes - 1).Select(id => $"start {id}"), Wait]);
        Assert.False(HasLeader);

        Run($"start {nodes}", Wait);

        Assert.True(HasLeader);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(5, 5)]
    [InlineData(3, 4)]
    [InlineData(1, 2)]
    public void Empty_voters_elect_no_leader_before_or_after_the_survivor_starts(int voters, int survivor)
    {
        Run($"initial-nodes {survivor}", $"elected {voters}", Wait, $"crash {survivor}");
        var log = _cluster.Nodes[survivor].DescribeLog();
        var lost = Enumerable.Range(1, survivor - 1).ToList();

        Run([.. lost.Select(id => $"lose-disk {id}"), .. lost.Select(id => $"start {id}"), Wait]);
        Run($"start {survivor}", Wait);

        Assert.NotEmpty(log);
        Assert.Equal(log, _cluster.Nodes[survivor].DescribeLog());
        Assert.All(lost, id => Assert.Equal(0, _cluster.Nodes[id].LogEnd));
        Assert.False(HasLeader);
    }

    [Fact]
    public void An_empty_voter_follows_the_majority_and_then_votes()
    {
        Run("initial-nodes 3", "elected 3", Wait, "lose-disk 1", "start 1", Wait);

        Run("crash 2", "crash 3", "start 3", Wait);

        Assert.True(HasLeader);
    }

    [Fact]
    public void A_voter_of_the_first_election_reelects_a_leader_from_which_it_has_not_fetched()
    {
        var voter = new RaftNode(new RaftNodeOptions
        {
            ClusterId = "new",
            Local = ReplicaKey.Of(1),
            Voters = new VoterSet(Enumerable.Range(1, 3).Select(id => new Voter(ReplicaKey.Of(id), "host", id))),
            Log = RaftLogFacts.Empty,
            State = QuorumState.Initial,
            Random = new Random(1),
            Settings = new RaftSettings { InitialNodes = [1, 2, 3] },
        });

        Assert.True(GrantsVote(voter, epoch: 1, candidateEnd: default));
        Assert.True(GrantsVote(voter, epoch: 2, candidateEnd: new OffsetAndEpoch(1, 1)));
    }

    private static bool GrantsVote(RaftNode voter, int epoch, OffsetAndEpoch candidateEnd)
    {
        var partition = new VoteRequest.PartitionData
        {
            ReplicaId = 2,
            ReplicaEpoch = epoch,
            LastOffset = candidateEnd.Offset,
            LastOffsetEpoch = candidateEnd.Epoch,
        };
        var request = new VoteRequest { VoterId = 1 };
        request.Topics.Add(new() { TopicName = MetadataPartition.TopicName, Partitions = [partition] });
        var reply = voter.Step(new RaftInput.Request(epoch, request), nowMs: 0).OfType<RaftOutput.Reply>().Single();
        return ((VoteResponse)reply.Message).Topics[0].Partitions[0].VoteGranted;
    }

    private void Run(params string[] commands)
    {
        foreach (var command in commands)
            _cluster.Run(command);
    }
}
