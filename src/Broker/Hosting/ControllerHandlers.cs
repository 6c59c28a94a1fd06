using Platform.Broker.Apis;
using Platform.Broker.Apis.Cluster;
using Platform.Broker.Apis.Configs;
using Platform.Broker.Apis.Quorum;
using Platform.Broker.Apis.Security;
using Platform.Broker.Apis.Topics;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Broker.Security;

namespace Platform.Broker.Hosting;

/// <summary>The table of all APIs that a controller answers on its own listener.</summary>
internal static class ControllerHandlers
{
    /// <summary>Fills the table.</summary>
    /// <param name="node">The node.</param>
    /// <param name="controller">The controller of this very node.</param>
    public static ApiHandlerTable Create(NodeParts node, IControllerChannel controller)
    {
        var logger = node.Options.LoggerFactory.CreateLogger<ApiHandlerTable>();
        var guards = new ApiGuards(node.Access, node.Metadata, isController: true);
        // What comes in an envelope is what clients may ask of any broker, and what Kafka's brokers forward for themselves.
        var forwarded = AddForwarded(new ApiHandlerTable(logger, guards), controller, node,
            static api => api.OnBroker || api.Key == ApiKey.AllocateProducerIds);
        // A forwarded request is recorded by the broker that received it, which also sees the denials.
        var audit = new AuditPart(node, controller: null);
        var table = AddForwarded(new ApiHandlerTable(logger, audit.Around(guards)), controller, node, static _ => true);
        audit.AddTo(forwarded);
        audit.AddTo(table);
        return table
            .Add(new ApiVersionsHandler(table, node.Metadata))
            .Add(new EnvelopeHandler(new RequestDispatcher(forwarded, node.Options.Time), node.Quorum))
            .Add(new SaslHandshakeHandler())
            .Add(new SaslAuthenticateHandler())
            .Add(new DescribeAclsHandler(node.Metadata, node.Access))
            .Add(new DescribeUserScramCredentialsHandler(node.Metadata))
            .Add(new QuorumFetchHandler(node.Quorum))
            .Add(new QuorumHandler<FetchSnapshotRequest, FetchSnapshotResponse>(node.Quorum))
            .Add(new QuorumHandler<VoteRequest, VoteResponse>(node.Quorum))
            .Add(new QuorumHandler<BeginQuorumEpochRequest, BeginQuorumEpochResponse>(node.Quorum))
            .Add(new QuorumHandler<EndQuorumEpochRequest, EndQuorumEpochResponse>(node.Quorum))
            .Add(new QuorumHandler<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(node.Quorum))
            .Add(new DescribeControllersHandler(node.Metadata, node.Quorum))
            .Add(new DescribeConfigsHandler(node.Metadata, node.Config, Loggers(node)));
    }

    private static LoggerSettings Loggers(NodeParts node) => new(node.NodeId, node.Options.LoggerFactory);

    private static ApiHandlerTable AddForwarded(
        ApiHandlerTable table, IControllerChannel controller, NodeParts node, Func<ApiKeyInfo, bool> isWanted)
    {
        table
            .Add(new CreateAclsHandler(controller, node.Access))
            .Add(new DeleteAclsHandler(controller, node.Access))
            .Add(new AlterUserScramCredentialsHandler(controller))
            .Add(new DeleteTopicsHandler(controller))
            .Add(new AlterConfigsHandler(controller))
            .Add(new IncrementalAlterConfigsHandler(controller, loggers: Loggers(node)));
        new ForwardedApis(table, controller).Add(isWanted);
        return table;
    }
}
