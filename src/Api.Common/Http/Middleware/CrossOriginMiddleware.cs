using Microsoft.Net.Http.Headers;

namespace Platform.Api.Http.Middleware;

/// <summary>
/// Lets pages of the origins that are set read answers (access.control.allow.origin); without any, browsers keep answers
/// from pages of others. Answers the question that a browser asks before it sends more than a simple request. Logins are for pages of origins that are
/// named: a browser that knows a password sends it along with whatever any page asks for.
/// </summary>
internal sealed class CrossOriginMiddleware(RequestDelegate next, ApiOptions options)
{
    // What browsers add by themselves, whichever page a request comes from.
    private const AuthenticationMethods SentUnasked = AuthenticationMethods.Basic | AuthenticationMethods.Certificate;
    private const string Any = "*";
    private const string Methods = "GET, POST, PUT, PATCH, DELETE, HEAD";
    private const string MaxAgeSeconds = "600";

    private static readonly string ExposedHeaders = string.Join(
        ", ", HeaderNames.ETag, HeaderNames.Location, ForwardedRequest.IdHeader, HeaderNames.RetryAfter,
        RateLimits.LimitHeader, RateLimits.RemainingHeader, RateLimits.ResetHeader,
        ExtensionHeaders.IdempotencyReplayed, ExtensionHeaders.IdempotencyScope, ExtensionHeaders.StreamPosition);

    public Task InvokeAsync(HttpContext context)
    {
        string? origin = context.Request.Headers.Origin;
        if (origin is null)
            return next(context);
        if ((options.Authentication & SentUnasked) != 0 && ChangesSomething(context.Request) && !MayLogIn(origin, context.Request))
            throw new ProblemException(40301, $"Cross-origin requests from {origin} are not allowed. Add the origin to allow.origin.");
        if (IsPostWithoutPreflight(context.Request) && !options.AllowedOrigins.Contains(Any) && !MayLogIn(origin, context.Request))
            throw new ProblemException(40301, $"Cross-origin requests from {origin} are not allowed. Add the origin to allow.origin.");
        // Browsers let any page open a WebSocket and read from it, regardless of CORS.
        if (IsWebSocket(context.Request) && !options.AllowedOrigins.Contains(Any) && !MayLogIn(origin, context.Request))
            throw new ProblemException(40301, $"WebSocket connections from {origin} are not allowed. Add the origin to allow.origin.");
        if (options.AllowedOrigins.Count == 0)
            return next(context);
        var headers = context.Response.Headers;
        headers.Append(HeaderNames.Vary, HeaderNames.Origin);
        if (!options.AllowedOrigins.Contains(Any) && !IsNamed(origin))
            return next(context);
        headers.AccessControlAllowOrigin = options.AllowedOrigins.Contains(Any) ? Any : origin;
        headers.AccessControlExposeHeaders = ExposedHeaders;
        if (!options.AllowedOrigins.Contains(Any))
            headers.AccessControlAllowCredentials = "true";
        if (!HttpMethods.IsOptions(context.Request.Method)
            || !context.Request.Headers.ContainsKey(HeaderNames.AccessControlRequestMethod))
            return next(context);
        headers.AccessControlAllowMethods = Methods;
        headers.AccessControlAllowHeaders = IsNamed(origin) || options.Authentication == AuthenticationMethods.None
            ? context.Request.Headers.AccessControlRequestHeaders
            : string.Join(", ", context.Request.Headers.GetCommaSeparatedValues(HeaderNames.AccessControlRequestHeaders)
                .Where(static name => !name.Equals(HeaderNames.Authorization, StringComparison.OrdinalIgnoreCase)));
        headers.AccessControlMaxAge = MaxAgeSeconds;
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    // With HTTP/2, a browser opens a WebSocket with CONNECT.
    private static bool IsWebSocket(HttpRequest request) => request.Headers.Upgrade.Count > 0 || HttpMethods.IsConnect(request.Method);

    // Browsers let any page send these media types without asking. They report the page's own site, even if a reverse
    // proxy has changed the Host header.
    private static bool IsPostWithoutPreflight(HttpRequest request) =>
        HttpMethods.IsPost(request.Method) && request.Headers["Sec-Fetch-Site"] != "same-origin"
        && MediaTypes.Essence(request.ContentType).ToString().ToLowerInvariant()
            is "" or MediaTypes.Text or MediaTypes.Form or "multipart/form-data";

    private bool IsNamed(string origin) => options.AllowedOrigins.Contains(origin, StringComparer.OrdinalIgnoreCase);

    private bool MayLogIn(string origin, HttpRequest request) => IsNamed(origin) || IsSameOrigin(origin, request);

    private static bool IsSameOrigin(string origin, HttpRequest request) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var page) && page.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase);

    private static bool ChangesSomething(HttpRequest request) => request.Headers.Upgrade.Count > 0
        || !(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) || HttpMethods.IsOptions(request.Method));
}
