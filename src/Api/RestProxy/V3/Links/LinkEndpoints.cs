using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Operations.Admin;
using Platform.Operations.Copying;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>Lists, creates and deletes cluster links.</summary>
internal static class LinkEndpoints
{
    public static RouteGroupBuilder MapLinkGroup(this RouteGroupBuilder v3) =>
        v3.MapGroup("/{clusterId}/links").WithTags("Cluster Linking (v3)");

    public static void MapLinks(this RouteGroupBuilder v3)
    {
        var links = v3.MapLinkGroup();
        links.MapGet("", ListAsync).WithName("listKafkaLinks").WithSummary("List the cluster links");
        links.MapPost("", CreateAsync).WithName("createKafkaLink").Takes<CreateLinkRequest>()
            .WithSummary("Create a cluster link");
        links.MapGet("/{linkName}", GetAsync).WithName("getKafkaLink").WithSummary("Get a cluster link");
        links.MapDelete("/{linkName}", DeleteAsync).WithName("deleteKafkaLink")
            .WithSummary("Delete a cluster link, and keep its topics");
    }

    private static async Task<V3Answer<ResourceList<KafkaLinkResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId)
    {
        var urls = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var found = (await links.ListAsync(context.RequestAborted)).Select(link => Describe(urls, link));
        return new(urls.List("KafkaLinkDataList", urls.Url("links"), found, link => new(link.LinkName)));
    }

    private static async Task<V3Answer<KafkaLinkResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName)
    {
        var urls = await ResourceLinks.ForAsync(context, gateway, clusterId);
        return new(Describe(urls, await links.RequireAsync(linkName, context.RequestAborted)));
    }

    private static async Task<NoContentAnswer> CreateAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId,
        [FromQuery(Name = "link_name")] string linkName, [FromQuery(Name = "validate_only")] bool validateOnly = false,
        [FromQuery(Name = "validate_link")] bool validateLink = true)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<CreateLinkRequest>(context);
        // In a path, "-" stands for all links, and clients remove dot segments.
        if (linkName.Trim() is "" or "-" or "." or "..")
            throw ProblemException.Invalid($"link_name '{linkName}' cannot be used. Choose another name.");
        var isReverse = request.DestinationClusterId is { Length: > 0 } destination && destination != clusterId;
        if (isReverse || !string.IsNullOrEmpty(request.ClusterLinkId))
        {
            throw ProblemException.Invalid("Source-initiated and bidirectional links are not supported. Create the "
                + "link in its target cluster, without destination_cluster_id and cluster_link_id.");
        }
        var connectors = await links.ConnectorsAsync(AclOperation.Alter, context.RequestAborted);
        var sourceId = request.SourceClusterId is { Length: > 0 } id ? id : request.RemoteClusterId;
        LinkConfigValue[] unvalidated = validateLink ? [] : [new(LinkCreation.ValidationConfig, "false")];
        var change = new LinkChange([.. request.Configs ?? [], .. unvalidated], validateOnly);
        await connectors.CreateAsync(gateway.Admin, linkName, sourceId, change, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        HttpContext context, ClusterGateway gateway, CallerLinks links, string clusterId, string linkName,
        bool force = false, [FromQuery(Name = "validate_only")] bool validateOnly = false)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var link = (await links.RequireAsync(linkName, context.RequestAborted)).Status;
        var connectors = await links.ConnectorsAsync(AclOperation.Alter, context.RequestAborted);
        if (!force && link.ReadOnlyMirrors().Count > 0)
        {
            throw new ProblemException(StatusCodes.Status409Conflict, "The link has mirror topics, which would stay "
                + "read-only. Promote them or fail them over first, or set force to true.");
        }
        if (validateOnly)
            return NoContentAnswer.Instance;
        await connectors.DeleteAsync(gateway.Admin, linkName, context.RequestAborted);
        await links.Admin.ForgetAsync(link, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static KafkaLinkResource Describe(ResourceLinks urls, FoundLink found)
    {
        var link = found.Status;
        var state = StateOf(found);
        var problems = link.Problems.Count == 0 ? null : string.Join('\n', link.Problems);
        if (state is "UNAVAILABLE" or "FAILED")
            problems ??= "No task of the link is running, or it has not reached the source.";
        return new KafkaLinkResource(
            "KafkaLinkData", urls.Metadata(urls.Url("links", link.Name), "link", link.Name), link.Name, link.Name,
            link.SourceClusterId, link.SourceClusterId, link.ReadOnlyMirrors().ConvertAll(mirror => mirror.Topic.Name),
            state, problems is null ? "NO_ERROR" : "UNKNOWN", problems, link.Differences.ConvertAll(Describe));
    }

    private static LinkDifference Describe(Difference difference) => new(
        StoredNames<DifferenceKind>.Of(difference.Kind), difference.Description, difference.Resource,
        difference.MirrorTopic, StoredNames<Blocks>.Of(difference.Blocks), difference.IsExpected, difference.IsLasting);

    private static string StateOf(FoundLink link)
    {
        if (link.ConnectorState is "FAILED" or "PAUSED")
            return link.ConnectorState;
        if (link.ConnectorState == "STOPPED")
            return "PAUSED";
        var mirrors = link.Status.ReadOnlyMirrors();
        var lacksSource = mirrors.Count == 0
            ? link.Status.SourceClusterId is null
            : mirrors.TrueForAll(mirror => mirror.State == MirrorState.SourceUnavailable);
        return link.Status.IsRunning && !lacksSource ? "ACTIVE" : "UNAVAILABLE";
    }
}
