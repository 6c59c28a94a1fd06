using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;

namespace Platform.Serialization.Registry;

/// <summary>A buffered response of a schema registry.</summary>
/// <param name="Url">The base URL that responded, without credentials.</param>
/// <param name="Status">The HTTP status.</param>
/// <param name="Body">The response body.</param>
internal sealed record RegistryResponse(string Url, int Status, byte[] Body)
{
    public bool IsSuccess => Status is >= 200 and < 300;

    /// <summary>The body as a registry error, or null if it is something else, such as the page of a proxy.</summary>
    public RegistryError? ReadError()
    {
        try
        {
            return JsonSerializer.Deserialize(Body, RegistryJson.Default.RegistryError);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>The HTTP layer of every request to a schema registry: authentication, TLS, timeouts, failover and retries.</summary>
internal sealed class RegistryHttp : IDisposable
{
    private const string MediaType = "application/vnd.schemaregistry.v1+json";
    private const int MaxResponseBytes = 64 * 1024 * 1024;
    private const int MaxConnections = 8;

    // A subject may contain dot segments, which must reach the server unchanged.
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly SchemaRegistryOptions _options;
    private readonly HttpClient _http;

    /// <summary>The index of the URL that is tried first: the last one that responded.</summary>
    private int _preferredUrl;
    private string? _certificateProblem;

    public RegistryHttp(SchemaRegistryOptions options)
    {
        _options = options;
        var handler = new SocketsHttpHandler
        {
            MaxConnectionsPerServer = MaxConnections,
            AllowAutoRedirect = options.FollowsRedirects,
            SslOptions = options.Tls?.Invoke(problem => _certificateProblem = problem) ?? new(),
        };
        _http = new HttpClient(handler) { MaxResponseContentBufferSize = MaxResponseBytes, Timeout = Timeout.InfiniteTimeSpan };
    }

    public static string WithoutCredentials(Uri url) =>
        url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');

    /// <summary>Creates a request for a path and query below the base URL of a registry.</summary>
    private static HttpRequestMessage CreateRequest(HttpMethod method, Uri url, string path, byte[]? body)
    {
        var request = new HttpRequestMessage(method, new Uri($"{WithoutCredentials(url)}/{path}", Verbatim));
        request.Headers.Accept.ParseAdd($"{MediaType}, application/json;q=0.5");
        if (body is not null)
            request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue(MediaType) } };
        return request;
    }

    /// <summary>Sends a request and returns the response, whatever its status.</summary>
    /// <exception cref="RegistryException">No URL responded.</exception>
    public async Task<RegistryResponse> SendAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        var urls = CurrentUrls();
        var first = _preferredUrl;
        var attempts = urls.Count * (_options.MaxRetries + 1L);
        for (var attempt = 0L; ; attempt++)
        {
            if (attempt > 0 && attempt % urls.Count == 0)
                await Task.Delay(_options.RetryBackoff, _options.TimeProvider, cancellation);
            var index = (int)((first + attempt) % urls.Count);
            try
            {
                var response = await SendOnceAsync(method, urls[index], path, body, cancellation);
                _preferredUrl = index;
                if (!IsRetriable(response.Status) || attempt + 1 >= attempts)
                    return response;
            }
            catch (RegistryException error)
            {
                // Waiting for a timeout again would take minutes, and a rejected certificate stays rejected.
                if (error.InnerException is not HttpRequestException { InnerException: not AuthenticationException })
                    attempts = Math.Min(attempts, urls.Count);
                if (attempt + 1 >= attempts)
                    throw;
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private static bool IsRetriable(int status) => (HttpStatusCode)status is HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests
        or HttpStatusCode.InternalServerError or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout;

    private IReadOnlyList<Uri> CurrentUrls()
    {
        if (_options.UrlSource is not { } source)
            return _options.Urls;
        return [source() ?? throw new RegistryException("the schema registry has not started yet")];
    }

    private async Task<RegistryResponse> SendOnceAsync(HttpMethod method, Uri url, string path, byte[]? body, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(_options.RequestTimeout, _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        using var request = CreateRequest(method, url, path, body);
        request.Headers.Authorization = AuthorizationFor(url);
        var shownUrl = WithoutCredentials(url);
        try
        {
            using var response = await _http.SendAsync(request, either.Token);
            return new RegistryResponse(shownUrl, (int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(either.Token));
        }
        catch (HttpRequestException error)
        {
            var cause = error.InnerException is AuthenticationException tls
                ? $"the TLS handshake failed: {_certificateProblem ?? tls.Message}. Check the schema.registry.ssl.* properties" : error.Message;
            throw new RegistryException($"the schema registry at {shownUrl} cannot be reached: {cause}", error);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            var seconds = _options.RequestTimeout.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
            throw new RegistryException($"the schema registry at {shownUrl} did not respond within {seconds} s", error);
        }
    }

    internal AuthenticationHeaderValue? AuthorizationFor(Uri url)
    {
        if (_options.BearerToken is { } token)
            return new AuthenticationHeaderValue("Bearer", token);
        // As in Confluent's clients, the credentials of one URL also apply to the others.
        var inUrl = _options.Urls.Prepend(url).Select(one => one.UserInfo).FirstOrDefault(info => info.Length > 0);
        var userInfo = _options.BasicAuthUserInfo ?? (inUrl is null ? null : Uri.UnescapeDataString(inUrl));
        return userInfo is null ? null : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(userInfo)));
    }
}
