namespace Platform.Cluster.FetchSessions;

/// <summary>A partition in a consumer's fetch session. The session's lock guards its state.</summary>
public sealed class ConsumedPartition
{
    private readonly FetchSession _session;
    private long _highWatermark = -1;
    private long _logStartOffset = -1;

    internal ConsumedPartition(FetchSession session, FetchTarget target)
    {
        _session = session;
        Target = target;
    }

    /// <summary>The consumer's latest request for this partition.</summary>
    public FetchTarget Target { get; internal set; }

    /// <summary>False once the consumer has removed the partition, or the session has ended.</summary>
    public bool IsInSession { get; internal set; } = true;

    /// <summary>The object that calls <see cref="OnChanged"/>, so that it registers this partition only once.</summary>
    public object? Notifier { get; set; }

    /// <summary>True while the next read includes this partition.</summary>
    internal bool IsListed { get; set; }

    /// <summary>Partitions are read in this order.</summary>
    internal long Turn { get; set; }

    /// <summary>Makes the next read include this partition, and wakes a waiting fetch.</summary>
    public void OnChanged() => _session.OnChanged(this);

    /// <summary>True if the partition's last response had these offsets.</summary>
    public bool Knows(long highWatermark, long logStartOffset) =>
        highWatermark == _highWatermark && logStartOffset == _logStartOffset;

    internal bool Differs(FetchResponse.PartitionData data) =>
        data.Records.SizeInBytes > 0
        || !Knows(data.HighWatermark, data.LogStartOffset)
        || IsBehind(data)
        || data.PreferredReadReplica >= 0
        || data.HasDivergingEpoch
        || data.ErrorCode != ErrorCode.None;

    internal void OnSent(FetchResponse.PartitionData data)
    {
        // After an error, everything is sent again.
        _highWatermark = data.ErrorCode == ErrorCode.None ? data.HighWatermark : -1;
        _logStartOffset = data.LogStartOffset;
    }

    // Followers with old Fetch versions also have such sessions, and ignore a response of an earlier leader epoch.
    private bool IsBehind(FetchResponse.PartitionData data) =>
        data.HighWatermark > Target.HighWatermark
        || (Target.LogStartOffset >= 0 && data.LogStartOffset > Target.LogStartOffset);
}
