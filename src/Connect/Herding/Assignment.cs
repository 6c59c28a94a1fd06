namespace Platform.Connect.Herding;

/// <summary>A worker in the group, with the connectors and tasks that it runs or is to run.</summary>
internal sealed record WorkerLoad(string MemberId, string WorkerId, IReadOnlyList<WorkItem> Items);

/// <summary>The result of a rebalance. Every worker gets all of it, so that any of them can compute the next one.</summary>
/// <param name="ConfigOffset">The <see cref="ClusterConfig.Offset"/> that it is based on.</param>
/// <param name="Workers">The members of the group.</param>
internal sealed record Assignment(long ConfigOffset, IReadOnlyList<WorkerLoad> Workers)
{
    /// <summary>The work of lost workers, which waits for their return until <see cref="DelayedUntilMs"/>.</summary>
    public IReadOnlyList<WorkItem> Delayed { get; init; } = [];

    /// <summary>When the group rebalances again to assign <see cref="Delayed"/>, in milliseconds since 1970.</summary>
    public long? DelayedUntilMs { get; init; }
}
