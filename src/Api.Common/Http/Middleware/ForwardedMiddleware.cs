namespace Platform.Api.Http.Middleware;

/// <summary>Marks the response to a forwarded request if this port serves its API. The sender can then tell its peer
/// from another server that has taken over the peer's address. Runs after routing and before authentication.</summary>
internal sealed class ForwardedMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.Request.Headers.ContainsKey(ForwardedRequest.Header) && IsServedHere(context))
            context.Response.Headers[ForwardedRequest.Header] = "true";
        return next(context);
    }

    private static bool IsServedHere(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<SurfaceMetadata>() is not { Surface: var surface })
            return false;
        return context.Features.Get<SurfacePort>()?.Serves(surface) ?? true;
    }
}
