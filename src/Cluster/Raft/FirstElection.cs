namespace Platform.Cluster.Raft;

/// <summary>
/// Keeps voters with empty logs from electing a leader while any initial node may still have metadata (ADR 40).
/// Raft assumes that a voter keeps its log, but an empty voter cannot tell a new cluster from a lost disk.
/// </summary>
/// <param name="raft">The node.</param>
/// <param name="initialNodes">The ids of the nodes that must be empty. Without any, Kafka's rules apply.</param>
internal sealed class FirstElection(RaftContext raft, IReadOnlyList<int> initialNodes)
{
    private readonly HashSet<int> _unconfirmed = [.. initialNodes];
    private bool _hasVoted;

    /// <summary>True while this node needs the pre-vote of every voter. A voter with records rejects it.</summary>
    internal bool IsPending => initialNodes.Count > 0 && raft.Log.EndOffset == 0;

    /// <summary>True until every initial node that is not a voter has fetched from offset 0.</summary>
    internal bool AwaitsObservers => IsPending && _unconfirmed.Any(id => !raft.Voters.Contains(id));

    /// <summary>An observer without a leader fetches from random voters, which reveals its log end offset.</summary>
    internal void OnFetch(QuorumFetch fetch)
    {
        if (fetch.Offset == 0)
            _unconfirmed.Remove(fetch.Replica.Id);
    }

    /// <summary>Must be called with each quorum state, because a new epoch clears the vote.</summary>
    internal void OnState(QuorumState state) => _hasVoted |= state.Voted is not null;

    /// <summary>
    /// A candidate with records may lack some that were committed on this node's lost disk, so it gets no vote. The
    /// exception is a node that voted in the first election, whose winner may have restarted before any voter fetched.
    /// </summary>
    internal bool MayVoteFor(OffsetAndEpoch candidateEnd) => !IsPending || candidateEnd.Offset == 0 || _hasVoted;
}
