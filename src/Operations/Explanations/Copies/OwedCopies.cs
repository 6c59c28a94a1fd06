namespace Platform.Operations.Explanations.Copies;

/// <summary>Copies that brokers have still to make, or to complete.</summary>
internal sealed class OwedCopies
{
    private readonly IReadOnlyList<(CopyPartition Partition, CopyBroker Broker)> _copies;

    private OwedCopies(IReadOnlyList<(CopyPartition Partition, CopyBroker Broker)> copies) => _copies = copies;

    public bool IsEmpty => _copies.Count == 0;

    public IReadOnlyList<CopyPartition> Partitions => [.. _copies.Select(static copy => copy.Partition).Distinct()];

    public IReadOnlyList<CopyBroker> Brokers => [.. _copies.Select(static copy => copy.Broker).Distinct()];

    /// <summary>The brokers in words.</summary>
    public string Who => Words.Brokers(Brokers.Select(static broker => broker.Id));

    /// <summary>The partitions in words.</summary>
    public string What => Words.Names(Partitions.Select(static partition => partition.Name));

    /// <summary>Bytes that the broker with the most work has still to copy.</summary>
    public long LeftBytes => _copies.GroupBy(static copy => copy.Broker.Id)
        .Max(static broker => broker.Sum(static copy => copy.Partition.LeftAt(copy.Broker.Id) ?? 0));

    /// <summary>How much the copy lacks that lacks most.</summary>
    public IEnumerable<Evidence> Progress => _copies.Select(static copy => (copy.Partition, copy.Broker.Id, Left: copy.Partition.LeftAt(copy.Broker.Id)))
        .Where(static copy => copy.Left is not null).OrderByDescending(static copy => copy.Left).Take(1)
        .Select(static copy => new Evidence($"{copy.Partition.Name} on broker {copy.Id}", $"{Words.Bytes(copy.Left!.Value)} left to replicate", "0 B"));

    /// <summary>What a leader told of them.</summary>
    public IEnumerable<Evidence> Stories => Partitions.Select(static partition => partition.Story).OfType<string>().Take(1)
        .Select(static story => new Evidence("Reported by the leader", story));

    /// <summary>The copies that are meant, of partitions that somebody leads.</summary>
    public static OwedCopies Of(CopyFacts facts, Func<CopyPartition, CopyBroker, bool> isMeant) => new(
        [.. from partition in facts.Partitions
            where partition.LeaderId is not null
            from id in partition.Owed
            let broker = facts.Broker(id)
            where isMeant(partition, broker)
            select (partition, broker)]);
}
