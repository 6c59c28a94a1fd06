namespace Platform.Operations.Balancing;

/// <summary>The input of <see cref="BalancerPolicy"/>.</summary>
/// <param name="Brokers">The brokers that are registered or host a replica.</param>
/// <param name="Partitions">All partitions.</param>
/// <param name="IsDiskUsageFresh">False while removed replicas may still occupy their disks.</param>
internal sealed record BalancerFacts(
    IReadOnlyList<BrokerFacts> Brokers, IReadOnlyList<PartitionFacts> Partitions, bool IsDiskUsageFresh = true)
{
    /// <summary>The number of reassignments in progress that the balancer has started.</summary>
    public int OwnedReassignments { get; init; }
}

/// <param name="Id">The broker's id.</param>
/// <param name="Rack">The broker's rack, or null.</param>
/// <param name="IsUp">False if the broker is fenced, shutting down or not registered.</param>
/// <param name="UnchangedMs">The time since the broker came up, went down or lost a log directory.</param>
/// <param name="Disks">Its online log directories. Empty if the broker did not describe them.</param>
internal sealed record BrokerFacts(int Id, string? Rack, bool IsUp, long UnchangedMs, IReadOnlyList<DiskFacts> Disks)
{
    /// <summary>True if all its log directories are cordoned, as after <c>platform brokers drain</c>.</summary>
    public bool IsDrained => Disks.Count > 0 && Disks.All(disk => disk.IsCordoned);
}

/// <param name="Path">The path of the log directory.</param>
/// <param name="TotalBytes">The size of its volume, which is positive.</param>
/// <param name="UsedBytes">The used part of the volume, including files that are not Kafka's.</param>
/// <param name="IsCordoned">True if the directory takes no new replicas.</param>
/// <param name="Partitions">The partitions with a replica in the directory.</param>
internal sealed record DiskFacts(
    string Path, long TotalBytes, long UsedBytes, bool IsCordoned, IReadOnlyList<TopicPartition> Partitions)
{
    public long UsedPercent => UsedBytes * 100 / TotalBytes;

    /// <summary>The bytes that are left until the volume is that full. Negative if it is fuller.</summary>
    public long BytesBelow(int percent) => TotalBytes / 100 * percent - UsedBytes;
}

/// <param name="Partition">The partition.</param>
/// <param name="Replicas">All replicas, including those that a reassignment adds or removes.</param>
/// <param name="Isr">The in-sync replicas.</param>
/// <param name="Bytes">The size of the largest replica, or null if no broker reported one.</param>
internal sealed record PartitionFacts(
    TopicPartition Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, long? Bytes)
{
    public bool HasLeader { get; init; } = true;

    public IReadOnlyList<int> Adding { get; init; } = [];

    public IReadOnlyList<int> Removing { get; init; } = [];

    /// <summary>The bytes that the smallest of the <see cref="Adding"/> replicas lacks.</summary>
    public long LagBytes { get; init; }

    /// <summary>The replicas whose log directory is offline.</summary>
    public IReadOnlyList<int> InFailedDirectory { get; init; } = [];

    public bool IsReassigning => Adding.Count > 0 || Removing.Count > 0;

    /// <summary>A new replica needs a leader to fetch from, and a known size to choose its disk.</summary>
    public bool IsMovable => HasLeader && Bytes is not null && !IsReassigning;
}
