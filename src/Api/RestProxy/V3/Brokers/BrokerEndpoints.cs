using Platform.Api.Kafka;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Brokers;

/// <summary>A live broker.</summary>
internal sealed record KafkaBrokerResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, int BrokerId, string Host, int Port, string? Rack,
    Relationship Configs, Relationship PartitionReplicas);

/// <summary>Brokers.</summary>
internal static class BrokerEndpoints
{
    public static void MapBrokers(this RouteGroupBuilder v3)
    {
        var brokers = v3.MapGroup("/{clusterId}/brokers").WithTags("Broker (v3)");
        brokers.MapGet("", ListAsync).WithName("listKafkaBrokers").WithSummary("List the live brokers");
        brokers.MapGet("/{brokerId:int}", GetAsync).WithName("getKafkaBroker").WithSummary("Get a broker");
    }

    private static async Task<V3Answer<ResourceList<KafkaBrokerResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var cluster = await gateway.Admin.DescribeClusterAsync(context.RequestAborted);
        return new(links.List("KafkaBrokerList", links.Url("brokers"),
            cluster.Brokers.Select(one => Describe(links, one)), one => new(one.BrokerId)));
    }

    private static async Task<V3Answer<KafkaBrokerResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        return new(Describe(links, await RequireAsync(gateway, brokerId, context.RequestAborted)));
    }

    /// <summary>The broker, or 404 when none with this id lives.</summary>
    public static async Task<BrokerInfo> RequireAsync(
        ClusterGateway gateway, int brokerId, CancellationToken cancellation)
    {
        var cluster = await gateway.Admin.DescribeClusterAsync(cancellation);
        return cluster.Brokers.FirstOrDefault(broker => broker.Id == brokerId) ?? throw V3Problems.NotFound();
    }

    private static KafkaBrokerResource Describe(ResourceLinks links, BrokerInfo broker)
    {
        var self = links.Url("brokers", broker.Id);
        return new KafkaBrokerResource(
            "KafkaBroker", links.Metadata(self, "broker", broker.Id), links.ClusterId, broker.Id,
            broker.Host, broker.Port, broker.Rack,
            new Relationship(self + "/configs"), new Relationship(self + "/partition-replicas"));
    }
}
