using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>The followers that want to hear when something happens to a partition. A follower that came back may have two sessions for a while.
/// Both are told: the leader cannot know which one is dead, since a late fetch of that one looks like any other.</summary>
internal sealed class FollowerNews
{
    private Lock? _lock;
    private SessionPartition[] _followers = [];

    /// <summary>Tells a follower from now on, until it gives the partition up or its session ends.</summary>
    public void Watch(SessionPartition follower)
    {
        foreach (var known in Volatile.Read(ref _followers))
        {
            if (known == follower)
                return;
        }
        lock (LazyInitializer.EnsureInitialized(ref _lock))
            _followers = [.. _followers.Where(static one => one.IsAsked), follower];
    }

    /// <summary>Something has happened. Called without the partition's lock.</summary>
    public void Tell()
    {
        foreach (var follower in Volatile.Read(ref _followers))
            follower.OnNews();
    }

    /// <summary>Only the high watermark has moved, which the followers need not learn at once.</summary>
    public void TellWatermark(long nowMs)
    {
        foreach (var follower in Volatile.Read(ref _followers))
            follower.OnWatermarkMoved(nowMs);
    }
}
