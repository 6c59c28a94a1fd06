using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Coordination;
using Platform.Broker.Tests.Apis;
using Platform.Cluster.Raft;

namespace Platform.Broker.Tests.Coordination;

/// <summary>How many copies the brokers' own topics get where nobody has set it. Broker 1 is there; clients ask while the
/// others are still starting.</summary>
public sealed class InternalTopicCreationTests
{
    private static readonly VoterSet ThreeVoters = new([Voter(1), Voter(2), Voter(3)]);
    private static readonly VoterSet SeparateVoters = new([Voter(7), Voter(8), Voter(9)]);

    [Fact]
    public async Task A_single_broker_holds_the_only_copy() =>
        Assert.Equal(1, await AskedReplicasAsync(new ControllerInMemory(), new VoterSet([Voter(1)])));

    [Fact]
    public async Task Brokers_are_waited_for_where_topics_have_more_copies_by_default() =>
        Assert.Equal(3, await AskedReplicasAsync(new ControllerInMemory("default.replication.factor=3"), new VoterSet([Voter(1)])));

    [Fact]
    public async Task The_other_voters_are_waited_for_where_a_voter_is_a_broker() =>
        Assert.Equal(3, await AskedReplicasAsync(new ControllerInMemory(), ThreeVoters));

    [Fact]
    public async Task Where_controllers_are_separate_as_many_as_the_setting_says_are_waited_for() =>
        Assert.Equal(3, await AskedReplicasAsync(new ControllerInMemory(), SeparateVoters));

    [Fact]
    public async Task Nobody_waits_for_ever_for_brokers_that_may_not_come()
    {
        Assert.Equal(1, await AskedReplicasAsync(new ControllerInMemory(), ThreeVoters, afterMs: InternalTopicCreation.PatienceWithVotersMs));
        Assert.Equal(1, await AskedReplicasAsync(new ControllerInMemory(), SeparateVoters, afterMs: InternalTopicCreation.PatienceMs));
    }

    [Fact]
    public async Task A_broker_that_is_down_counts()
    {
        var controller = new ControllerInMemory();
        controller.AddBroker(2, fenced: true);

        Assert.Equal(2, await AskedReplicasAsync(controller, new VoterSet([Voter(1)])));
    }

    [Fact]
    public async Task There_are_never_more_than_the_setting_says() =>
        Assert.Equal(3, await AskedReplicasAsync(new ControllerInMemory("default.replication.factor=5"), ThreeVoters));

    private static async Task<int> AskedReplicasAsync(ControllerInMemory controller, VoterSet voters, int afterMs = 0)
    {
        var (asked, clock) = (0, new FakeClock());
        var topics = new InternalTopicCreation(controller.Config, () => controller.Image, () => voters, topic =>
        {
            asked = topic.ReplicationFactor;
            return ValueTask.FromResult(ErrorCode.None);
        }, clock, NullLogger.Instance);
        await topics.EnsureCreatedAsync(GroupCoordinator.Topic);
        clock.Advance(afterMs);
        await topics.EnsureCreatedAsync(GroupCoordinator.Topic);
        return asked;
    }

    private static Voter Voter(int id) => new(ReplicaKey.Of(id), "localhost", 9093);
}
