using Platform.Operations.Services;

namespace Platform.Operations.Monitoring;

/// <summary>A topic with its partitions. Sums over them are made once: they are read each second, and partitions change less often.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its id, as text.</param>
/// <param name="IsInternal">True for topics that belong to the cluster itself.</param>
/// <param name="Partitions">Partitions, ordered by number.</param>
/// <param name="MessagesPerSecond">Growth of the partitions' ends.</param>
public sealed record TopicState(
    string Name, string Id, bool IsInternal, IReadOnlyList<PartitionState> Partitions, double MessagesPerSecond)
{
    /// <summary>True for the topics of the cluster and its services, which lists hide by default.</summary>
    public bool IsHidden => IsInternal || Catalog.IsHidden(Name);

    /// <summary>Bulk actions must not reach the topics that hold the state of the cluster or its services.</summary>
    internal bool AllowsBulkActions => !IsInternal && !Catalog.IsOfServer(Name);

    internal ServiceCatalog Catalog { get; init; } = ServiceCatalog.Defaults;

    /// <summary>Offsets between start and end: about the number of messages; fewer after compaction. Null while that of a
    /// partition is not known.</summary>
    public long? Messages { get; } =
        Partitions.All(static partition => partition.Messages is not null) ? Partitions.Sum(static partition => partition.Messages) : null;

    /// <summary>Bytes on disk of all replicas, or null when brokers do not tell.</summary>
    public long? SizeBytes { get; } = Partitions.All(static partition => partition.SizeBytes is null)
        ? null : Partitions.Sum(static partition => partition.SizeBytes ?? 0);

    /// <summary>Partitions with fewer replicas in sync than they should have.</summary>
    public int UnderReplicated { get; } = Partitions.Count(static partition => partition.IsUnderReplicated);

    /// <summary>Partitions with a leader whose ISR is smaller than min.insync.replicas.</summary>
    public int UnderMinIsr { get; } = Partitions.Count(static partition => partition.RefusesWrites);

    /// <summary>Partitions without a leader.</summary>
    public int Offline { get; } = Partitions.Count(static partition => partition.IsOffline);

    /// <summary>Replicas of each partition; the smallest number when they differ.</summary>
    public int ReplicationFactor => Partitions.Count == 0 ? 0 : Partitions.Min(partition => partition.Replicas.Count);
}

/// <summary>A partition.</summary>
/// <param name="Topic">Its topic.</param>
/// <param name="Index">Its number.</param>
/// <param name="LeaderId">Broker that leads it, or -1.</param>
/// <param name="Replicas">Brokers that should hold it; the first is the preferred leader.</param>
/// <param name="InSyncReplicas">Brokers that hold all of it.</param>
/// <param name="StartOffset">Offset of the first record, or -1 when not known.</param>
/// <param name="EndOffset">Offset that the next record gets, or -1 when not known.</param>
/// <param name="SizeBytes">Bytes on disk of all replicas, or null when brokers do not tell.</param>
/// <param name="MessagesPerSecond">Growth of the end.</param>
public sealed record PartitionState(
    string Topic, int Index, int LeaderId, IReadOnlyList<int> Replicas, IReadOnlyList<int> InSyncReplicas,
    long StartOffset, long EndOffset, long? SizeBytes, double MessagesPerSecond)
{
    /// <summary>Offsets between start and end, or null when one of them is not known.</summary>
    public long? Messages => StartOffset < 0 || EndOffset < 0 ? null : Math.Max(0, EndOffset - StartOffset);

    /// <summary>True when nobody leads it, so that it can be neither written nor read.</summary>
    public bool IsOffline => LeaderId < 0;

    /// <summary>Those of <see cref="Replicas"/> that a reassignment is making: they are expected to be behind.</summary>
    public IReadOnlyList<int> Adding { get; init; } = [];

    /// <summary>Brokers that run and whose disk with their copy has failed.</summary>
    public IReadOnlyList<int> Failed { get; init; } = [];

    /// <summary>Copies that must be in sync for writes with acks=all; null when not known. Only told of topics that lack copies.</summary>
    public int? MinInSync { get; init; }

    /// <summary>True when not all brokers that should hold it, or will, have all of it.</summary>
    public bool LacksCopies => InSyncReplicas.Count < Replicas.Count;

    /// <summary>True when a replica is missing or behind that had the partition before.</summary>
    public bool IsUnderReplicated => InSyncReplicas.Count < Replicas.Count - Adding.Count;

    /// <summary>True when it has a leader, which refuses writes with acks=all for want of copies.</summary>
    public bool RefusesWrites => !IsOffline && InSyncReplicas.Count < Math.Min(MinInSync ?? 0, Replicas.Count);

    /// <summary>True when this broker should hold all of it and does not.</summary>
    public bool IsMissingAt(int broker) =>
        Replicas.Contains(broker) && !InSyncReplicas.Contains(broker) && !Adding.Contains(broker);
}
