namespace Platform.Cluster.FetchSessions;

/// <summary>What the broker remembers of a consumer between fetches, so that both sides speak only of
/// partitions that changed (KIP-227). Its <see cref="FetchSessionCache"/> holds <see cref="Sync"/> to use it.</summary>
public sealed class FetchSession
{
    /// <summary>
    /// A fetch reads all partitions after this time, and otherwise only the changed ones. That finds what no partition
    /// reports, such as a deleted ACL or a failed log directory.
    /// </summary>
    public const int FullReadIntervalMs = 500;

    private readonly Dictionary<PartitionKey, ConsumedPartition> _byKey = [];
    private List<ConsumedPartition> _listed = [];
    private long _lastTurn;
    private long _nextFullReadMs = long.MinValue;
    private bool _hasChanged;
    private Action? _wake;

    internal FetchSession(int id, bool usesTopicIds, long nowMs)
    {
        Id = id;
        UsesTopicIds = usesTopicIds;
        LastUsedMs = nowMs;
    }

    internal Lock Sync { get; } = new();

    /// <summary>Number that the client sends.</summary>
    public int Id { get; }

    /// <summary>Epoch that the next request must carry.</summary>
    public int NextEpoch { get; private set; } = 1;

    /// <summary>Requests name topics by id, which may not change within a session.</summary>
    public bool UsesTopicIds { get; }

    /// <summary>Partitions in the session.</summary>
    public int PartitionCount => _byKey.Count;

    /// <summary>When the session was last used, in ms.</summary>
    public long LastUsedMs { get; private set; }

    /// <summary>The partitions that have changed or were named or kept since the last call, in their turn.</summary>
    public List<ConsumedPartition> TakeChanged()
    {
        lock (Sync)
        {
            var taken = _listed;
            _listed = new(taken.Count);
            _hasChanged = false;
            _wake = null;
            foreach (var partition in taken)
                partition.IsListed = false;
            taken.RemoveAll(static partition => !partition.IsInSession);
            taken.Sort(static (first, second) => first.Turn.CompareTo(second.Turn));
            return taken;
        }
    }

    /// <summary>Makes the next read include these partitions, even if they do not change.</summary>
    public void Keep(List<ConsumedPartition> partitions)
    {
        lock (Sync)
            partitions.ForEach(List);
    }

    /// <summary>Calls once when a partition changes, and at once if one has since <see cref="TakeChanged"/>.</summary>
    public void WakeOnChange(Action wake)
    {
        lock (Sync)
        {
            if (!_hasChanged)
            {
                _wake = wake;
                return;
            }
        }
        wake();
    }

    internal void OnChanged(ConsumedPartition partition)
    {
        Action? wake;
        lock (Sync)
        {
            List(partition);
            _hasChanged = true;
            wake = _wake;
            _wake = null;
        }
        wake?.Invoke();
    }

    /// <summary>Returns true if the fetch that begins now must read all partitions.</summary>
    internal bool TryStartFullRead(long nowMs)
    {
        if (nowMs < _nextFullReadMs)
            return false;
        _nextFullReadMs = nowMs + FullReadIntervalMs;
        return true;
    }

    internal void Close()
    {
        lock (Sync)
        {
            foreach (var partition in _byKey.Values)
                partition.IsInSession = false;
        }
    }

    /// <summary>Takes over what a request adds, changes and forgets, and moves to the next epoch.</summary>
    internal void Update(FetchRequest request, long nowMs)
    {
        foreach (var topic in request.Topics)
            foreach (var partition in topic.Partitions)
                AddOrUpdate(FetchTarget.From(topic, partition));
        foreach (var forgotten in request.ForgottenTopicsData)
            foreach (var partition in forgotten.Partitions)
                Remove(new PartitionKey(forgotten.Topic, forgotten.TopicId, partition));
        if (request.ForgottenTopicsData.Count > 0)
            _listed.RemoveAll(static partition => !partition.IsInSession);
        LastUsedMs = nowMs;
    }

    /// <summary>The epoch after this one; wraps to 1, since 0 and -1 have meanings of their own.</summary>
    internal void AdvanceEpoch() => NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;

    /// <summary>Everything to read, in the session's rotation.</summary>
    internal List<FetchTarget> Targets()
    {
        lock (Sync)
            return [.. _byKey.Values.OrderBy(static one => one.Turn).Select(static one => one.Target)];
    }

    /// <summary>Adds a partition of a full fetch.</summary>
    internal void AddOrUpdate(FetchTarget target)
    {
        var key = PartitionKey.Of(target);
        if (_byKey.TryGetValue(key, out var partition))
            partition.Target = target;
        else
            _byKey[key] = partition = new ConsumedPartition(this, target) { Turn = ++_lastTurn };
        List(partition);
    }

    /// <summary>Remembers what is about to be sent; false when the client knows all of it already.</summary>
    internal bool MustSend(FetchTarget target, FetchResponse.PartitionData data)
    {
        if (!_byKey.TryGetValue(PartitionKey.Of(target), out var partition))
            return true;
        if (!partition.Differs(data))
            return false;
        partition.OnSent(data);
        List(partition);
        // A partition with records goes to the end, so that a small fetch.max.bytes starves none.
        if (data.Records.SizeInBytes > 0)
            partition.Turn = ++_lastTurn;
        return true;
    }

    private void List(ConsumedPartition partition)
    {
        if (partition.IsListed)
            return;
        partition.IsListed = true;
        _listed.Add(partition);
    }

    private void Remove(PartitionKey key)
    {
        if (_byKey.Remove(key, out var partition))
            partition.IsInSession = false;
    }

    private readonly record struct PartitionKey(string Topic, Uuid TopicId, int Partition)
    {
        public static PartitionKey Of(FetchTarget target) => new(target.Topic, target.TopicId, target.Partition);
    }
}
