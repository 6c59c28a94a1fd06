using Platform.Broker.Replication;
using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Tests.Replication;

/// <content>When a leader lets a follower's fetch wait for more records.</content>
public sealed partial class PartitionReplicationTests
{
    private const int LingerMs = 2;
    private readonly FakeClock _lingerClock = new();
    private readonly FollowerFetchSession _lingering = new();
    private readonly TaskCompletionSource _nextInterval = new();
    private bool _isBusy = true;

    private FollowerLinger Linger => _one.Linger!;

    [Fact]
    public async Task A_busy_leader_acknowledges_at_once_and_sends_the_next_small_appends_together()
    {
        await ReplicateAsync("a");
        Linger.OnPipelinedProduce();
        Append("b");

        var exchange = ExchangeAsync(_one, _lingering);
        Append("c");

        Assert.Equal(1, Leader.Log.HighWatermark);
        Assert.False(exchange.IsCompleted);
        _nextInterval.SetResult();
        await exchange.WaitAsync(Patience);
        Assert.Equal(["a", "b", "c"], LogOf(Follower));
    }

    [Theory]
    [InlineData("the CPUs are idle")]
    [InlineData("no producer pipelines its requests")]
    [InlineData("no producer has pipelined its requests recently")]
    [InlineData("the last response is from an earlier interval")]
    [InlineData("the last response was large")]
    [InlineData("this response is large")]
    public async Task A_fetch_does_not_linger_if(string reason)
    {
        string ValueIf(string large) => new('x', reason == large ? FollowerLinger.LargeBytes : 1);
        _isBusy = reason != "the CPUs are idle";
        if (reason != "no producer pipelines its requests")
            Linger.OnPipelinedProduce();
        if (reason == "no producer has pipelined its requests recently")
            _lingerClock.Advance((FollowerLinger.PipelinedIntervals + 1) * LingerMs);
        await ReplicateAsync(ValueIf("the last response was large"));
        if (reason == "the last response is from an earlier interval")
            _lingerClock.Advance(LingerMs);
        Append(ValueIf("this response is large"));

        await ExchangeAsync(_one, _lingering).WaitAsync(Patience);

        Assert.Equal(2, Follower.Log.LogEndOffset);
    }

    [Fact]
    public async Task An_error_for_a_follower_does_not_linger()
    {
        await ReplicateAsync("a");
        Linger.OnPipelinedProduce();
        _one.Follow(Id, Leader.Log.Config, leaderId: 2, leaderEpoch: 6);

        var response = await FetchInSessionAsync(_one, _lingering).WaitAsync(Patience);

        Assert.Equal(ErrorCode.FencedLeaderEpoch, response.Responses.Single().Partitions.Single().ErrorCode);
    }

    [Fact]
    public async Task A_lingering_fetch_is_answered_when_the_timer_is_disposed()
    {
        await ReplicateAsync("a");
        Linger.OnPipelinedProduce();
        Append("b");
        var exchange = ExchangeAsync(_one, _lingering);

        _nextInterval.SetException(new ObjectDisposedException("timer"));

        await exchange.WaitAsync(Patience);
        Assert.Equal(["a", "b"], LogOf(Follower));
    }

    private FollowerLinger NewLinger() =>
        new(TimeSpan.FromMilliseconds(LingerMs), _lingerClock, () => _isBusy, _ => new ValueTask(_nextInterval.Task));

    private async Task ReplicateAsync(string value)
    {
        await ExchangeAsync(_one, _lingering);
        Append(value);
        await ExchangeAsync(_one, _lingering);
    }
}
