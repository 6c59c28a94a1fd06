using System.Net.Http.Headers;
using System.Text.Json;
using Platform.Client.Network;

namespace Platform.Connect.Rest;

/// <summary>A worker has rejected a request, or could not be reached.</summary>
/// <param name="status">The HTTP status; null if there was no response.</param>
/// <param name="message">The worker's message, or the cause.</param>
/// <param name="cause">The failure of the connection.</param>
internal sealed class ConnectRequestException(int? status, string message, Exception? cause = null) : IOException(message, cause)
{
    public int? Status => status;
}

/// <summary>Sends requests to a Connect worker, and retries them during a rebalance.</summary>
internal sealed class ConnectHttp(ServiceConnection worker)
{
    public const string Prefix = "connect.";
    public const string UrlProperty = Prefix + "url";
    public const string UserInfoProperty = Prefix + "basic.auth.user.info";
    public const string DefaultUrl = "http://localhost:8083";

    public static readonly HttpService Service = new(
        "Kafka Connect", Prefix, DefaultUrl, (message, cause) => new ConnectRequestException(null, message, cause))
    {
        // A little longer than a worker's own limit, so that its explanation arrives.
        Timeout = TimeSpan.FromSeconds(95),
        MaxResponseBytes = 64 << 20,
    };

    private const int MaxRebalanceRetries = 10;

    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns the body of a successful response.</summary>
    /// <exception cref="ConnectRequestException">The request has failed.</exception>
    public async Task<byte[]> SendAsync(HttpMethod method, string path, byte[]? body, CancellationToken cancellation)
    {
        for (var retry = 0; ; retry++)
        {
            using var json = body is null ? null : new ByteArrayContent(body);
            json?.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            using var response = await worker.SendAsync(method, path, json, cancellation);
            var content = await response.Content.ReadAsByteArrayAsync(cancellation);
            if (response.IsSuccessStatusCode)
                return content;
            var status = (int)response.StatusCode;
            // Apache Kafka's workers answer 409 during a rebalance. For a new connector, it can also mean that the name is taken.
            if (status != 409 || path == "connectors" || retry == MaxRebalanceRetries)
                throw new ConnectRequestException(
                    status, MessageOf(content) ?? $"Kafka Connect at {worker.Url} responded with HTTP {status}");
            await Task.Delay(RetryBackoff, TimeProvider.System, cancellation);
        }
    }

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
}
