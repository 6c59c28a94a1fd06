namespace Platform.Cluster.Diagnosis;

/// <summary>What to do about a node that the cluster will not have: Kafka's codes alone do not say.</summary>
public static class RefusalExplainer
{
    /// <summary>Why a broker may not register.</summary>
    /// <param name="error">What the active controller answered.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="clusterId">The cluster that its log directories belong to.</param>
    public static string Registration(ErrorCode error, int brokerId, string clusterId) =>
        $"the controller rejected broker {brokerId} ({error.KafkaName()}): " + error switch
        {
            ErrorCode.InconsistentClusterId => OtherCluster(clusterId),
            ErrorCode.InvalidRegistration => "another broker has registered one of its log directories, for example after a disk was cloned, "
                + "or it has no listener. Give it its own empty log.dirs and format them with `platform storage format`. Its replicas are then rebuilt",
            ErrorCode.UnsupportedVersion => "the cluster uses a feature version that this release does not support. "
                + "Run the same release as the other nodes; `platform features describe` shows the versions",
            _ => error.Describe(),
        };

    /// <summary>Why the controller does not take a heartbeat.</summary>
    public static string Heartbeat(ErrorCode error) => error switch
    {
        ErrorCode.StaleBrokerEpoch => "another process has registered with the same node.id. Stop one of them, or give it its own node.id and log.dirs",
        ErrorCode.BrokerIdNotRegistered => "it was unregistered. Restart it to register it again",
        _ => error.Describe(),
    };

    /// <summary>Why another node of the quorum will not deal with this one; null when it does, or when that passes by
    /// itself.</summary>
    /// <param name="response">What it answered.</param>
    /// <param name="nodeId">The node that answered.</param>
    /// <param name="clusterId">The cluster that this node belongs to.</param>
    public static string? Quorum(IResponse response, int nodeId, string? clusterId) => CodeOf(response) switch
    {
        ErrorCode.InconsistentClusterId => $"node {nodeId} rejected this node (INCONSISTENT_CLUSTER_ID): {OtherCluster(clusterId)}",
        ErrorCode.InconsistentVoterSet => $"node {nodeId} rejected this node (INCONSISTENT_VOTER_SET): their controller.quorum.voters differ. "
            + "Set the same list on every node, and restart the nodes that you change",
        ErrorCode.InvalidVoterKey => $"the process at the address of node {nodeId} is not that voter (INVALID_VOTER_KEY). Check "
            + "that its node.id matches its entry in the voter list. If its disk was replaced and "
            + "controller.quorum.auto.join.enable is off, remove the voter with `platform quorum remove-voter` and add it again",
        ErrorCode.ClusterAuthorizationFailed => $"node {nodeId} did not authorize this node (CLUSTER_AUTHORIZATION_FAILED). "
            + "Its log names this node's principal. Add that principal to super.users on all nodes, or grant it "
            + "ClusterAction, Create and Describe on the cluster",
        _ => null,
    };

    /// <summary>Whether another node of the quorum denied a request for lack of an ACL.</summary>
    public static bool IsDenied(IResponse response) => CodeOf(response) == ErrorCode.ClusterAuthorizationFailed;

    private static string OtherCluster(string? clusterId) =>
        $"this node's log directories belong to cluster {clusterId}, but the other node belongs to a different cluster. "
        + "Correct controller.quorum.voters or controller.quorum.bootstrap.servers. To join that cluster instead, format empty log.dirs with its cluster id";

    private static ErrorCode CodeOf(IResponse response) => response switch
    {
        VoteResponse vote => Either(vote.ErrorCode, vote.Topics is [{ Partitions: [var partition] }] ? partition.ErrorCode : default),
        BeginQuorumEpochResponse begun =>
            Either(begun.ErrorCode, begun.Topics is [{ Partitions: [var partition] }] ? partition.ErrorCode : default),
        FetchResponse fetched => fetched.ErrorCode,
        FetchSnapshotResponse fetched => fetched.ErrorCode,
        UpdateRaftVoterResponse updated => updated.ErrorCode,
        _ => ErrorCode.None,
    };

    private static ErrorCode Either(ErrorCode whole, ErrorCode part) => whole != ErrorCode.None ? whole : part;
}
