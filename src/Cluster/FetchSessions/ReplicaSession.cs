using Platform.Cluster.Replication;

namespace Platform.Cluster.FetchSessions;

/// <summary>
/// What a leader remembers of one follower between its fetches (KIP-227), and which partitions have news for it. Only those are read, so that a
/// fetch costs as much as has happened since the last one, however many partitions there are.
/// </summary>
/// <param name="id">Number that the follower sends.</param>
/// <param name="brokerId">The follower.</param>
public sealed class ReplicaSession(int id, int brokerId)
{
    /// <summary>
    /// The longest time for which a new high watermark waits for the partition's next records. A response of its own doubles the work for a
    /// record. Kafka's followers can wait as long (<c>replica.fetch.wait.max.ms</c>).
    /// </summary>
    public const int WatermarkDelayMs = 500;

    /// <summary>
    /// A response that is sent anyway takes along the high watermarks that are due within this time. A quiet session then needs few
    /// responses, and a busy one has no bursts that delay records.
    /// </summary>
    public const int WatermarkLeadMs = 100;

    /// <summary>The longest wait of a fetch while the follower is expected to add a partition.</summary>
    public const int ShortPollMs = 10;

    /// <summary>For how long a follower is expected to add a partition. It applies new metadata much sooner.</summary>
    public const int ShortPollPeriodMs = 500;

    // In the order of the due times. An entry is stale if the partition has another due time by now.
    private readonly Queue<(SessionPartition Partition, long DueMs)> _postponed = new();
    private readonly Dictionary<(Uuid TopicId, int Partition), SessionPartition> _partitions = [];
    private readonly Lock _lock = new();
    private List<SessionPartition> _listed = [];
    private Action? _wake;
    private bool _hasNews;
    private bool _isClosed;

    // When the waiting fetch reads again by itself; the smallest number while a fetch is reading.
    private long _waitEndsAtMs = long.MinValue;
    private long _brokerEpoch = -1;
    private long _shortPollsUntilMs = long.MinValue;

    /// <summary>Number that the follower sends.</summary>
    public int Id => id;

    /// <summary>The follower.</summary>
    public int BrokerId => brokerId;

    /// <summary>Epoch that the next request must carry.</summary>
    public int NextEpoch { get; private set; } = 1;

    /// <summary>When it was last heard of.</summary>
    public FollowerContact Contact { get; } = new();

    /// <summary>Until when a fetch may wait for more records, because the last response had only a few.</summary>
    public TimeSpan LingersUntil { get; set; }

    /// <summary>Partitions in the session.</summary>
    public int PartitionCount => _partitions.Count;

    /// <summary>True once the session cache has dropped or replaced this session.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>Ends the wait of the current fetch, and shortens those of the next period.</summary>
    public void ShortenPolls(long nowMs)
    {
        Action? wake;
        lock (_lock)
        {
            _shortPollsUntilMs = nowMs + ShortPollPeriodMs;
            _hasNews = true;
            (wake, _wake) = (_wake, null);
        }
        wake?.Invoke();
    }

    /// <summary>When a fetch that arrived at <paramref name="startMs"/> must get its response.</summary>
    public long DeadlineMs(long startMs, long maxWaitMs)
    {
        var isShort = startMs < Volatile.Read(ref _shortPollsUntilMs);
        return startMs + (isShort ? Math.Min(maxWaitMs, ShortPollMs) : maxWaitMs);
    }

    /// <summary>Takes over what a request adds, changes and forgets.</summary>
    public void Update(FetchRequest request, long nowMs)
    {
        Contact.OnFetch(nowMs);
        lock (_lock)
        {
            foreach (var topic in request.Topics)
                foreach (var partition in topic.Partitions)
                    Ask(FetchTarget.From(topic, partition));
            foreach (var topic in request.ForgottenTopicsData)
                foreach (var partition in topic.Partitions)
                    Forget((topic.TopicId, partition));
            // What it said of its logs counts for the broker that it was then (KIP-903): all of it counts again.
            if (_brokerEpoch != request.ReplicaState.ReplicaEpoch)
                foreach (var target in _partitions.Values.Select(static partition => partition.Target).ToList())
                    Ask(target);
            _brokerEpoch = request.ReplicaState.ReplicaEpoch;
        }
    }

    /// <summary>The partitions to read: those that the follower named, that have news, or that were kept. News that comes from now on is
    /// listed again.</summary>
    public List<SessionPartition> Take()
    {
        lock (_lock)
        {
            var taken = _listed;
            _listed = new(taken.Count);
            _hasNews = false;
            _waitEndsAtMs = long.MinValue;
            foreach (var partition in taken)
                partition.IsListed = false;
            taken.RemoveAll(static partition => !partition.IsAsked);
            return taken;
        }
    }

    /// <summary>Makes the next read include the partitions whose postponed high watermark is due.</summary>
    public void ListDueWatermarks(long nowMs)
    {
        lock (_lock)
        {
            while (_postponed.TryPeek(out var entry) && entry.DueMs <= nowMs)
            {
                _postponed.Dequeue();
                if (entry.Partition.WatermarkDueMs != entry.DueMs)
                    continue;
                entry.Partition.WatermarkDueMs = null;
                entry.Partition.IsWatermarkDue = true;
                List(entry.Partition);
            }
        }
    }

    /// <summary>Returns for how long a fetch may wait for news before a postponed high watermark is due.</summary>
    public long BeginWait(long nowMs, long maxWaitMs)
    {
        lock (_lock)
        {
            while (_postponed.TryPeek(out var stale) && stale.Partition.WatermarkDueMs != stale.DueMs)
                _postponed.Dequeue();
            if (_postponed.TryPeek(out var next))
                maxWaitMs = Math.Min(maxWaitMs, Math.Max(1, next.DueMs - nowMs));
            _waitEndsAtMs = nowMs + maxWaitMs;
            return maxWaitMs;
        }
    }

    /// <summary>The next fetch reads these partitions, even if they do not change.</summary>
    public void Keep(params ReadOnlySpan<SessionPartition> partitions)
    {
        lock (_lock)
        {
            foreach (var partition in partitions)
                List(partition);
        }
    }

    /// <summary>Calls once when there is news, at once if some came since <see cref="Take"/>.</summary>
    public void WakeOnNews(Action wake)
    {
        lock (_lock)
        {
            if (!_hasNews)
            {
                _wake = wake;
                return;
            }
        }
        wake();
    }

    /// <summary>The response to what was read: for a session that goes on, only what the follower does not know yet.</summary>
    internal FetchResponse Answer(List<FetchedPartition> fetched, bool isFull)
    {
        lock (_lock)
            fetched.RemoveAll(read => !MustSend(read) && !isFull);
        return FetchResponses.Of(fetched, id);
    }

    /// <summary>Applies an incremental request. Returns false if it has the wrong epoch, or the session was just closed.</summary>
    internal bool TryContinue(FetchRequest request, long nowMs)
    {
        lock (_lock)
        {
            if (_isClosed || request.SessionEpoch != NextEpoch)
                return false;
            Update(request, nowMs);
            NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;
            return true;
        }
    }

    /// <summary>Lets the partitions know that they need not tell this session any more.</summary>
    internal void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            foreach (var partition in _partitions.Values)
                partition.Leave();
        }
    }

    internal List<FetchTarget> Targets()
    {
        lock (_lock)
            return [.. _partitions.Values.Select(static partition => partition.Target)];
    }

    internal void OnNews(SessionPartition partition)
    {
        Action? wake;
        lock (_lock)
        {
            List(partition);
            _hasNews = true;
            (wake, _wake) = (_wake, null);
        }
        wake?.Invoke();
    }

    internal void Postpone(SessionPartition partition, long nowMs)
    {
        Action? wake;
        lock (_lock)
        {
            if (partition.WatermarkDueMs is not null)
                return;
            var dueMs = nowMs + WatermarkDelayMs;
            partition.WatermarkDueMs = dueMs;
            _postponed.Enqueue((partition, dueMs));
            if (_waitEndsAtMs <= dueMs)
                return;
            // A waiting fetch must shorten its timer.
            _hasNews = true;
            (wake, _wake) = (_wake, null);
        }
        wake?.Invoke();
    }

    private bool MustSend(in FetchedPartition read) =>
        !_partitions.TryGetValue((read.Target.TopicId, read.Target.Partition), out var partition)
        || partition.Differs(read.Data);

    private void Ask(FetchTarget target)
    {
        var key = (target.TopicId, target.Partition);
        if (_partitions.TryGetValue(key, out var partition))
            partition.Target = target;
        else
            _partitions[key] = partition = new SessionPartition(this, target);
        partition.IsNamed = true;
        List(partition);
    }

    private void Forget((Uuid, int) key)
    {
        if (_partitions.Remove(key, out var partition))
            partition.Leave();
    }

    private void List(SessionPartition partition)
    {
        if (partition.IsListed)
            return;
        partition.IsListed = true;
        _listed.Add(partition);
    }
}
