using Platform.Api.Kafka;

namespace Platform.Api.RestProxy.V3.Clusters;

/// <summary>The cluster, with links to its resources.</summary>
internal sealed record KafkaClusterResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, Relationship? Controller, Relationship Acls,
    Relationship Brokers, Relationship BrokerConfigs, Relationship ConsumerGroups, Relationship Topics,
    Relationship PartitionReassignments);

/// <summary>The cluster: a proxy serves exactly one.</summary>
internal static class ClusterEndpoints
{
    public static void MapClusters(this RouteGroupBuilder v3)
    {
        var clusters = v3.MapGroup("").WithTags("Cluster (v3)");
        clusters.MapGet("", ListAsync).WithName("listKafkaClusters")
            .WithSummary("List clusters (always the one cluster of this proxy)");
        clusters.MapGet("/{clusterId}", GetAsync).WithName("getKafkaCluster")
            .WithSummary("Get the cluster");
    }

    private static async Task<V3Answer<ResourceList<KafkaClusterResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway)
    {
        var links = await ResourceLinks.ForAsync(context, gateway);
        var cluster = await DescribeAsync(links, gateway, context.RequestAborted);
        return new(links.List("KafkaClusterList", links.ClustersUrl, [cluster], one => new(one.ClusterId)));
    }

    private static async Task<V3Answer<KafkaClusterResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        return new(await DescribeAsync(links, gateway, context.RequestAborted));
    }

    private static async Task<KafkaClusterResource> DescribeAsync(
        ResourceLinks links, ClusterGateway gateway, CancellationToken cancellation)
    {
        var cluster = await gateway.Admin.DescribeClusterAsync(cancellation);
        return new KafkaClusterResource(
            "KafkaCluster", links.Metadata(links.Url()), links.ClusterId,
            cluster.ControllerId < 0 ? null : links.Related("brokers", cluster.ControllerId),
            links.Related("acls"), links.Related("brokers"), links.Related("broker-configs"),
            links.Related("consumer-groups"), links.Related("topics"),
            links.Related("topics", "-", "partitions", "-", "reassignment"));
    }
}
