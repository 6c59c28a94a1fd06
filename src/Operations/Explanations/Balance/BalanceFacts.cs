namespace Platform.Operations.Explanations.Balance;

/// <summary>What is known when somebody asks why some brokers do more than others.</summary>
public sealed record BalanceFacts
{
    /// <summary>All brokers, ordered by id.</summary>
    public required IReadOnlyList<BalanceBroker> Brokers { get; init; }

    /// <summary>Partitions that another broker leads than the one that should, and could.</summary>
    public int LedElsewhere { get; init; }

    /// <summary>Partitions on their way to other brokers.</summary>
    public int Moving { get; init; }

    /// <summary>How fast brokers may copy them; null when nothing holds them back.</summary>
    public long? BytesPerSecond { get; init; }

    internal IEnumerable<BalanceBroker> Up => Brokers.Where(static broker => broker.IsUp);
}

/// <summary>What a broker carries.</summary>
/// <param name="Id">Its id.</param>
/// <param name="IsUp">True when it serves.</param>
public sealed record BalanceBroker(int Id, bool IsUp)
{
    /// <summary>Partitions that it leads.</summary>
    public int Leads { get; init; }

    /// <summary>Partitions that it should lead while it serves.</summary>
    public int ShouldLead { get; init; }

    /// <summary>Copies of partitions.</summary>
    public int Copies { get; init; }

    /// <summary>Bytes of these; null when it does not tell.</summary>
    public long? Bytes { get; init; }

    /// <summary>Records that producers write to it.</summary>
    public double WrittenPerSecond { get; init; }

    /// <summary>The partition that gets most of them.</summary>
    public BusyPartition? Busiest { get; init; }

    /// <summary>What happened to it last, in a sentence; null when nobody told.</summary>
    public string? Story { get; init; }
}

/// <summary>A partition that gets much.</summary>
/// <param name="Name">Such as <c>orders-3</c>.</param>
/// <param name="WrittenPerSecond">Records that producers write to it.</param>
/// <param name="IsOnlyOne">True when its topic has no other.</param>
public sealed record BusyPartition(string Name, double WrittenPerSecond, bool IsOnlyOne = false);
