using System.Net.Http.Headers;
using System.Text.Json;

namespace Platform.Connect.Rest;

/// <summary>A worker has rejected a request, or could not be reached.</summary>
/// <param name="status">The HTTP status; null if there was no response.</param>
/// <param name="message">The worker's message, or the cause.</param>
/// <param name="cause">The failure of the connection.</param>
internal sealed class ConnectRequestException(int? status, string message, Exception? cause = null) : IOException(message, cause)
{
    public int? Status => status;
}

/// <summary>Sends requests to a Connect worker, with authentication, TLS and retries.</summary>
internal sealed class ConnectHttp : IDisposable
{
    public const string Prefix = "connect.";
    public const string UrlProperty = Prefix + "url";
    public const string UserInfoProperty = Prefix + "basic.auth.user.info";
    public const string TlsPrefix = Prefix + "ssl.";

    private const int MaxResponseBytes = 64 << 20;
    private const int MaxRebalanceRetries = 10;

    // A little longer than a worker's own limit, so that its explanation arrives.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(95);
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(300);

    // The name of a connector may be a dot segment.
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly ServiceConnection _worker;

    /// <param name="properties">Has <c>connect.url</c>, and optionally <c>connect.basic.auth.user.info</c> and <c>connect.ssl.*</c>.</param>
    /// <exception cref="FormatException">A property is invalid.</exception>
    public ConnectHttp(Properties properties)
    {
        _worker = new ServiceConnection(properties, Prefix, "http://localhost:8083");
        _worker.Http.MaxResponseContentBufferSize = MaxResponseBytes;
        _worker.Http.Timeout = RequestTimeout;
    }

    /// <summary>The worker's URL, without credentials.</summary>
    public string Url => _worker.Url;

    /// <summary>Returns the body of a successful response.</summary>
    /// <exception cref="ConnectRequestException">The request has failed.</exception>
    public async Task<byte[]> SendAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        for (var retry = 0; ; retry++)
        {
            var (status, response) = await SendOnceAsync(method, path, body, cancellation);
            if (status is >= 200 and < 300)
                return response;
            // Apache Kafka's workers answer 409 during a rebalance. For a new connector, it can also mean that the name is taken.
            if (status != 409 || path == "connectors" || retry == MaxRebalanceRetries)
                throw new ConnectRequestException(status, MessageOf(response) ?? $"Kafka Connect at {Url} responded with HTTP {status}");
            await Task.Delay(RetryBackoff, TimeProvider.System, cancellation);
        }
    }

    public void Dispose() => _worker.Dispose();

    private static string? MessageOf(byte[] response)
    {
        try
        {
            return JsonSerializer.Deserialize(response, ConnectJson.Default.OperationMessage)?.Message;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<(int Status, byte[] Body)> SendOnceAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, new Uri($"{Url}/{path}", Verbatim));
        if (body is not null)
            request.Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        try
        {
            using var response = await _worker.Http.SendAsync(request, cancellation);
            return ((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellation));
        }
        catch (HttpRequestException error)
        {
            throw new ConnectRequestException(null, $"Kafka Connect at {Url} cannot be reached: {_worker.CauseOf(error)}", error);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            throw new ConnectRequestException(null, $"Kafka Connect at {Url} did not respond within {RequestTimeout.TotalSeconds} s", error);
        }
    }
}
