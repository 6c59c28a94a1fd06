using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A running controller that becomes a voter.</summary>
/// <param name="NodeId">Its node id.</param>
/// <param name="DirectoryId">The id of its metadata log directory, as the quorum's observers show it.</param>
/// <param name="Endpoint">Its controller listener, as NAME://host:port.</param>
internal sealed record AddVoterRequest(int NodeId, string DirectoryId, string Endpoint);

/// <summary>The finalized version of a feature, and the versions that the brokers support.</summary>
internal sealed record KafkaFeature(string Name, int FinalizedVersion, int MinVersion, int MaxVersion);

/// <summary>An upgrade or a downgrade of feature versions.</summary>
/// <param name="ReleaseVersion">A Kafka release, such as 4.1, which selects the versions of all features.</param>
/// <param name="Features">The versions of single features.</param>
/// <param name="Downgrade">Lower the versions.</param>
/// <param name="Unsafe">Request an unsafe downgrade. The controller still rejects one that would lose metadata.</param>
/// <param name="ValidateOnly">Validate the request without applying it.</param>
internal sealed record UpdateFeaturesRequest(string? ReleaseVersion = null,
    IReadOnlyDictionary<string, short>? Features = null, bool Downgrade = false, bool Unsafe = false,
    bool ValidateOnly = false);

/// <summary>The new versions by feature.</summary>
internal sealed record UpdateFeaturesResponse(IReadOnlyDictionary<string, short> Features);

/// <summary>The voters of the controller quorum, and the feature versions.</summary>
internal static class ControllerEndpoints
{
    public static void MapControllerAdmin(this RouteGroupBuilder admin)
    {
        var routes = admin.MapGroup("/{clusterId}").WithTags("Cluster (v3)");
        routes.MapPost("/quorum/voters", AddVoterAsync).WithName("addKafkaVoter").Takes<AddVoterRequest>()
            .WithSummary("Add a running controller to the quorum as a voter");
        routes.MapDelete("/quorum/voters/{nodeId:int}/{directoryId}", RemoveVoterAsync).WithName("removeKafkaVoter")
            .WithSummary("Remove a controller from the quorum");
        routes.MapPost("/controllers/{nodeId:int}:unregister", UnregisterAsync).WithName("unregisterKafkaController")
            .WithSummary("Unregister a controller that was removed permanently and is not a voter");
        routes.MapGet("/features", ListFeaturesAsync).WithName("listKafkaFeatures")
            .WithSummary("List the finalized and the supported feature versions");
        routes.MapPost("/features:update", UpdateFeaturesAsync).WithName("updateKafkaFeatures")
            .Takes<UpdateFeaturesRequest>().WithSummary("Upgrade or downgrade feature versions");
    }

    private static async Task<NoContentAnswer> AddVoterAsync(HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var voter = await JsonBody.ReadAsync<AddVoterRequest>(context);
        await Voters.AddAsync(gateway.Admin, voter.NodeId, voter.DirectoryId, voter.Endpoint, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<NoContentAnswer> RemoveVoterAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int nodeId, string directoryId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await Voters.RemoveAsync(gateway.Admin, nodeId, directoryId, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<NoContentAnswer> UnregisterAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int nodeId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await gateway.Admin.UnregisterControllerAsync(nodeId, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V3Answer<ResourceList<KafkaFeature>>> ListFeaturesAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        var features = (await gateway.Admin.DescribeFeaturesAsync(context.RequestAborted))
            .Select(static one => new KafkaFeature(one.Name, one.FinalizedLevel, one.MinSupported, one.MaxSupported));
        return new(links.List("KafkaFeatureList", links.Url("features"), features, one => new(one.Name)));
    }

    private static async Task<V3Answer<UpdateFeaturesResponse>> UpdateFeaturesAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<UpdateFeaturesRequest>(context);
        var type = (request.Downgrade, request.Unsafe) switch
        {
            (false, false) => FeatureUpgradeType.Upgrade,
            (true, false) => FeatureUpgradeType.SafeDowngrade,
            (true, true) => FeatureUpgradeType.UnsafeDowngrade,
            _ => throw ProblemException.Invalid("\"unsafe\" needs \"downgrade\": true."),
        };
        var update = new FeatureUpdate(request.Features ?? new Dictionary<string, short>(), request.ReleaseVersion);
        var versions = await update.RunAsync(gateway.Admin, type, request.ValidateOnly, context.RequestAborted);
        return new(new UpdateFeaturesResponse(versions));
    }
}
