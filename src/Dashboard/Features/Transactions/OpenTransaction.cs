using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Transactions;

/// <summary>A transaction, or the last one of a transactional id.</summary>
/// <param name="TransactionalId">The id; null when no coordinator knows of it.</param>
/// <param name="CoordinatorId">Broker that coordinates it; null for the same reason.</param>
/// <param name="ProducerId">Its producer.</param>
/// <param name="ProducerEpoch">Epoch of the producer; null when it was not asked for.</param>
/// <param name="State">Its state, by Kafka's name.</param>
/// <param name="StartMs">When it began, or wrote last when no coordinator knows of it, in ms since 1970; null when unknown.</param>
/// <param name="TimeoutMs">After how long its coordinator should abort it; null when unknown.</param>
/// <param name="Parts">What it has written.</param>
public sealed record OpenTransaction(
    string? TransactionalId, int? CoordinatorId, long ProducerId, int? ProducerEpoch, string State, long? StartMs, long? TimeoutMs,
    IReadOnlyList<TransactionPart> Parts)
{
    /// <summary>The state of a transaction that only partitions know of.</summary>
    public const string Lost = "Lost";

    /// <summary>Coordinators look every ten seconds for what has timed out, and then write to all partitions.</summary>
    private const long GraceMs = 30_000;

    /// <summary>True when an outside coordinator ends it, such as a database: it never times out.</summary>
    public bool IsTwoPhase { get; init; }

    /// <summary>What people call it.</summary>
    public string Name => TransactionalId ?? $"producer {ProducerId}";

    /// <summary>True until it is committed or aborted everywhere.</summary>
    public bool IsOpen => State is "Ongoing" or "PrepareCommit" or "PrepareAbort" or "PrepareEpochFence" or Lost;

    /// <summary>How long it is open.</summary>
    public long? AgeMs(long nowMs) => IsOpen && StartMs is { } start ? Math.Max(0, nowMs - start) : null;

    /// <summary>Why nobody seems to end it, or null when all is well.</summary>
    public string? WhyHanging(long nowMs)
    {
        if (State == Lost)
            return "No transaction coordinator tracks this transaction, so it stays open until you abort it.";
        if (AgeMs(nowMs) is not { } age || TimeoutMs is not { } timeout || age <= timeout + GraceMs)
            return null;
        return State == "Ongoing"
            ? $"The transaction has exceeded its timeout of {Fmt.Duration(timeout)}, but broker {CoordinatorId} has not aborted it."
            : "The coordinator has not been able to write the commit or abort marker to every partition. Check for offline partitions.";
    }

    /// <summary>Groups that have read all up to it and wait there for its end, as readers of committed records do.</summary>
    public IEnumerable<string> HeldBack(ClusterSnapshot cluster) => !IsOpen ? [] : Parts.SelectMany(part => part.HeldBack(cluster)).Distinct();
}

/// <summary>A partition of a transaction.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Producer">What the partition knows of the producer; null when it does not tell, or knows of nothing open.</param>
public sealed record TransactionPart(TopicPartition Partition, ProducerState? Producer)
{
    /// <summary>Consumers commit every few seconds: who moved just now does not wait.</summary>
    private const long StandstillMs = 10_000;

    /// <summary>Groups that wait here.</summary>
    public IEnumerable<string> HeldBack(ClusterSnapshot cluster) => Producer?.TransactionStartOffset is not { } first ? []
        : from theGroup in cluster.Groups
          from row in theGroup.Partitions
          where row.Partition == Partition && row is { Lag: > 0 } && row.Committed >= first && cluster.TakenAtMs - row.MovedAtMs > StandstillMs
          select theGroup.GroupId;
}
