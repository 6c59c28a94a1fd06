namespace Platform.Cluster.Metadata;

/// <summary>The marker of a transaction that ended while its topic was deleted. The partition's leader appends it.</summary>
/// <param name="Partition">Number of the partition.</param>
/// <param name="ProducerId">Id of the producer.</param>
/// <param name="FirstOffset">First offset of the transaction, which distinguishes it from the producer's later ones.</param>
/// <param name="IsCommitted">True for a commit, false for an abort.</param>
public readonly record struct MissedMarker(int Partition, long ProducerId, long FirstOffset, bool IsCommitted);

/// <summary>A topic.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Id of this incarnation of it.</param>
/// <param name="Partitions">Its partitions; the index is the number.</param>
public sealed record TopicImage(string Name, Uuid Id, IReadOnlyList<PartitionRegistration> Partitions)
{
    /// <summary>Ids that the topic had before it was undeleted under other names, the oldest first.</summary>
    public IReadOnlyList<Uuid> FormerIds { get; init; } = [];

    /// <summary>Markers for the transactions that were open at the topic's last deletion.</summary>
    public IReadOnlyList<MissedMarker> MissedMarkers { get; init; } = [];

    /// <summary>By partition, the leader epoch of the last undelete. Idempotent producers may have written to another topic of this name before it.</summary>
    public IReadOnlyList<int> UndeleteEpochs { get; init; } = [];

    /// <summary>By partition, the leader epoch of the last undelete under another name. Producers count sequence numbers per name.</summary>
    public IReadOnlyList<int> RenameEpochs { get; init; } = [];

    /// <summary>The first id of the topic. Remote segments and the state of share groups stay stored under it.</summary>
    public Uuid OriginalId => FormerIds.Count > 0 ? FormerIds[0] : Id;

    /// <summary>The present id and the former ones.</summary>
    public IEnumerable<Uuid> AllIds => FormerIds.Append(Id);

    /// <summary>The partition, or null when there is none of that number.</summary>
    public PartitionRegistration? Partition(int number) => (uint)number < (uint)Partitions.Count ? Partitions[number]
        : null;

    /// <summary>The topic without partitions.</summary>
    internal static TopicImage From(TopicRecord record) => new(record.Name, record.TopicId, [])
    {
        FormerIds = record.FormerIds.ToArray(),
        UndeleteEpochs = record.UndeleteEpochs.ToArray(),
        RenameEpochs = record.RenameEpochs.ToArray(),
        MissedMarkers = record.MissedMarkers
            .Select(static marker => new MissedMarker(marker.PartitionIndex, marker.ProducerId, marker.FirstOffset, marker.Committed)).ToArray(),
    };

    internal TopicRecord ToRecord() => new()
    {
        Name = Name,
        TopicId = Id,
        FormerIds = [.. FormerIds],
        UndeleteEpochs = [.. UndeleteEpochs],
        RenameEpochs = [.. RenameEpochs],
        MissedMarkers = [.. MissedMarkers.Select(static marker => new TopicRecord.MissedMarker
        {
            PartitionIndex = marker.Partition,
            ProducerId = marker.ProducerId,
            FirstOffset = marker.FirstOffset,
            Committed = marker.IsCommitted,
        })],
    };

    internal IEnumerable<IMetadataRecord> ToRecords() =>
        [ToRecord(), .. Partitions.Select((partition, number) => partition.ToRecord(Id, number))];
}
