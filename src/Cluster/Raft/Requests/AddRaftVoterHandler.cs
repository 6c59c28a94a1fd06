namespace Platform.Cluster.Raft;

/// <summary>AddRaftVoter (key 80): a node that follows the log already gets a vote (KIP-853).</summary>
internal static class AddRaftVoterHandler
{
    internal static void Handle(RaftContext raft, long token, AddRaftVoterRequest request)
    {
        // Whoever does not wait for the commit is the new voter itself, which has to go on fetching.
        if (request.AckWhenCommitted
            && raft.Leading?.Changes.Hold(token, request.TimeoutMs, Answer, () => Handle(raft, token, request)) == true)
            return;
        if (Check(raft, request) is { } refused)
            raft.Reply(token, Answer(refused.Code, refused.Message));
        else
            raft.Leading!.Changes.Propose(raft.Voters.With(NewVoter(raft, request)), token, request.TimeoutMs,
                request.AckWhenCommitted, Answer);
    }

    /// <summary>Who would get a vote; null when that is refused as things are.</summary>
    internal static Voter? Newcomer(RaftContext raft, AddRaftVoterRequest request)
    {
        var mustWait = request.AckWhenCommitted && raft.Leading?.Changes.MustWait == true;
        return request.Listeners.Count > 0 && (mustWait || Check(raft, request) is null) ? NewVoter(raft, request) : null;
    }

    private static AddRaftVoterResponse Answer(ErrorCode error, string? message) =>
        new() { ErrorCode = error, ErrorMessage = message };

    private static (ErrorCode Code, string Message)? Check(RaftContext raft, AddRaftVoterRequest request)
    {
        if (!RequestChecks.IsThisCluster(raft, request.ClusterId))
            return (ErrorCode.InconsistentClusterId,
                $"the request is for cluster {request.ClusterId}, but this is cluster {raft.ClusterId}");
        if (raft.Leading is not { } leader)
            return (ErrorCode.NotLeaderOrFollower, "this node is not the quorum leader");
        if (request.VoterId < 0 || request.VoterDirectoryId == Uuid.Zero || request.Listeners.Count == 0)
            return (ErrorCode.InvalidRequest, "a voter needs a node id, a directory id and a listener");
        if (raft.Voters.Find(request.VoterId) is { } known)
            return (ErrorCode.DuplicateVoter,
                $"node {request.VoterId} is already a voter, with directory {known.Key.DirectoryId}. If its disk was replaced, remove that voter first");
        if (raft.Voters.Voters.Count == VoterSet.MaxVoters)
            return (ErrorCode.InvalidRequest, $"a quorum can have at most {VoterSet.MaxVoters} voters");
        var key = new ReplicaKey(request.VoterId, request.VoterDirectoryId);
        return leader.Changes.WhyNotNow() ?? (leader.IsCaughtUp(key) ? null
            : (ErrorCode.RequestTimedOut, $"node {key.Id} with directory {key.DirectoryId} is not fetching the metadata log, or has not caught up yet. "
                + "Start it with controller.quorum.bootstrap.servers and retry"));
    }

    // Nodes talk on the listener that the leader uses, too.
    private static Voter NewVoter(RaftContext raft, AddRaftVoterRequest request)
    {
        var name = raft.Voters.Find(raft.Local.Id)?.ListenerName;
        var listener = request.Listeners.Find(listener => listener.Name == name) ?? request.Listeners[0];
        return new Voter(new ReplicaKey(request.VoterId, request.VoterDirectoryId), listener.Host, listener.Port,
            listener.Name);
    }
}
