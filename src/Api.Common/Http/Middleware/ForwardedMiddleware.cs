using Platform.Api.Kafka;

namespace Platform.Api.Http.Middleware;

/// <summary>Marks the response to a forwarded request if this port serves its API. The sender can then tell its peer
/// from another server that has taken over the peer's address. Runs after routing and before authentication.</summary>
internal sealed class ForwardedMiddleware(RequestDelegate next, ApiOptions options, IServiceProvider services)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (!context.Request.Headers.ContainsKey(ForwardedRequest.Header) || !IsServedHere(context))
            return next(context);
        context.Response.Headers[ForwardedRequest.Header] = "true";
        string? group = context.Request.Headers[ForwardedRequest.RegistryGroupHeader];
        return group is null ? next(context) : RunForGroupAsync(context, group);
    }

    // The registry of another cluster would run the write, and return one of its own schema ids.
    private async Task RunForGroupAsync(HttpContext context, string group)
    {
        var gateway = services.GetRequiredService<ClusterGateway>();
        if (group != ForwardedRequest.RegistryGroupOf(options, await gateway.ClusterIdAsync(context.RequestAborted)))
        {
            throw new ProblemException(
                StatusCodes.Status421MisdirectedRequest, "This schema registry belongs to another cluster or group.");
        }
        await next(context);
    }

    private static bool IsServedHere(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<SurfaceMetadata>() is not { Surface: var surface })
            return false;
        return context.Features.Get<SurfacePort>()?.Serves(surface) ?? true;
    }
}
