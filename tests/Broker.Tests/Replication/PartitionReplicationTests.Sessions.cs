using Platform.Broker.Replication;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;
using Platform.Storage;

namespace Platform.Broker.Tests.Replication;

/// <content>A follower with a session reads only what it was told of, so it must be told of everything.</content>
public sealed partial class PartitionReplicationTests
{
    private const short FetchVersion = 18;
    private readonly FetchSessionCache _sessions = new(maxSlots: 0, new Random(1).Next);

    [Fact]
    public async Task A_late_fetch_from_before_a_restart_does_not_stop_the_news_for_the_follower()
    {
        var (dead, live) = (OpenSession(), OpenSession());
        await FetchAsync(live);
        await FetchAsync(dead);

        Append("a");

        Assert.Equal(["a"], (await FetchAsync(live)).SelectMany(read => Values(read.Data)));
    }

    [Fact]
    public async Task A_session_that_its_follower_has_replaced_is_told_nothing()
    {
        var replaced = OpenSession();
        await FetchAsync(replaced);
        await FetchAsync(OpenSession(replacing: replaced.Id));
        var wasTold = false;
        replaced.WakeOnNews(() => wasTold = true);

        Append("a");

        Assert.False(wasTold);
    }

    [Fact]
    public async Task A_followers_long_poll_ends_when_it_has_to_add_a_partition_with_a_new_leader()
    {
        var follower = new FollowerFetchSession();
        await ExchangeAsync(_one, follower);
        var poll = ExchangeAsync(_one, follower);
        Assert.False(poll.IsCompleted);

        var other = new TopicIdPartition(Id.TopicId, new TopicPartition(Id.Topic, 1));
        _one.Lead(other, LogConfig.Default, leaderEpoch: 1, new ReplicaSet([1, 2], [1, 2], 1));

        await poll.WaitAsync(Patience);
    }

    [Fact]
    public void Polls_stay_short_for_a_while_because_the_follower_may_learn_of_the_new_leader_later()
    {
        var session = OpenSession();
        session.ShortenPolls(nowMs: 0);

        Assert.Equal(100 + ReplicaSession.ShortPollMs, session.DeadlineMs(startMs: 100, Forever));
        Assert.Equal(1000 + Forever, session.DeadlineMs(startMs: 1000, Forever));
    }

    private ReplicaSession OpenSession(int replacing = 0)
    {
        var follower = new FollowerFetchSession();
        follower.Ask(TargetOf(Follower));
        var request = new FetchRequest { ReplicaState = new() { ReplicaId = 2, ReplicaEpoch = 2 } };
        follower.Fill(request);
        request.SessionId = replacing;
        return _sessions.Begin(request, FetchVersion, nowMs: 0).Replica!;
    }

    private ValueTask<List<FetchedPartition>> FetchAsync(ReplicaSession session) =>
        new FollowerReads(_one).ReadAsync(session, FollowerParams() with { MaxWaitMs = 0 }, isFull: false);
}
