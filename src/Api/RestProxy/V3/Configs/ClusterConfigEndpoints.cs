using Platform.Api.Http;
using Platform.Api.Kafka;

namespace Platform.Api.RestProxy.V3.Configs;

/// <summary>Settings that all brokers share and that can be changed at run time.</summary>
internal static class ClusterConfigEndpoints
{
    public static void MapClusterConfigs(this RouteGroupBuilder v3)
    {
        var configs = v3.MapGroup("/{clusterId}").WithTags("Configs (v3)");
        configs.MapGet("/broker-configs", ListAsync).WithName("listKafkaClusterConfigs")
            .WithSummary("List the cluster-wide broker configs");
        configs.MapPost("/broker-configs:alter", AlterAsync).WithName("updateKafkaClusterConfigs")
            .Takes<AlterConfigsRequest>().WithSummary("Alter several cluster-wide broker configs atomically");
        configs.MapGet("/broker-configs/{name}", GetAsync).WithName("getKafkaClusterConfig")
            .WithSummary("Get a cluster-wide broker config");
        configs.MapPut("/broker-configs/{name}", SetAsync).WithName("updateKafkaClusterConfig")
            .Takes<UpdateConfigRequest>().WithSummary("Set a cluster-wide broker config");
        configs.MapDelete("/broker-configs/{name}", ResetAsync).WithName("deleteKafkaClusterConfig")
            .WithSummary("Reset a cluster-wide broker config to its default");
    }

    private static async Task<V3Answer<ResourceList<KafkaConfigResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId) =>
        await (await ConfigsAsync(context, gateway, clusterId)).ListAsync();

    private static async Task<NoContentAnswer> AlterAsync(
        HttpContext context, ClusterGateway gateway, string clusterId) =>
        await (await ConfigsAsync(context, gateway, clusterId)).AlterAsync(context);

    private static async Task<V3Answer<KafkaConfigResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string name) =>
        await (await ConfigsAsync(context, gateway, clusterId)).GetAsync(name);

    private static async Task<NoContentAnswer> SetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string name) =>
        await (await ConfigsAsync(context, gateway, clusterId)).SetAsync(context, name);

    private static async Task<NoContentAnswer> ResetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string name) =>
        await (await ConfigsAsync(context, gateway, clusterId)).ResetAsync(name);

    private static async Task<OwnedConfigs> ConfigsAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var owner = ConfigOwner.AllBrokers(links);
        return new OwnedConfigs(gateway, links, owner, context.RequestAborted);
    }
}
