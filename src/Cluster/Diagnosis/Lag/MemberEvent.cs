namespace Platform.Cluster.Diagnosis.Lag;

/// <summary>Something that a member did to have its group rebalanced, from the coordinator's timeline.</summary>
/// <param name="ClientId">The client's name for itself. Unlike the member's id, it is the same when the client comes back.</param>
/// <param name="What">The coordinator's words for it, such as "joined" or "left: the reason that the client gave".</param>
/// <param name="Age">Time since that rebalance began.</param>
public sealed record MemberEvent(string ClientId, string What, TimeSpan Age)
{
    internal bool IsArrival => Says("joined") || Says("came back");

    internal bool IsDeparture => Says("left") || Says("was silent") || HasMissedRebalance;

    /// <summary>Its client says so when it leaves, or it has missed a rebalance, for which clients ask as much time as for a poll.</summary>
    internal bool IsLatePoll => HasMissedRebalance || (Says("left") && What.Contains("poll", StringComparison.OrdinalIgnoreCase));

    private bool HasMissedRebalance => Says("did not ");

    private bool Says(string start) => What.StartsWith(start, StringComparison.Ordinal);
}
