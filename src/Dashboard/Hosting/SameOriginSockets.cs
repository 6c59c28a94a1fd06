using Microsoft.AspNetCore.Http;
using Platform.Dashboard.SignIn;

namespace Platform.Dashboard.Hosting;

/// <summary>
/// Refuses web sockets that a page of another site opens: browsers let any page do that, and send its user's
/// cookies along.
/// </summary>
internal static class SameOriginSockets
{
    public static Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var origin = context.Request.Headers.Origin.ToString();
        var isUpgrade = context.Request.Headers.Upgrade.Count > 0;
        if (!isUpgrade || origin.Length == 0 || SameOrigin.Is(origin, context.Request))
            return next(context);
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return context.Response.WriteAsync($"WebSocket connections must originate from {context.Request.Host}.",
            context.RequestAborted);
    }
}
