using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Apis.Data;

/// <summary>Serves a consumer's incremental fetch from the changed partitions of its session (ADR 28).</summary>
internal sealed class SessionReads(ReplicaManager replicas, FetchAccess access)
{
    /// <summary>A wait for more bytes would read the same records again at each change.</summary>
    public static bool CanServe(in FetchParams request) => request is { IsFollower: false, MinBytes: <= 1 };

    public async ValueTask<List<FetchedPartition>> ReadAsync(
        FetchSession session, FetchParams request, RequestContext context)
    {
        var deadlineMs = replicas.Timers.NowMs + request.MaxWaitMs;
        while (true)
        {
            var unread = TakeUnread(session, request);
            var targets = unread.ConvertAll(static partition => partition.Target);
            var allowed = access.Allowed(targets, context, isFollower: false, out var denied);
            var fetched = await replicas.ReadAsync(allowed, request with { MinBytes = 0 });
            var leftMs = deadlineMs - replicas.Timers.NowMs;
            var hasNothingToAwait = session.PartitionCount == (denied?.Count ?? 0);
            if (leftMs <= 0 || hasNothingToAwait || DelayedFetch.IsEnough(fetched, request.MinBytes))
                return denied is null ? fetched : [.. fetched, .. denied];
            var wait = new NewsWait(replicas.Time);
            replicas.Timers.Schedule(wait, leftMs);
            session.WakeOnChange(wait.OnNews);
            await wait.Ended;
        }
    }

    // A partition stays in the session's list until the consumer has all of it, even if a read fails or has no room.
    private List<ConsumedPartition> TakeUnread(FetchSession session, FetchParams request)
    {
        var changed = session.TakeChanged();
        changed.RemoveAll(consumed =>
        {
            if (replicas.Find(consumed.Target) is not { } partition)
                return false;
            partition.FetchWatchers.Watch(consumed);
            return partition.IsConsumed(consumed, request);
        });
        session.Keep(changed);
        return changed;
    }
}
