using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>
/// Ends the long polls of followers when a leader epoch starts. A follower can name the new epoch only in its next
/// fetch, so producers with <c>acks=all</c> would otherwise wait for up to <c>replica.fetch.wait.max.ms</c>.
/// </summary>
internal sealed class FollowerPolls
{
    private readonly Lock _lock = new();
    private ReplicaSession[] _sessions = [];

    public void Add(ReplicaSession session)
    {
        lock (_lock)
            _sessions = [.. _sessions.Where(other => other != session && !other.IsClosed), session];
    }

    public void Shorten(IReadOnlyCollection<int> followers, long nowMs)
    {
        foreach (var session in Volatile.Read(ref _sessions))
        {
            if (followers.Contains(session.BrokerId))
                session.ShortenPolls(nowMs);
        }
    }
}
