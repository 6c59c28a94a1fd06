using Platform.Broker.Apis.Cluster;
using Platform.Broker.Auditing;
using Platform.Broker.Network;
using Platform.Broker.Quorum;

namespace Platform.Broker.Hosting;

/// <summary>Connects the handlers of a broker or controller to the node's audit log.</summary>
/// <param name="node">The node.</param>
/// <param name="controller">The channel to the active controller; null on a controller listener.</param>
internal sealed class AuditPart(NodeParts node, IControllerChannel? controller)
{
    public IHandlerGuards Around(IHandlerGuards guards) =>
        new AuditRules(guards, node.Audit, node.Metadata, node.Access, node.Config);

    public void AddTo(ApiHandlerTable table) =>
        table.Add(new DescribeAuditLogHandler(node.Audit, node.Access, node.Metadata, node.Quorum, controller));
}
