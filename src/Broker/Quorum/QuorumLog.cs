namespace Platform.Broker.Quorum;

/// <summary>What the quorum and the controller say in the log.</summary>
internal static partial class QuorumLog
{
    [LoggerMessage(LogLevel.Information, "Quorum: this node is {Role} in epoch {Epoch}, the leader is {LeaderId}")]
    public static partial void QuorumChanged(this ILogger logger, string role, int epoch, string leaderId);

    [LoggerMessage(LogLevel.Information, "Controller: active in epoch {Epoch} from offset {Offset}")]
    public static partial void ControllerActive(this ILogger logger, int epoch, long offset);

    [LoggerMessage(LogLevel.Information, "Controller: no longer active; pending operations that fail: {Waiting}")]
    public static partial void ControllerInactive(this ILogger logger, int waiting);

    [LoggerMessage(LogLevel.Warning,
        "Controller: fencing brokers [{Brokers}], whose sessions expired without a heartbeat")]
    public static partial void FencingBrokers(this ILogger logger, string brokers);

    [LoggerMessage(LogLevel.Warning, "Controller: fencing broker {BrokerId}, which has stopped fetching and refuses connections at {Host}:{Port}")]
    public static partial void FencingCrashedBroker(this ILogger logger, int brokerId, string host, int port);

    [LoggerMessage(LogLevel.Error, "Controller: an operation failed, nothing was changed")]
    public static partial void OperationFailed(this ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Debug, "Quorum: {Api} to voter {NodeId} got no response: {Reason}")]
    public static partial void VoterRequestFailed(this ILogger logger, int nodeId, string api, string reason);

    [LoggerMessage(LogLevel.Warning, "Quorum: voter {NodeId} is unreachable: {Reason}. Check that the node is running and that its "
        + "controller listener can be reached from this node")]
    public static partial void VoterUnreachable(this ILogger logger, int nodeId, string reason);

    [LoggerMessage(LogLevel.Information, "Quorum: the metadata log is empty. This controller joins a running quorum, "
        + "and forms a new one only when nodes {Nodes} are all running with empty logs. If a majority of the "
        + "controllers has lost its metadata, follow 'Lost quorum' in docs/operations/runbook.md")]
    public static partial void AwaitingInitialNodes(this ILogger logger, string nodes);

    [LoggerMessage(LogLevel.Warning, "Quorum: a server in controller.quorum.bootstrap.servers is unreachable: {Reason}")]
    public static partial void BootstrapServerUnreachable(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "Quorum: voter {NodeId} is reachable again")]
    public static partial void VoterReachable(this ILogger logger, int nodeId);

    [LoggerMessage(LogLevel.Error, "Quorum: {Refusal}")]
    public static partial void QuorumRefused(this ILogger logger, string refusal);

    [LoggerMessage(LogLevel.Critical, "Quorum: stopped, because continuing could lose or contradict committed metadata")]
    public static partial void QuorumFailed(this ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Critical, "Metadata: stopped at offset {Offset}, because the log cannot be replayed")]
    public static partial void ReplayFailed(this ILogger logger, Exception error, long offset);

    [LoggerMessage(LogLevel.Error, "Metadata: {Publisher} failed to apply the image at offset {Offset}")]
    public static partial void PublisherFailed(this ILogger logger, Exception error, string publisher, long offset);

    [LoggerMessage(LogLevel.Debug, "Metadata: image at offset {Offset} of epoch {Epoch}")]
    public static partial void ImagePublished(this ILogger logger, long offset, int epoch);

    [LoggerMessage(LogLevel.Information,
        "Metadata: snapshot up to offset {Offset} of epoch {Epoch}, {Bytes} bytes in {ElapsedMs} ms")]
    public static partial void SnapshotTaken(this ILogger logger, long offset, int epoch, long bytes, long elapsedMs);

    [LoggerMessage(LogLevel.Error, "Metadata: the snapshot up to offset {Offset} failed and will be retried")]
    public static partial void SnapshotFailed(this ILogger logger, Exception error, long offset);

    [LoggerMessage(LogLevel.Information, "Metadata: loaded the snapshot up to offset {Offset} of epoch {Epoch}")]
    public static partial void SnapshotLoaded(this ILogger logger, long offset, int epoch);

    [LoggerMessage(LogLevel.Information, "Running a preferred leader election (partitions: {Elections})")]
    public static partial void LeadersRebalanced(this ILogger logger, int elections);

    [LoggerMessage(LogLevel.Warning,
        "Unclean leader election (offline partitions: {Elections}) because unclean.leader.election.enable is true. Records may be lost")]
    public static partial void LeaderlessElected(this ILogger logger, int elections);
}
