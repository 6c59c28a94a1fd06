namespace Platform.Operations.Explanations.Lag;

/// <summary>Something that a member did to have its group rebalanced, from the coordinator's timeline.</summary>
/// <param name="ClientId">The client's name for itself. Unlike the member's id, it is the same when the client comes back.</param>
/// <param name="What">The coordinator's words for it, such as "joined" or "left: the reason that the client gave".</param>
/// <param name="Age">Time since that rebalance began.</param>
public sealed record MemberEvent(string ClientId, string What, TimeSpan Age)
{
    /// <summary>Id of the member. It tells apart consumers that share a client id.</summary>
    public string MemberId { get; init; } = "";

    /// <summary>The event as a code. Unless it is set, it is read from the text as older coordinators wrote it.</summary>
    public RebalanceCauseKind Kind { get; init; } = LegacyRebalanceCauses.KindOf(What);

    internal bool IsArrival => Kind is RebalanceCauseKind.Joined or RebalanceCauseKind.StaticMemberReturned;

    internal bool IsDeparture =>
        IsLatePoll || Kind is RebalanceCauseKind.Left or RebalanceCauseKind.SessionExpired or RebalanceCauseKind.SyncTimeout;

    /// <summary>A static member that restarts does not leave, so its return is the only sign of its exit.</summary>
    internal bool IsExit => IsDeparture || Kind == RebalanceCauseKind.StaticMemberReturned;

    /// <summary>Clients use <c>max.poll.interval.ms</c> as their rebalance timeout, so missing that is a late poll too.</summary>
    internal bool IsLatePoll => Kind is RebalanceCauseKind.PollTimeout or RebalanceCauseKind.RebalanceTimeout;
}
