namespace Platform.Operations.Explanations.Copies;

/// <summary>What is known when somebody asks why copies of partitions are missing, behind, or not there yet.</summary>
public sealed record CopyFacts
{
    /// <summary>The partitions that are asked about and are not well, or on their way to other brokers.</summary>
    public required IReadOnlyList<CopyPartition> Partitions { get; init; }

    /// <summary>All brokers.</summary>
    public required IReadOnlyList<CopyBroker> Brokers { get; init; }

    /// <summary>The broker of this id; one that nobody knows is down.</summary>
    public CopyBroker Broker(int id) => Brokers.FirstOrDefault(broker => broker.Id == id) ?? new CopyBroker(id, CopyBrokerState.Down);

    /// <summary>The part of all partitions in question, from 0 to 1.</summary>
    internal double Share(IReadOnlyCollection<CopyPartition> partitions) => partitions.Count / (double)Partitions.Count;
}

/// <summary>A partition.</summary>
/// <param name="Name">Such as <c>orders-3</c>.</param>
/// <param name="LeaderId">Broker that leads it; null when none does.</param>
/// <param name="Replicas">Brokers that should hold it.</param>
/// <param name="InSync">Brokers that have all of it; without a leader those that had it last.</param>
public sealed record CopyPartition(string Name, int? LeaderId, IReadOnlyList<int> Replicas, IReadOnlyList<int> InSync)
{
    /// <summary>Brokers to which a move copies it.</summary>
    public IReadOnlyList<int> Adding { get; init; } = [];

    /// <summary>Brokers that run and whose disk with this copy has failed.</summary>
    public IReadOnlyList<int> Failed { get; init; } = [];

    /// <summary>Brokers that may copy it only at their <see cref="CopyBroker.BytesPerSecond"/>.</summary>
    public IReadOnlyList<int> Throttled { get; init; } = [];

    /// <summary>min.insync.replicas, where it is known.</summary>
    public int? MinInSync { get; init; }

    /// <summary>Bytes on the disks of brokers, as far as they tell.</summary>
    public IReadOnlyDictionary<int, long> Bytes { get; init; } = new Dictionary<int, long>();

    /// <summary>What its leader said last of copies that fell behind; null when nobody told.</summary>
    public string? Story { get; init; }

    /// <summary>Brokers that should have all of it, or will, and have not.</summary>
    public IEnumerable<int> Owed => Replicas.Except(InSync);

    /// <summary>True when writes with acks=all are refused for want of copies.</summary>
    public bool RefusesWrites => LeaderId is not null && InSync.Count < Math.Min(MinInSync ?? 0, Replicas.Count);

    /// <summary>Bytes that a broker has still to copy; null when nobody tells.</summary>
    internal long? LeftAt(int broker) => Bytes.Count == 0 ? null : Math.Max(0, Bytes.Values.Max() - Bytes.GetValueOrDefault(broker));
}

/// <summary>How a broker is.</summary>
public enum CopyBrokerState
{
    /// <summary>It serves.</summary>
    Up,
    /// <summary>The cluster has it in its list, and it does not answer.</summary>
    Silent,
    /// <summary>The cluster does not have it in its list.</summary>
    Down,
}

/// <summary>A broker that holds copies.</summary>
/// <param name="Id">Its id.</param>
/// <param name="State">How it is.</param>
public sealed record CopyBroker(int Id, CopyBrokerState State)
{
    /// <summary>The used part of its fullest disk, from 0 to 1; null when it does not tell.</summary>
    public double? DiskUsed { get; init; }

    /// <summary>True if the broker reports a full log directory.</summary>
    public bool HasFullDirectory { get; init; }

    /// <summary>How fast it may copy partitions that are throttled; null when no such rate is set.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>What happened to it last, in a sentence; null when nobody told.</summary>
    public string? Story { get; init; }
}
