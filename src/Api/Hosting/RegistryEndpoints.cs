using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.SchemaRegistry;
using Platform.Api.SchemaRegistry.Associations;
using Platform.Api.SchemaRegistry.Config;
using Platform.Api.SchemaRegistry.Contexts;
using Platform.Api.SchemaRegistry.Exporters;
using Platform.Api.SchemaRegistry.Feeds;
using Platform.Api.SchemaRegistry.Keys;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Subjects;

namespace Platform.Api.Hosting;

/// <summary>All endpoints of the schema registry.</summary>
internal static class RegistryEndpoints
{
    /// <summary>How long a request waits for the schemas to be read before it is sent away with 503.</summary>
    private static readonly TimeSpan LoadWait = TimeSpan.FromSeconds(5);

    private static readonly JsonSerializerOptions Json = LenientJson.Options(RegistryJsonContext.Default);

    public static void MapSchemaRegistry(this IEndpointRouteBuilder endpoints)
    {
        var registry = endpoints.MapGroup("").WithMetadata(new SurfaceMetadata(Surface.Registry, Json))
            .WithErrors(MediaTypes.Registry, RegistryProblems.SubjectNotFound("orders-value"),
                RegistryProblems.Incompatible(StatusCodes.Status409Conflict, "orders-value", ["the type of field 'amount' changed"]))
            .AddEndpointFilterFactory((_, next) => context => WhenLoadedAsync(context, next))
            .AddEndpointFilterFactory((_, next) => context => AccessFilter.RunAsync(context, next));
        registry.MapSubjects().MapSchemas().MapCompatibility().MapConfig().MapModes().MapContexts().MapFeeds().MapLeader()
            .MapAssociations().MapKeys().MapExporters();
        registry.MapGet("/v1/metadata/version", Version).WithName("getSchemaRegistryVersion")
            .WithTags("Server Metadata (v1)").WithSummary("Get the server version");
        registry.MapGet("/v1/metadata/id", ClusterIdAsync).WithName("getClusterId")
            .WithTags("Server Metadata (v1)").WithSummary("Get the cluster id");
        registry.MapGet("/v1/metadata/deployment", Deployment).WithName("getDeployment")
            .WithTags("Server Metadata (v1)").WithSummary("Get the deployment type");
    }

    // An empty answer before the log was read would make clients register schemas anew, so nobody gets one.
    private static async ValueTask<object?> WhenLoadedAsync(
        EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var loaded = context.HttpContext.RequestServices.GetRequiredService<ISchemaLog>().Loaded;
        if (!loaded.IsCompleted)
            await Task.WhenAny(loaded, Task.Delay(LoadWait, context.HttpContext.RequestAborted));
        if (!loaded.IsCompletedSuccessfully)
            throw new ProblemException(StatusCodes.Status503ServiceUnavailable,
                "The schemas have not been loaded from Kafka yet. Retry shortly.");
        return await next(context);
    }

    private static RegistryAnswer<RegistryVersion> Version() =>
        new(new RegistryVersion(typeof(RegistryEndpoints).Assembly.GetName().Version!.ToString(3), ""));

    private static async Task<RegistryAnswer<RegistryClusterId>> ClusterIdAsync(
        ClusterGateway gateway, CancellationToken cancellation) => new(new RegistryClusterId(
            new RegistryScope([], new Dictionary<string, string>
            {
                ["kafka-cluster"] = await gateway.ClusterIdAsync(cancellation),
                ["schema-registry-cluster"] = "schema-registry",
            }), ""));

    private static RegistryAnswer<DeploymentAttributes> Deployment() =>
        new(new DeploymentAttributes(["deploymentScope:self-managed"]));
}
