using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V2.Instances;

/// <summary>
/// What was fetched for a client, what it was given of that, and so where it stands: behind the last record that it was
/// given, not behind the last one that was fetched.
/// </summary>
internal sealed class Deliveries
{
    private readonly LinkedList<ConsumeResult> _fetched = new();
    private readonly List<ConsumeResult> _taken = [];
    private readonly Dictionary<TopicPartition, long> _soughtOver = [];
    private readonly Dictionary<TopicPartition, OffsetAndMetadata> _delivered = [];

    // Partitions of a previous owner's last response, which may or may not have reached the client.
    private readonly HashSet<TopicPartition> _inDoubt = [];

    // Partitions that the current response may contain.
    private readonly HashSet<TopicPartition> _responding = [];

    /// <summary>True if the client may have received more than <see cref="Delivered"/>.</summary>
    public bool IsInDoubt => _inDoubt.Count > 0;

    /// <summary>True when something was delivered since the last commit.</summary>
    public bool HasUncommitted { get; private set; }

    /// <summary>True when a record is at hand.</summary>
    public bool HasFetched => _fetched.Count > 0;

    /// <summary>True when the answer holds records of partitions that were taken away since: these come again from where the
    /// group has committed, and must not be added to it a second time.</summary>
    public bool IsCutShort { get; private set; }

    /// <summary>The next record to deliver.</summary>
    public ConsumeResult First => _fetched.First!.Value;

    /// <summary>What a commit of everything delivered commits.</summary>
    public IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> Delivered => _delivered;

    public void Add(IReadOnlyList<ConsumeResult> records)
    {
        foreach (var record in records)
            _fetched.AddLast(record);
    }

    /// <summary>Takes the first record for the answer. It counts as delivered when that has arrived.</summary>
    public void Take()
    {
        _taken.Add(First);
        _fetched.RemoveFirst();
    }

    /// <summary>Marks the positions that the current response may advance. False if they are all marked.</summary>
    public bool MarkResponse()
    {
        var before = _responding.Count;
        TopicPartition? previous = null;
        foreach (var record in _taken.Concat(_fetched))
        {
            if (record.TopicPartition != previous)
                _responding.Add(record.TopicPartition);
            previous = record.TopicPartition;
        }
        return _responding.Count > before;
    }

    /// <summary>Ends the doubt with an explicit commit. Returns the offsets that are beyond their positions.</summary>
    public List<(TopicPartition Partition, long Offset)> Confirm(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        var ahead = new List<(TopicPartition, long)>();
        foreach (var (partition, committed) in offsets)
        {
            if (_inDoubt.Remove(partition) && committed.Offset > _delivered[partition].Offset)
                ahead.Add((partition, committed.Offset));
        }
        return ahead;
    }

    /// <summary>The client got the answer.</summary>
    public void Arrived()
    {
        foreach (var record in _taken)
            _delivered[record.TopicPartition] = new OffsetAndMetadata(record.Offset + 1, record.LeaderEpoch);
        HasUncommitted |= _taken.Count > 0;
        // The client's next commit refers to this response.
        if (_taken.Count > 0)
            _inDoubt.Clear();
        EndAnswer();
    }

    /// <summary>The client has gone before the answer was written: its records come again with the next one.</summary>
    public void TakeBack()
    {
        for (var i = _taken.Count - 1; i >= 0; i--)
            _fetched.AddFirst(_taken[i]);
        EndAnswer();
    }

    private void EndAnswer()
    {
        _taken.Clear();
        _responding.Clear();
        IsCutShort = false;
    }

    /// <summary>The client goes on at another offset.</summary>
    /// <param name="partition">Where.</param>
    /// <param name="offset">Offset of the next record.</param>
    /// <param name="soughtOver">See <see cref="StoredPosition"/>.</param>
    public void MoveTo(TopicPartition partition, long offset, long? soughtOver)
    {
        DropFetched(one => one == partition);
        _delivered[partition] = new OffsetAndMetadata(offset);
        _inDoubt.Remove(partition);
        _soughtOver.Remove(partition);
        if (soughtOver is { } committed)
            _soughtOver[partition] = committed;
    }

    /// <summary>Goes on where another process left off.</summary>
    /// <param name="partition">Where.</param>
    /// <param name="position">What it has left.</param>
    /// <param name="committed">What the group has committed, or -1.</param>
    public void Resume(TopicPartition partition, StoredPosition position, long committed)
    {
        MoveTo(partition, position.Offset, position.SoughtOver);
        HasUncommitted |= position.Offset != committed;
        if (position.IsInDoubt)
            _inDoubt.Add(partition);
    }

    /// <summary>These offsets were committed.</summary>
    public void Committed(IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        foreach (var (partition, offset) in offsets)
        {
            if (_soughtOver.ContainsKey(partition))
                _soughtOver[partition] = offset.Offset;
        }
        if (ReferenceEquals(offsets, _delivered))
            HasUncommitted = false;
    }

    /// <summary>Forgets what concerns partitions that the client no longer reads.</summary>
    public void Drop(Func<TopicPartition, bool> isGone)
    {
        DropFetched(isGone);
        IsCutShort |= _taken.RemoveAll(record => isGone(record.TopicPartition)) > 0;
        foreach (var partition in _delivered.Keys.Where(isGone).ToList())
        {
            _delivered.Remove(partition);
            _inDoubt.Remove(partition);
            _soughtOver.Remove(partition);
        }
        HasUncommitted &= _delivered.Count > 0;
    }

    /// <summary>Where the client stands in a partition, or null when that is not known yet.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="fetchedUpTo">Offset behind the last record that was fetched, or null.</param>
    public StoredPosition? PositionOf(TopicPartition partition, long? fetchedUpTo)
    {
        var offset = _delivered.TryGetValue(partition, out var delivered) ? delivered.Offset
            : FirstPendingOf(partition) ?? fetchedUpTo;
        return offset is not { } known ? null : new StoredPosition(partition.Topic, partition.Partition, known,
            _soughtOver.TryGetValue(partition, out var committed) ? committed : null)
        {
            IsInDoubt = _inDoubt.Contains(partition) || _responding.Contains(partition),
        };
    }

    private long? FirstPendingOf(TopicPartition partition)
    {
        foreach (var record in _taken.Concat(_fetched))
        {
            if (record.TopicPartition == partition)
                return record.Offset;
        }
        return null;
    }

    private void DropFetched(Func<TopicPartition, bool> isGone)
    {
        for (var node = _fetched.First; node is not null;)
        {
            var next = node.Next;
            if (isGone(node.Value.TopicPartition))
                _fetched.Remove(node);
            node = next;
        }
    }
}
