using Platform.Connect.Herding;

namespace Platform.Connect.Membership;

/// <summary>A worker's place in its group.</summary>
/// <param name="Generation">The generation of the group, or -1.</param>
/// <param name="Assigned">The connectors and tasks that the worker is to run.</param>
/// <param name="Led">The assignment of all workers if this one is the leader.</param>
internal sealed record MemberState(int Generation, IReadOnlyList<WorkItem> Assigned, Assignment? Led)
{
    public static MemberState Outside { get; } = new(-1, [], null);
}

/// <summary>Decides which connectors and tasks run on this worker.</summary>
internal interface IMembership : IAsyncDisposable
{
    /// <summary>Raised after <see cref="Current"/> has changed.</summary>
    event Action? Changed;

    MemberState Current { get; }

    /// <summary>Returns once the worker has its first assignment.</summary>
    Task StartAsync(CancellationToken cancellation);

    /// <summary>Reports that the worker runs nothing outside this state's assignment.</summary>
    void Acknowledge(MemberState state);

    /// <summary>Returns once the group has confirmed, after this call, that the worker is still a member.</summary>
    Task ConfirmAsync(CancellationToken cancellation);
}
