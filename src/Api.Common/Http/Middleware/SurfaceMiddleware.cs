namespace Platform.Api.Http.Middleware;

/// <summary>
/// Runs after routing: an endpoint is only reachable by the port of its surface, and only for a client that accepts
/// one of the surface's media types.
/// </summary>
internal sealed class SurfaceMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<SurfaceMetadata>() is not { Surface: var surface })
            return next(context);
        if (context.Features.Get<SurfacePort>() is { } port && !port.Serves(surface))
        {
            context.SetEndpoint(null);
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }
        if (context.Features.Get<HeadRequest>() is not null && context.GetEndpoint()!.Metadata.GetMetadata<RefusesHead>() is not null)
        {
            context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            context.Response.Headers.Allow = HttpMethods.Get;
            return Task.CompletedTask;
        }
        // These two answer with JSON if they do not know the accepted types.
        if (surface is Surface.Connect or Surface.Sql)
            return next(context);
        string? accept = context.Request.Headers.Accept;
        var own = context.GetEndpoint()?.Metadata.GetMetadata<OwnMediaTypes>();
        // A client that accepts only the form of errors wants to see the error itself, not that a success has another form.
        if (!MediaTypes.Accepts(accept, MediaTypes.Of(surface)) && !ProblemDetails.IsWanted(context)
            && (own is null || !MediaTypes.Accepts(accept, own.Types)))
            throw MediaTypeProblem.ForAnswer([.. MediaTypes.Of(surface), .. own?.Types ?? []]);
        return next(context);
    }
}
