using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;
using Platform.Storage;

namespace Platform.Broker.Tests.Replication;

/// <content>When followers and consumers learn of a new high watermark.</content>
public sealed partial class PartitionReplicationTests
{
    [Fact]
    public async Task A_followers_fetch_does_not_wait_for_a_log_whose_roll_is_stalled()
    {
        var replicated = _one.WhenReplicatedAsync(Leader, Append("a").LastOffset + 1, leaderEpoch: 5, Forever).AsTask();
        Copy();
        var stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var recovered = new TaskCompletionSource();
        _disks[1].BeforeWrite = _ =>
        {
            stalled.TrySetResult();
            recovered.Task.Wait(2 * Patience);
        };
        var rolled = Task.Run(Leader.Log.Roll);
        await stalled.Task.WaitAsync(Patience);

        await Task.Run(Copy).WaitAsync(Patience);

        Assert.False(replicated.IsCompleted);
        recovered.SetResult();
        Assert.Equal(ErrorCode.None, await replicated.WaitAsync(Patience));
        await rolled;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_high_watermark_has_a_response_of_its_own_at_once_only_if_consumers_read_from_followers(bool prefersSameRack)
    {
        var leader = Broker(1, prefersSameRack);
        Lead(leader, epoch: 5);
        var partition = leader.Find(Id.TopicPartition)!;
        var follower = new FollowerFetchSession();
        await ExchangeAsync(leader, follower);
        partition.AppendAsLeader(TestBatches.Of("a"), AcksAll, AppendOrigin.Client, -1, nowMs: 0);
        await ExchangeAsync(leader, follower);

        var acknowledging = ExchangeAsync(leader, follower);

        Assert.Equal(1, partition.Log.HighWatermark);
        Assert.Equal(prefersSameRack, acknowledging.IsCompleted);
        await acknowledging.WaitAsync(Patience);
        Assert.Equal(1, Follower.Log.HighWatermark);
    }

    [Fact]
    public async Task A_waiting_consumer_gets_all_partitions_that_one_turn_of_a_request_thread_has_changed()
    {
        TopicIdPartition[] ids = [.. Enumerable.Range(1, 3).Select(index => new TopicIdPartition(Id.TopicId, new TopicPartition(Id.Topic, index)))];
        foreach (var id in ids)
            _one.Lead(id, LogConfig.Default, leaderEpoch: 5, new ReplicaSet([1], [1], 1));
        var waiting = _one.ReadAsync(
            [.. ids.Select(static id => Target(0) with { Partition = id.Partition })], new FetchParams(FetchIsolation.HighWatermark, 1, 1 << 20, Forever));

        await Task.Factory.StartNew(() =>
        {
            TurnQueue.Attach();
            foreach (var id in ids)
                _one.Find(id.TopicPartition)!.AppendAsLeader(TestBatches.Of($"p{id.Partition}"), AcksAll, AppendOrigin.Client, -1, nowMs: 0);
            TurnQueue.Run();
        }, TaskCreationOptions.LongRunning);

        Assert.Equal(["p1", "p2", "p3"], (await waiting.AsTask().WaitAsync(Patience)).SelectMany(static read => Values(read.Data)));
    }

    // One fetch in a session, and what the follower makes of the response.
    private async Task ExchangeAsync(ReplicaManager leader, FollowerFetchSession follower)
    {
        var response = await FetchInSessionAsync(leader, follower);
        foreach (var data in response.Responses.SelectMany(static topic => topic.Partitions))
            Take(data);
    }

    private async Task<FetchResponse> FetchInSessionAsync(ReplicaManager leader, FollowerFetchSession follower)
    {
        follower.Ask(TargetOf(Follower));
        var request = new FetchRequest { ReplicaState = new() { ReplicaId = 2, ReplicaEpoch = 2 } };
        follower.Fill(request);
        var fetch = _sessions.Begin(request, FetchVersion, nowMs: 0);
        var fetched = await new FollowerReads(leader).ReadAsync(fetch.Replica!, FollowerParams(), fetch.Kind == FetchKind.Full);
        var response = _sessions.Finish(fetch, fetched, nowMs: 0);
        follower.OnResponse(response);
        return response;
    }
}
