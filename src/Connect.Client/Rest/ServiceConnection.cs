using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;
using Platform.Client.Security;

namespace Platform.Connect.Rest;

/// <summary>An HTTP client for the properties <c>url</c>, <c>basic.auth.user.info</c> and <c>ssl.*</c> under one prefix.</summary>
internal sealed class ServiceConnection : IDisposable
{
    private readonly string _tlsPrefix;
    private string? _certificateProblem;

    /// <exception cref="FormatException">A property is invalid.</exception>
    public ServiceConnection(Properties properties, string prefix, string exampleUrl)
    {
        var text = properties.GetValueOrDefault(prefix + "url", "");
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            throw new FormatException($"{prefix}url must be a URL such as {exampleUrl}, not '{text[(text.LastIndexOf('@') + 1)..]}'");
        Url = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');

        _tlsPrefix = prefix + "ssl.";
        var ssl = properties.Where(property => property.Key.StartsWith(_tlsPrefix, StringComparison.Ordinal))
            .Select(property => KeyValuePair.Create(property.Key[prefix.Length..], property.Value));
        var tls = new TlsClient(new SecuritySettings(ssl), TimeProvider.System);
        Http = new HttpClient(new RateLimitRetryHandler(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            SslOptions = tls.OptionsFor(url.IdnHost, problem => _certificateProblem = problem),
        }));
        if ((properties.GetValueOrDefault(prefix + "basic.auth.user.info") ?? Uri.UnescapeDataString(url.UserInfo)) is { Length: > 0 } userInfo)
            Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(userInfo)));
    }

    /// <summary>The service's URL, without credentials.</summary>
    public string Url { get; }

    public HttpClient Http { get; }

    /// <summary>Explains why the service cannot be reached.</summary>
    public string CauseOf(HttpRequestException error) => error.InnerException is AuthenticationException tls
        ? $"the TLS handshake failed: {_certificateProblem ?? tls.Message}. Check the {_tlsPrefix}* properties"
        : error.Message;

    public void Dispose() => Http.Dispose();
}
