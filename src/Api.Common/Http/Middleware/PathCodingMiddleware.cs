using Microsoft.AspNetCore.Http.Features;

namespace Platform.Api.Http.Middleware;

/// <summary>The server decodes everything in a path but slashes, and so a percent sign before "2F" looked like one of these. Here both stay
/// as they were sent, and <see cref="PathSegment"/> decodes them together.</summary>
internal sealed class PathCodingMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        var path = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0];
        if (path.StartsWith('/') && path.Contains("%25", StringComparison.Ordinal))
            context.Request.Path = PathString.FromUriComponent(path.Replace("%25", "%2525", StringComparison.Ordinal));
        return next(context);
    }
}
