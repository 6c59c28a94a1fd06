using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.SignIn;

/// <summary>Finds out who asks, before anything is looked at.</summary>
internal static class SignInPipeline
{
    public static void UseSignIn(this WebApplication app)
    {
        app.Use(SeeHttpsOfProxyAsync);
        app.Use(CheckOriginAsync);
        app.UseAuthentication();
        app.Use(EnterAsync);
        app.UseAuthorization();
    }

    // It decides about the cookie's name and protection only. Whoever lies about it harms their own cookie.
    private static Task SeeHttpsOfProxyAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers["X-Forwarded-Proto"].ToString().StartsWith("https", StringComparison.OrdinalIgnoreCase))
            context.Request.Scheme = "https";
        return next(context);
    }

    // Cookies of a site go along with forms of its sibling hosts, whatever SameSite says.
    private static Task CheckOriginAsync(HttpContext context, RequestDelegate next)
    {
        var origin = context.Request.Headers.Origin.ToString();
        if (!HttpMethods.IsPost(context.Request.Method) || origin.Length == 0 || SameOrigin.Is(origin, context.Request))
            return next(context);
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return context.Response.WriteAsync($"Forms must be submitted from {context.Request.Host}.\n", context.RequestAborted);
    }

    private static Task EnterAsync(HttpContext context, RequestDelegate next)
    {
        context.RequestServices.GetRequiredService<Visitor>().Enter(context.User);
        context.Response.OnStarting(() =>
        {
            // After a sign-out the browser's way back must not show the page again. Scripts and styles say themselves how long they are kept.
            if (context.Response.Headers.CacheControl.Count == 0)
                context.Response.Headers.CacheControl = "no-store";
            return Task.CompletedTask;
        });
        return next(context);
    }
}
