using System.Collections.Concurrent;

namespace Platform.Cluster.FetchSessions;

/// <summary>The sessions of followers: one for each fetcher of another broker. They take no slots from consumers. Only <see cref="Continue"/>
/// is called without the lock of the <see cref="FetchSessionCache"/>.</summary>
/// <param name="nextRandom">Source of session numbers.</param>
internal sealed class ReplicaSessions(Func<int> nextRandom)
{
    /// <summary>Most sessions; then the one that has been idle for longest goes.</summary>
    internal const int MaxSessions = 1_000;

    private readonly ConcurrentDictionary<int, ReplicaSession> _sessions = new();

    public int Count => _sessions.Count;

    /// <summary>Opens the session that a follower asks for by naming everything.</summary>
    public FetchContext Open(FetchRequest request, long nowMs)
    {
        Close(request.SessionId);
        RemoveIdle(nowMs);
        int id;
        do
            id = nextRandom() & int.MaxValue;
        while (id == 0 || _sessions.ContainsKey(id));
        var session = _sessions[id] = new ReplicaSession(id, request.ReplicaState.ReplicaId);
        session.Update(request, nowMs);
        return FetchContext.Of(session, FetchKind.Full);
    }

    /// <summary>Goes on with a session; null when it is none of these.</summary>
    public FetchContext? Continue(FetchRequest request, long nowMs)
    {
        if (!_sessions.TryGetValue(request.SessionId, out var session) || session.BrokerId != request.ReplicaState.ReplicaId)
            return null;
        return session.TryContinue(request, nowMs)
            ? FetchContext.Of(session, FetchKind.Incremental)
            : FetchContext.Failed(ErrorCode.InvalidFetchSessionEpoch);
    }

    /// <summary>Ends a session.</summary>
    public void Close(int id)
    {
        if (_sessions.TryRemove(id, out var session))
            session.Close();
    }

    private void RemoveIdle(long nowMs)
    {
        foreach (var session in _sessions.Values.Where(one => nowMs - one.Contact.LastFetchMs > FetchSessionCache.EvictionMs).ToList())
            Close(session.Id);
        if (_sessions.Count >= MaxSessions)
            Close(_sessions.Values.MinBy(static one => one.Contact.LastFetchMs)!.Id);
    }
}
