using System.Net.Security;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using MediaTypeHeaderValue = System.Net.Http.Headers.MediaTypeHeaderValue;

namespace Platform.Api.Http;

/// <summary>Forwards a request unchanged to another process of ours.</summary>
internal static class ForwardedRequest
{
    /// <summary>Marks forwarded requests, as Confluent's registries do; they are not forwarded again.</summary>
    public const string Header = "X-Forward";

    /// <summary>Names the cluster and the group of the schema registry that has forwarded a request.</summary>
    public const string RegistryGroupHeader = "X-Registry-Group";

    /// <summary>The client's own name for a request, which answers repeat.</summary>
    public const string IdHeader = "X-Request-ID";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    // Not the Idempotency-Key: this process has claimed it, so the other one would wait for this one.
    private static readonly string[] Headers = ["Accept", "If-Match", IdHeader];

    /// <summary>The request for another process.</summary>
    /// <param name="url">Its base address.</param>
    /// <param name="context">The request as it came.</param>
    /// <param name="body">Its body.</param>
    public static HttpRequestMessage Create(string url, HttpContext context, ReadOnlyMemory<byte> body)
    {
        var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), TargetOf(url, context));
        foreach (var name in Headers)
        {
            if (context.Request.Headers.TryGetValue(name, out var value))
                request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)value);
        }
        if (context.Features.Get<LoggedInAs>() is { } caller)
            AddLogin(request, caller.Header);
        else if (context.Request.Headers.TryGetValue(HeaderNames.Authorization, out var unread))
            request.Headers.TryAddWithoutValidation(HeaderNames.Authorization, (IEnumerable<string?>)unread);
        request.Headers.Add(Header, "true");
        request.Content = new ReadOnlyMemoryContent(body);
        if (MediaTypeHeaderValue.TryParse(context.Request.ContentType, out var type))
            request.Content.Headers.ContentType = type;
        return request;
    }

    /// <summary>This process's value of <see cref="RegistryGroupHeader"/>.</summary>
    public static string RegistryGroupOf(ApiOptions options, string clusterId) =>
        Uri.EscapeDataString($"{clusterId}/{options.RegistryGroupId}");

    /// <summary>Passes on what a caller has logged in with.</summary>
    /// <exception cref="ProblemException">50003 when it could be read on its way.</exception>
    public static void AddLogin(HttpRequestMessage request, string login)
    {
        if (request.RequestUri!.Scheme != Uri.UriSchemeHttps)
            throw new ProblemException(50003, "This request must be handled by "
                + $"{request.RequestUri.GetLeftPart(UriPartial.Authority)}, which does not use TLS, so your credentials are not "
                + "forwarded to it. Send the request there directly, or give every instance a certificate (ssl.keystore.location).");
        request.Headers.TryAddWithoutValidation(HeaderNames.Authorization, login);
    }

    /// <summary>A client for such requests.</summary>
    /// <param name="timeout">How long an answer may take.</param>
    /// <param name="tls">Whom it trusts.</param>
    public static HttpClient NewClient(TimeSpan timeout, SslClientAuthenticationOptions tls) => new(new SocketsHttpHandler
    {
        ConnectTimeout = ConnectTimeout,
        UseProxy = false,
        AllowAutoRedirect = false,
        SslOptions = tls,
    })
    { Timeout = timeout };

    // The raw target keeps the client's own encoding of names with slashes, and the prefix of a context.
    private static Uri TargetOf(string url, HttpContext context) =>
        new(url + context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
}
