using Platform.Broker.Network;

namespace Platform.Broker.Replication;

/// <summary>The wait of a fetch for any change in its session, or for its deadline.</summary>
internal sealed class NewsWait(TimeProvider time) : DelayedOperation
{
    private readonly TaskCompletionSource _ended = new();

    public Task Ended => _ended.Task;

    public void OnNews() => TurnQueue.Defer(OnExpired);

    protected override bool IsSatisfied(int place) => true;

    protected override void OnComplete() => TurnQueue.Resume(time, _ended.SetResult);
}
