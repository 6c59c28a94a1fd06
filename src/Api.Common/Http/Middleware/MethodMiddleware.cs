using Microsoft.Net.Http.Headers;

namespace Platform.Api.Http.Middleware;

/// <summary>
/// Answers HEAD like GET without the body, which the web server leaves out by itself, and OPTIONS with the methods of the path.
/// Runs before routing, which knows only the methods that endpoints name.
/// </summary>
internal sealed class MethodMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context) => HttpMethods.IsHead(context.Request.Method) ? HeadAsync(context)
        : HttpMethods.IsOptions(context.Request.Method) ? OptionsAsync(context) : next(context);

    private async Task HeadAsync(HttpContext context)
    {
        context.Features.Set(HeadRequest.Instance);
        context.Request.Method = HttpMethods.Get;
        try
        {
            await next(context);
        }
        finally
        {
            context.Request.Method = HttpMethods.Head;
        }
    }

    private async Task OptionsAsync(HttpContext context)
    {
        await next(context);
        if (context.Response is not { StatusCode: StatusCodes.Status405MethodNotAllowed, HasStarted: false } response)
            return;
        response.StatusCode = StatusCodes.Status204NoContent;
        response.Headers.Append(HeaderNames.Allow, HttpMethods.Options);
    }
}

/// <summary>Put on a request that came as HEAD and is served as GET.</summary>
internal sealed class HeadRequest
{
    public static HeadRequest Instance { get; } = new();
}
