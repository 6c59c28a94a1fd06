using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;

namespace Platform.Broker.Replication;

/// <summary>A partition in the hands of a fetcher, in one epoch of its leader.</summary>
internal sealed class FollowedPartition(Partition partition, FollowerReplica follower)
{
    // A throttle may be lifted at any time.
    private const long MaxThrottleMs = 500;
    private const long WriteInFlightMs = 10;
    private const long StalledMs = 500;

    private volatile bool _isGivenUp;
    private volatile bool _isAppending;

    /// <summary>The partition with its log.</summary>
    public Partition Partition { get; } = partition;

    /// <summary>What to ask for, and when.</summary>
    public FollowerReplica Follower { get; } = follower;

    /// <summary>Which partition.</summary>
    public TopicIdPartition Id => Partition.Id;

    /// <summary>How leaders name it.</summary>
    public (Uuid TopicId, int Partition) Key => (Id.TopicId, Id.Partition);

    /// <summary>True when it is led here, by another broker, or in a new epoch.</summary>
    public bool IsGivenUp
    {
        get => _isGivenUp;
        set => _isGivenUp = value;
    }

    /// <summary>True while a thread of the log directory owns the follower's state, to append a response.</summary>
    public bool IsAppending
    {
        get => _isAppending;
        set => _isAppending = value;
    }

    /// <summary>True if the fetcher did not wait for the last such append.</summary>
    public bool WasAppendLate { get; set; }

    /// <summary>When it may be asked for, in ms; the largest number when only a new epoch can help.</summary>
    public long DueMs(long nowMs)
    {
        if (IsAppending || Follower.IsFenced)
            return long.MaxValue;
        // The replica stays out of the ISR until its disk has recovered, unless producers need it.
        if (Partition.IsSpareFollower && Partition.Io.Directory.HasStalled)
            return nowMs + StalledMs;
        // The log end offset is not final yet.
        if (Partition.IsWriting)
            return nowMs + (Partition.Io.IsSlow ? StalledMs : WriteInFlightMs);
        return Math.Max(Follower.RetryAtMs, nowMs + ThrottledMs);
    }

    // One that has caught up is never kept from fetching: it may be in sync, and then producers wait for it.
    private long ThrottledMs => Follower.Lag == 0 ? 0 : Math.Min(MaxThrottleMs, Partition.FollowerDelayMs);

    /// <summary>What to ask for now.</summary>
    public FetchTarget Target(int maxBytes)
    {
        var log = Partition.Followed;
        var next = FollowerReplica.Next(log);
        return new FetchTarget(Id.Topic, Id.TopicId, Id.Partition, next.Offset, maxBytes, Follower.LeaderEpoch,
            next.LastFetchedEpoch, Partition.ReportLogStart(), log.HighWatermark);
    }
}
