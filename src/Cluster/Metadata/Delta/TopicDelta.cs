namespace Platform.Cluster.Metadata;

/// <summary>Changes of one topic.</summary>
public sealed class TopicDelta
{
    // Sorted only when it is read and has to be: changes nearly always come in order, and a tree costs an object for each.
    private OrderedDictionary<int, PartitionRegistration> _changes = [];
    private int _highest = -1;
    private bool _isSorted = true;

    internal TopicDelta(TopicImage image)
    {
        Image = image;
        Properties = image;
    }

    /// <summary>The source of everything but the partitions. It changes only when a snapshot skips a deletion and an undelete, which also
    /// change every partition.</summary>
    internal TopicImage Properties { get; set; }

    /// <summary>The topic before; without partitions when it is new.</summary>
    public TopicImage Image { get; }

    /// <summary>Name of the topic.</summary>
    public string Name => Image.Name;

    /// <summary>Id of the topic.</summary>
    public Uuid Id => Image.Id;

    /// <summary>Partitions that are new or changed, by number.</summary>
    public IReadOnlyDictionary<int, PartitionRegistration> Changes
    {
        get
        {
            if (!_isSorted)
                (_changes, _isSorted) = (new(_changes.OrderBy(static change => change.Key)), true);
            return _changes;
        }
    }

    internal void Set(int number, PartitionRegistration partition)
    {
        _isSorted &= number > _highest || _changes.ContainsKey(number);
        _highest = Math.Max(_highest, number);
        _changes[number] = partition;
    }

    internal void Replay(PartitionRecord record) => Set(record.PartitionId, PartitionRegistration.From(record));

    internal void Replay(PartitionChangeRecord record)
    {
        var before = _changes.GetValueOrDefault(record.PartitionId) ?? Image.Partition(record.PartitionId)
            ?? throw new InvalidMetadataException(
            $"a partition change refers to {Name}-{record.PartitionId}, which does not exist");
        Set(record.PartitionId, before.With(record));
    }

    internal void ClearElr()
    {
        for (var number = 0; number < Image.Partitions.Count; number++)
            Clear(number, _changes.GetValueOrDefault(number) ?? Image.Partitions[number]);
        foreach (var (number, partition) in _changes.Where(change => change.Key >= Image.Partitions.Count).ToList())
            Clear(number, partition);
    }

    private void Clear(int number, PartitionRegistration partition)
    {
        if (partition.EligibleLeaderReplicas.Count > 0 || partition.LastKnownElr.Count > 0)
            Set(number, partition with { EligibleLeaderReplicas = [], LastKnownElr = [], PartitionEpoch = partition.PartitionEpoch + 1 });
    }

    internal TopicImage Apply()
    {
        if (_changes.Count == 0)
            return Image;
        var partitions = new PartitionRegistration[Math.Max(Image.Partitions.Count, _highest + 1)];
        for (var number = 0; number < Image.Partitions.Count; number++)
            partitions[number] = Image.Partitions[number];
        foreach (var (number, partition) in _changes)
            partitions[number] = partition;
        var missing = Array.IndexOf(partitions, null);
        return missing < 0 ? Properties with { Partitions = partitions }
            : throw new InvalidMetadataException(
                $"{Name} has {partitions.Length} partitions, but there is no {Name}-{missing}");
    }
}
