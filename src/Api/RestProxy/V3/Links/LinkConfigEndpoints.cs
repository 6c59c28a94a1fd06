using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Configs;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>Reads and changes the configs of a cluster link.</summary>
internal static class LinkConfigEndpoints
{
    public static void MapLinkConfigs(this RouteGroupBuilder v3)
    {
        var link = v3.MapLinkGroup().MapGroup("/{linkName}");
        link.MapGet("/configs", ListAsync).WithName("listKafkaLinkConfigs")
            .WithSummary("List the configs of a cluster link, without secrets");
        link.MapPut("/configs:alter", AlterAsync).WithName("updateKafkaLinkConfigBatch").Takes<AlterConfigsRequest>()
            .WithSummary("Change several configs of a cluster link");
        link.MapGet("/configs/{configName}", GetAsync).WithName("getKafkaLinkConfigs")
            .WithSummary("Get a config of a cluster link");
        link.MapPut("/configs/{configName}", SetAsync).WithName("updateKafkaLinkConfig").Takes<UpdateConfigRequest>()
            .WithSummary("Set a config of a cluster link");
        link.MapDelete("/configs/{configName}", ResetAsync).WithName("deleteKafkaLinkConfig")
            .WithSummary("Reset a config of a cluster link to its default");
    }

    private static async Task<V3Answer<ResourceList<KafkaLinkConfigResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName)
    {
        var urls = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var configs = await DescribeAsync(gateway, links, urls, linkName, context.RequestAborted);
        var self = urls.Url("links", linkName, "configs");
        return new(urls.List("KafkaLinkConfigDataList", self, configs, config => new(config.Name)));
    }

    private static async Task<V3Answer<KafkaLinkConfigResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        string configName)
    {
        var urls = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var configs = await DescribeAsync(gateway, links, urls, linkName, context.RequestAborted);
        return new(configs.Find(config => config.Name == configName)
            ?? throw V3Problems.ConfigNotFound(configName, $"link {linkName}", clusterId));
    }

    private static async Task<NoContentAnswer> SetAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        string configName)
    {
        var request = await JsonBody.ReadAsync<UpdateConfigRequest>(context);
        var change = new LinkChange([new(configName, request.Value)], ValidateOnly: false);
        return await ChangeAsync(context, gateway, links, clusterId, linkName, change);
    }

    private static Task<NoContentAnswer> ResetAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        string configName) =>
        ChangeAsync(context, gateway, links, clusterId, linkName, new([new(configName)], ValidateOnly: false));

    private static async Task<NoContentAnswer> AlterAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        [FromQuery(Name = "validate_only")] bool validateOnly = false)
    {
        var request = await JsonBody.ReadAsync<AlterConfigsRequest>(context);
        var configs = request.Data.Select(OwnedConfigs.ToChange)
            .Select(one => new LinkConfigValue(one.Name, one.Value));
        var change = new LinkChange([.. configs], validateOnly || request.ValidateOnly);
        return await ChangeAsync(context, gateway, links, clusterId, linkName, change);
    }

    private static async Task<NoContentAnswer> ChangeAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        LinkChange change)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await links.RequireAsync(linkName, context.RequestAborted);
        var connectors = await links.ConnectorsAsync(AclOperation.Alter, context.RequestAborted);
        await connectors.AlterAsync(gateway.Admin, linkName, change, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<List<KafkaLinkConfigResource>> DescribeAsync(
        ClusterGateway gateway, CallerLinks links, ResourceLinks urls, string link, CancellationToken cancellation)
    {
        await links.RequireAsync(link, cancellation);
        var connectors = await links.ConnectorsAsync(AclOperation.Describe, cancellation);
        var configs = await connectors.DescribeAsync(gateway.Admin, link, cancellation);
        return configs.ConvertAll(config => new KafkaLinkConfigResource(
            "KafkaLinkConfigData",
            urls.Metadata(urls.Url("links", link, "configs", config.Name), "link", link, "config", config.Name),
            urls.ClusterId, link, config.Name, config.Value, config.IsDefault, IsReadOnly: false, config.IsSensitive,
            config.IsDefault ? "DEFAULT_CONFIG" : "DYNAMIC_CLUSTER_LINK_CONFIG", Synonyms: []));
    }
}
