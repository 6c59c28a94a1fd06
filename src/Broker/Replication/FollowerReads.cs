using System.Runtime.InteropServices;
using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>Serves the fetches of followers: reads those partitions of a session that have news, and waits for news when there is
/// none.</summary>
internal sealed class FollowerReads(ReplicaManager replicas)
{
    private readonly TimingWheel _timers = replicas.Timers;

    /// <summary>Reads as soon as there are enough bytes or other news, or when the request's time is over.</summary>
    /// <param name="session">The follower's session, which has taken over what the request says.</param>
    /// <param name="request">What holds for the whole fetch.</param>
    /// <param name="isFull">True when the follower must be told of every partition.</param>
    public async ValueTask<List<FetchedPartition>> ReadAsync(ReplicaSession session, FetchParams request, bool isFull)
    {
        var cannotWait = isFull || request.MaxWaitMs <= 0;
        if (isFull)
            replicas.Polls.Add(session);
        var startMs = _timers.NowMs;
        var hasWaited = false;
        while (true)
        {
            var leadMs = hasWaited ? ReplicaSession.WatermarkLeadMs : 0;
            session.ListDueWatermarks(cannotWait ? long.MaxValue : replicas.NowMs + leadMs);
            var taken = session.Take();
            var deadlineMs = session.DeadlineMs(startMs, request.MaxWaitMs);
            if (replicas.IsAnyDiskSlow && replicas.FindBlocking(taken.Select(static one => one.Target), request) is { } slow)
                await slow.Io.ToReadThread();
            var fetched = Read(session, taken, request, mayPostpone: !cannotWait);
            var lingers = !cannotWait && !hasWaited && replicas.Linger?.ShouldLinger(session, fetched) == true;
            var isComplete = cannotWait || DelayedFetch.IsEnough(fetched, request.MinBytes) || _timers.NowMs >= deadlineMs;
            if (isComplete && !lingers)
            {
                replicas.Linger?.OnResponse(session, fetched);
                return fetched;
            }
            DelayedFetch.Release(fetched);
            await (lingers ? WhenNextIntervalAsync() : WhenNewsAsync(session, deadlineMs));
            // What the follower holds has been counted. What was read before is read again as long as the follower has to be told of it.
            request = request.Waiting();
            hasWaited = true;
        }
    }

    private Task WhenNextIntervalAsync()
    {
        var wait = new NewsWait(replicas.Time);
        replicas.Linger!.WakeInNextInterval(wait.OnNews);
        return wait.Ended;
    }

    private Task WhenNewsAsync(ReplicaSession session, long deadlineMs)
    {
        var wait = new NewsWait(replicas.Time);
        _timers.Schedule(wait, session.BeginWait(replicas.NowMs, maxWaitMs: deadlineMs - _timers.NowMs));
        session.WakeOnNews(wait.OnNews);
        return wait.Ended;
    }

    // In order until the request's bytes are used up. Who had to stand back goes first the next time.
    private List<FetchedPartition> Read(ReplicaSession session, List<SessionPartition> taken, in FetchParams request, bool mayPostpone)
    {
        var nowMs = replicas.NowMs;
        var fetched = new List<FetchedPartition>();
        List<SessionPartition>? served = null;
        var left = request.MaxBytes;
        foreach (var partition in taken)
        {
            // What a follower says of its log cannot wait for the next response.
            var isNamed = partition.TakeNamed();
            if (left == 0 && !isNamed)
            {
                session.Keep(partition);
                continue;
            }
            var hosted = replicas.Find(partition.Target);
            hosted?.Followers.Watch(partition);
            var canPostpone = mayPostpone && hosted is { PostponesWatermarks: true } && !partition.IsWatermarkDue;
            if (canPostpone && TrySettle(hosted!, partition, request, nowMs))
                continue;
            var read = Read(hosted, partition, request, left);
            var hasRecords = read.Data.Records.SizeInBytes > 0;
            var isCaughtUp = !hasRecords && hosted is not null && IsCaughtUp(hosted, partition, read.Data);
            var knowsWatermark = partition.Knows(read.Data.HighWatermark);
            if (isCaughtUp && !knowsWatermark && canPostpone)
            {
                partition.OnWatermarkMoved(nowMs);
                continue;
            }
            fetched.EnsureCapacity(taken.Count);
            fetched.Add(read);
            left = Math.Max(0, left - read.Data.Records.SizeInBytes);
            if (hasRecords)
                (served ??= new(taken.Count)).Add(partition);
            else if (!isCaughtUp || !knowsWatermark)
                session.Keep(partition);
        }
        session.Keep(CollectionsMarshal.AsSpan(served));
        return fetched;
    }

    // Most fetches only confirm the records of the last response.
    private static bool TrySettle(Partition hosted, SessionPartition partition, in FetchParams request, long nowMs)
    {
        if (request.CountsFor is not { } replica)
            return false;
        if (!hosted.TryCountCaughtUpFetch(partition.Target, replica with { Contact = partition.Contact }))
            return false;
        if (!partition.Knows(hosted.Log.HighWatermark))
            partition.OnWatermarkMoved(nowMs);
        return true;
    }

    private static FetchedPartition Read(Partition? hosted, SessionPartition partition, FetchParams request, int left)
    {
        if (request.CountsFor is { } replica)
            request = request with { CountsFor = replica with { Contact = partition.Contact } };
        var target = partition.Target;
        return new(target, ReplicaManager.Read(hosted, target, request, left, minOneMessage: left == request.MaxBytes));
    }

    // Whether the follower has everything, except perhaps the high watermark.
    private static bool IsCaughtUp(Partition hosted, SessionPartition partition, FetchResponse.PartitionData read) => read.ErrorCode == ErrorCode.None
        && !read.HasDivergingEpoch
        && read.LogStartOffset <= Math.Max(0, partition.Target.LogStartOffset)
        && hosted.IsSettled(partition.BrokerId, partition.Target.FetchOffset);
}
