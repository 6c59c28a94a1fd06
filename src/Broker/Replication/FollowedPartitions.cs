namespace Platform.Broker.Replication;

/// <summary>The partitions of a fetcher, and which of them its loop must look at: a fetch costs as much as has changed since the last one,
/// however many there are. Changed by the metadata publisher, emptied by the loop.</summary>
internal sealed class FollowedPartitions
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TopicPartition, FollowedPartition> _partitions = [];
    private List<FollowedPartition> _changed = [];

    /// <summary>True when there are none.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _partitions.Count == 0;
        }
    }

    /// <summary>The largest lag of a partition, in records.</summary>
    public long MaxLag
    {
        get
        {
            lock (_lock)
                return _partitions.Values.Select(followed => followed.Follower.Lag).DefaultIfEmpty().Max();
        }
    }

    /// <summary>Takes a partition on, or notes its leader's new epoch; false when that is known.</summary>
    public bool Add(FollowedPartition followed)
    {
        lock (_lock)
        {
            if (_partitions.TryGetValue(followed.Id.TopicPartition, out var known))
            {
                if (known.Partition == followed.Partition && known.Follower.LeaderEpoch == followed.Follower.LeaderEpoch)
                {
                    // A change of the ISR can stop the fetches of a stalled replica.
                    if (known.Partition.Io.Directory.HasStalled)
                        _changed.Add(known);
                    return false;
                }
                GiveUp(known);
            }
            _partitions[followed.Id.TopicPartition] = followed;
            _changed.Add(followed);
            followed.Partition.StartListener = () => Touch(followed);
            return true;
        }
    }

    /// <summary>Gives a partition up.</summary>
    public void Remove(TopicIdPartition partition)
    {
        lock (_lock)
            if (_partitions.TryGetValue(partition.TopicPartition, out var known) && known.Id == partition)
            {
                _partitions.Remove(partition.TopicPartition);
                GiveUp(known);
            }
    }

    /// <summary>Has the loop look at a partition.</summary>
    public void Touch(FollowedPartition followed)
    {
        lock (_lock)
            _changed.Add(followed);
    }

    /// <summary>What has changed since the last call, in order.</summary>
    public List<FollowedPartition> TakeChanged()
    {
        lock (_lock)
        {
            var changed = _changed;
            _changed = new(changed.Count);
            return changed;
        }
    }

    private void GiveUp(FollowedPartition followed)
    {
        followed.IsGivenUp = true;
        _changed.Add(followed);
    }
}
