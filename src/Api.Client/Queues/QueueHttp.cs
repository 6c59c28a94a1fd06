using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Platform.Api.Queues;

/// <summary>The REST proxy has rejected a request, or could not be reached.</summary>
internal sealed class QueueRequestException(string message, Exception? cause = null) : IOException(message, cause)
{
    /// <summary>Null if the proxy sent no error response.</summary>
    public HttpStatusCode? Status { get; init; }
}

/// <summary>Exchanges JSON with a REST proxy. Each failure is a <see cref="QueueRequestException"/>.</summary>
internal sealed class QueueHttp(HttpClient http, string url, Func<HttpRequestException, string> causeOf)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        // One deeply nested record must not fail its whole page.
        MaxDepth = 1024,
    };

    public async Task<T> SendAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellation)
        where T : class =>
        Parse<T>(await SendAsync(method, path, body, cancellation)) ?? throw NotAProxy();

    /// <summary>Returns the body of a successful response.</summary>
    public async Task<byte[]> SendAsync(HttpMethod method, string path, object? body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, $"{url}/{path}");
        if (body is not null)
            request.Content = JsonContent.Create(body, options: Json);
        try
        {
            using var response = await http.SendAsync(request, cancellation);
            var content = await response.Content.ReadAsByteArrayAsync(cancellation);
            if (response.IsSuccessStatusCode)
                return content;
            throw new QueueRequestException(MessageOf(response.StatusCode, content)) { Status = response.StatusCode };
        }
        catch (HttpRequestException error)
        {
            throw new QueueRequestException($"the REST proxy at {url} cannot be reached: {causeOf(error)}", error);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            throw new QueueRequestException(
                $"the REST proxy at {url} did not respond within {http.Timeout.TotalSeconds} s", error);
        }
    }

    public QueueRequestException NotAProxy() =>
        new($"the server at {url} is not a REST proxy with queues. Check the URL");

    private static T? Parse<T>(byte[] content)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(content, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private string MessageOf(HttpStatusCode status, byte[] content)
    {
        if (status == HttpStatusCode.Unauthorized)
            return $"authentication with the REST proxy at {url} failed. Check {QueueClient.UserInfoProperty}";
        return Parse<ErrorBody>(content)?.Message ?? $"the REST proxy at {url} responded with HTTP {(int)status}";
    }

    private sealed record ErrorBody(string? Message);
}
