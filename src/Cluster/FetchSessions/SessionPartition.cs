using Platform.Cluster.Replication;

namespace Platform.Cluster.FetchSessions;

/// <summary>A partition in the session of a follower: what is asked for, and what was told.</summary>
public sealed class SessionPartition
{
    private readonly ReplicaSession _session;
    private long _highWatermark = -1;
    private long _logStartOffset = -1;

    internal SessionPartition(ReplicaSession session, FetchTarget target)
    {
        (_session, Target) = (session, target);
        Contact = session.Contact.OfPartition();
    }

    /// <summary>What the follower asks for.</summary>
    public FetchTarget Target { get; internal set; }

    /// <summary>The follower.</summary>
    public int BrokerId => _session.BrokerId;

    /// <summary>When it was last heard of.</summary>
    public FollowerContact Contact { get; }

    /// <summary>False once the follower has given the partition up, or the session has ended.</summary>
    public bool IsAsked { get; private set; } = true;

    internal bool IsListed { get; set; }

    internal bool IsNamed { get; set; }

    /// <summary>When a postponed high watermark must be sent. Guarded by the session's lock.</summary>
    internal long? WatermarkDueMs { get; set; }

    /// <summary>Whether the next response must have the high watermark, even without records.</summary>
    public bool IsWatermarkDue { get; internal set; }

    /// <summary>Whether a response has had this high watermark, and the follower has not reported a lower one. Apache Kafka's followers report none.</summary>
    public bool Knows(long highWatermark) => highWatermark == _highWatermark && highWatermark <= Target.HighWatermark;

    /// <summary>True when the follower has said something of it since the last call.</summary>
    public bool TakeNamed()
    {
        var wasNamed = IsNamed;
        IsNamed = false;
        return wasNamed;
    }

    /// <summary>Something has happened to the partition that its follower may want to know. Not to be called under a lock that reading
    /// takes.</summary>
    public void OnNews() => _session.OnNews(this);

    /// <summary>The follower learns the high watermark with the partition's next records, or within <see cref="ReplicaSession.WatermarkDelayMs"/>.</summary>
    public void OnWatermarkMoved(long nowMs) => _session.Postpone(this, nowMs);

    internal void Leave()
    {
        IsAsked = false;
        Contact.Leave();
    }

    /// <summary>Remembers what is about to be told; false when the follower knows all of it already.</summary>
    internal bool Differs(FetchResponse.PartitionData data)
    {
        var differs = data.Records.SizeInBytes > 0
            || data.HighWatermark != _highWatermark
            || data.LogStartOffset != _logStartOffset
            || IsBehind(data)
            || data.HasDivergingEpoch
            || data.ErrorCode != ErrorCode.None;
        // After an error everything is told again.
        _highWatermark = data.ErrorCode == ErrorCode.None ? data.HighWatermark : -1;
        _logStartOffset = data.LogStartOffset;
        IsWatermarkDue = false;
        // A partition with records is read again by the next fetch, which postpones a later high watermark again.
        if (data.Records.SizeInBytes > 0)
            WatermarkDueMs = null;
        return differs;
    }

    // It was told already, but a follower whose leader epoch had just ended does not take an answer over, and says so by what it asks with.
    private bool IsBehind(FetchResponse.PartitionData data) =>
        data.HighWatermark > Target.HighWatermark || (Target.LogStartOffset >= 0 && data.LogStartOffset > Target.LogStartOffset);
}
