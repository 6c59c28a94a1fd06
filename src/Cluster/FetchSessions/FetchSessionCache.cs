using System.Collections.Concurrent;

namespace Platform.Cluster.FetchSessions;

/// <summary>A bounded set of fetch sessions. A client that gets no slot is served without a session, never refused. Followers have sessions of
/// their own kind (<see cref="ReplicaSession"/>).</summary>
/// <param name="maxSlots">Most sessions of consumers (max.incremental.fetch.session.cache.slots).</param>
/// <param name="nextRandom">Source of session numbers.</param>
public sealed class FetchSessionCache(int maxSlots, Func<int> nextRandom)
{
    /// <summary>Idle time after which a session may give its slot to another, in ms.</summary>
    public const long EvictionMs = 120_000;

    private const int InitialEpoch = 0;
    private const int FinalEpoch = -1;
    private const short FirstVersionWithTopicIds = 13;
    private readonly ConcurrentDictionary<int, FetchSession> _sessions = new();
    private readonly ReplicaSessions _replicas = new(nextRandom);

    // Guards the creation and removal of sessions. An incremental fetch takes only the lock of its session.
    private readonly Lock _lock = new();

    /// <summary>Sessions of consumers now.</summary>
    public int Count => _sessions.Count;

    /// <summary>What a request asks to be read: its own list, or that of its session.</summary>
    public FetchContext Begin(FetchRequest request, short version, long nowMs)
    {
        if (version < 7 || (request.SessionId == 0 && request.SessionEpoch == FinalEpoch))
            return FetchContext.Sessionless(request);
        if (request.SessionEpoch is not (InitialEpoch or FinalEpoch))
            return _replicas.Continue(request, nowMs) ?? BeginIncremental(request, version, nowMs);
        lock (_lock)
            return BeginFull(request, version, nowMs);
    }

    /// <summary>The response to what was read: all of it, or for a session what the client does not know yet.</summary>
    public FetchResponse Finish(FetchContext context, List<FetchedPartition> fetched, long nowMs)
    {
        if (context.Kind == FetchKind.Sessionless)
            return FetchResponses.Of(fetched, sessionId: 0);
        if (context.Replica is { } replica)
            return replica.Answer(fetched, context.Kind == FetchKind.Full);
        return context.Kind == FetchKind.Full ? FinishFull(context, fetched, nowMs) : FinishIncremental(context, fetched);
    }

    private FetchContext BeginFull(FetchRequest request, short version, long nowMs)
    {
        TryClose(request.SessionId);
        _replicas.Close(request.SessionId);
        var usesTopicIds = version >= FirstVersionWithTopicIds;
        return request.SessionEpoch == FinalEpoch ? FetchContext.Sessionless(request)
            : usesTopicIds && request.ReplicaState.ReplicaId >= 0 ? _replicas.Open(request, nowMs)
            : FetchContext.Full(request, usesTopicIds);
    }

    private FetchContext BeginIncremental(FetchRequest request, short version, long nowMs)
    {
        if (!_sessions.TryGetValue(request.SessionId, out var session))
            return FetchContext.Failed(ErrorCode.FetchSessionIdNotFound);
        lock (session.Sync)
        {
            if (request.SessionEpoch != session.NextEpoch)
                return FetchContext.Failed(ErrorCode.InvalidFetchSessionEpoch);
            if (session.UsesTopicIds != version >= FirstVersionWithTopicIds)
                return FetchContext.Failed(ErrorCode.FetchSessionTopicIdError);
            session.Update(request, nowMs);
            session.AdvanceEpoch();
            return FetchContext.Incremental(session, readsAll: session.TryStartFullRead(nowMs));
        }
    }

    private FetchResponse FinishFull(FetchContext context, List<FetchedPartition> fetched, long nowMs)
    {
        FetchSession? session;
        lock (_lock)
            session = TryCreate(context, nowMs);
        if (session is null)
            return FetchResponses.Of(fetched, sessionId: 0);
        lock (session.Sync)
        {
            foreach (var (target, data) in fetched)
            {
                session.AddOrUpdate(target);
                session.MustSend(target, data);
            }
        }
        return FetchResponses.Of(fetched, session.Id);
    }

    private static FetchResponse FinishIncremental(FetchContext context, List<FetchedPartition> fetched)
    {
        var session = context.Session!;
        lock (session.Sync)
            return FetchResponses.Of(fetched.FindAll(f => session.MustSend(f.Target, f.Data)), session.Id);
    }

    private FetchSession? TryCreate(FetchContext context, long nowMs)
    {
        if (_sessions.Count >= maxSlots && !EvictOne(nowMs))
            return null;
        int id;
        do
            id = nextRandom() & int.MaxValue;
        while (id == 0 || _sessions.ContainsKey(id));
        return _sessions[id] = new FetchSession(id, context.UsesTopicIds, nowMs);
    }

    private bool EvictOne(long nowMs)
    {
        var oldest = _sessions.Values.MinBy(static s => s.LastUsedMs);
        return oldest is not null && nowMs - oldest.LastUsedMs > EvictionMs && TryClose(oldest.Id);
    }

    private bool TryClose(int id)
    {
        if (!_sessions.TryRemove(id, out var session))
            return false;
        session.Close();
        return true;
    }
}
