using Microsoft.AspNetCore.Http;

namespace Platform.Dashboard.SignIn;

/// <summary>What somebody gets who has not signed in: people the page where they can, programs and scripts a 401.</summary>
internal static class SignInRefusal
{
    public static Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (IsPage(request))
        {
            response.Redirect(SignInEndpoints.AddressFor(context, request.PathBase + request.Path + request.QueryString));
            return Task.CompletedTask;
        }
        response.StatusCode = StatusCodes.Status401Unauthorized;
        // Browsers would ask for a password in a window of their own.
        if (!request.Headers.ContainsKey("Sec-Fetch-Mode"))
            response.Headers.WWWAuthenticate = BasicCredentials.Challenge;
        response.ContentType = "text/plain; charset=utf-8";
        return response.WriteAsync($"Sign in first at {SignInEndpoints.Prefixed(context, SignInEndpoints.Login)}\n", context.RequestAborted);
    }

    /// <summary>True when a person has opened an address.</summary>
    public static bool IsPage(HttpRequest request) => (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);
}
