using Platform.Broker.Auditing;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Broker.Security;

namespace Platform.Broker.Apis.Cluster;

/// <summary>DescribeAuditLog (key 247). Clients usually cannot reach a dedicated controller, so brokers forward the
/// requests for its log.</summary>
/// <param name="log">The log of this node.</param>
/// <param name="access">Decides which entries the client may read.</param>
/// <param name="metadata">Has the registered brokers.</param>
/// <param name="quorum">Knows the active controller.</param>
/// <param name="controller">The channel to the active controller; null on a controller listener.</param>
internal sealed class DescribeAuditLogHandler(
    NodeAuditLog log, Authorizer access, MetadataCache metadata, ControllerLoop quorum, IControllerChannel? controller)
    : IApiHandler<DescribeAuditLogRequest, DescribeAuditLogResponse>
{
    public async ValueTask<DescribeAuditLogResponse?> HandleAsync(
        DescribeAuditLogRequest request, RequestContext context)
    {
        var dedicated = DedicatedController();
        if (!request.FromController || controller is null || dedicated is null)
        {
            var response = log.Read(request, context, access);
            response.ControllerId = dedicated ?? -1;
            return response;
        }
        try
        {
            return await controller.SendAsync(request, context);
        }
        catch (KafkaException error)
        {
            // During an upgrade the controller may not have this API, which is not a failure of this broker.
            return request.ToError(error.Code, error.Message);
        }
    }

    private int? DedicatedController() =>
        quorum.Leader.LeaderId is { } id && id != quorum.Local.Id && metadata.Image.Cluster.Broker(id) is null
            ? id
            : null;
}
