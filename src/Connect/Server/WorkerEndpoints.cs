using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Connect.Rest;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>All endpoints of a Connect worker, and the conditions under which they are served.</summary>
internal static class WorkerEndpoints
{
    /// <summary>Tools enable their features by this number.</summary>
    private const string CompatibleVersion = "4.4.0-platform";

    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(10);

    public static void MapConnect(this IEndpointRouteBuilder endpoints)
    {
        endpoints.MapGet("/health", GetHealthAsync).WithName("healthCheck").WithTags("Worker").DisableRateLimiting()
            .WithSummary("Check that the worker can serve requests")
            .Produces<WorkerHealth>().Produces<WorkerHealth>(StatusCodes.Status500InternalServerError)
            .Produces<WorkerHealth>(StatusCodes.Status503ServiceUnavailable);

        var api = endpoints.MapGroup("").WithMetadata(new SurfaceMetadata(Surface.Connect, ConnectJson.Default.Options)).AddEndpointFilter(AdmitAsync)
            .WithError(MediaTypes.Json, new ProblemException(StatusCodes.Status404NotFound, "Connector orders not found"));
        api.MapGet("/", GetServerInfoAsync).WithName("serverInfo").WithTags("Worker").WithSummary("Get the version and the Kafka cluster id");
        api.MapGroup("/connectors").WithTags("Connectors").MapConnectors();
        api.MapExpandedConnectors();
        api.MapGroup("/connectors/{connector}").WithTags("Connectors").MapLifecycle();
        api.MapGroup("/connectors/{connector}").WithTags("Offsets").MapOffsets();
        api.MapGroup("/connector-plugins").WithTags("Plugins").MapPlugins();
        api.MapGroup("/admin/loggers").WithTags("Loggers").WithMetadata(new AdminEndpoint()).MapLoggers();
    }

    private static async ValueTask<object?> AdmitAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var context = invocation.HttpContext;
        var listener = context.Features.Get<RestListener>()!;
        var isAdmin = context.GetEndpoint()!.Metadata.GetMetadata<AdminEndpoint>() is not null;
        if (!(isAdmin ? listener.ServesAdmin : listener.ServesConnectors))
            return TypedResults.NotFound();
        await AuthorizeAsync(context);
        await context.RequestServices.GetRequiredService<Worker>().Started.WaitAsync(context.RequestAborted);
        return await next(invocation);
    }

    // Validation counts as a change, because it makes the worker connect to the systems that the configs name.
    private static async Task AuthorizeAsync(HttpContext context)
    {
        if (LoggedInAs.NameOf(context) is null)
            return;
        var required = HttpMethods.IsGet(context.Request.Method) ? AclOperation.Describe : AclOperation.Alter;
        var granted = await context.RequestServices.GetRequiredService<CallerRights>().OfClusterAsync(context.RequestAborted);
        if (!granted.Contains(required))
        {
            throw new ProblemException(StatusCodes.Status403Forbidden,
                $"{LoggedInAs.PrincipalOf(context)} is not authorized. Grant it {required} on the cluster.");
        }
    }

    private static async Task<ServerInfo> GetServerInfoAsync(Worker worker, CancellationToken cancellation)
    {
        var cluster = await worker.Admin.DescribeClusterAsync(cancellation);
        return new ServerInfo(CompatibleVersion, typeof(Worker).Assembly.GetName().Version!.ToString(3), cluster.ClusterId);
    }

    private static async Task<IResult> GetHealthAsync(Worker worker, CancellationToken cancellation)
    {
        if (!worker.Started.IsCompleted)
            return TypedResults.Json(new WorkerHealth("starting", "Worker is still starting up."), statusCode: StatusCodes.Status503ServiceUnavailable);
        using var timeout = new CancellationTokenSource(HealthTimeout, worker.Context.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            await worker.Started;
            await worker.ReadConfigAsync(limit.Token);
            return TypedResults.Ok(new WorkerHealth("healthy", "Worker has completed startup and is ready to handle requests."));
        }
        catch (Exception error) when (error is ConnectException or KafkaException || timeout.IsCancellationRequested)
        {
            // This route needs no authentication, so the details stay in the log.
            return TypedResults.Json(new WorkerHealth("unhealthy", "Worker cannot read its config topic. Its log has the cause."),
                statusCode: StatusCodes.Status500InternalServerError);
        }
    }

    /// <summary>Marks the endpoints that <c>admin.listeners</c> serve.</summary>
    private sealed record AdminEndpoint;
}
