using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Serialization.Registry;

/// <summary>Sends requests to a schema registry, and makes sentences of what goes wrong.</summary>
internal sealed class RegistryHttp(SchemaRegistryOptions options) : IDisposable
{
    private const int MaxAnswerBytes = 16 * 1024 * 1024;
    private const int MaxConnections = 8;

    // Subjects may hold what looks like a way through the path.
    private static readonly UriCreationOptions AsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpClient _http = new(new SocketsHttpHandler { MaxConnectionsPerServer = MaxConnections })
    {
        MaxResponseContentBufferSize = MaxAnswerBytes,
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>Asks for something.</summary>
    /// <param name="path">Path and query below the registry's address.</param>
    /// <param name="what">What is asked for, for the sentence "the schema registry has no ...".</param>
    /// <param name="type">How the answer is read.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="RegistryException">The registry has none, or does not answer.</exception>
    public Task<T> GetAsync<T>(string path, string what, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        SendAsync(HttpMethod.Get, path, null, what, type, cancellation);

    /// <summary>The same with another method, and with a body.</summary>
    public async Task<T> SendAsync<T>(
        HttpMethod method, string path, HttpContent? body, string what, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        try
        {
            using var request = Request(method, path, body);
            using var response = await _http.SendAsync(request, cancellation);
            if (!response.IsSuccessStatusCode)
                throw await FailureAsync(response, what, cancellation);
            return await response.Content.ReadFromJsonAsync(type, cancellation)
                ?? throw new RegistryException($"the schema registry answered without a {what}");
        }
        catch (HttpRequestException error)
        {
            throw new RegistryException($"the schema registry cannot be reached: {error.Message}", error);
        }
        catch (JsonException error)
        {
            throw new RegistryException("the address of the schema registry answers with something that is no schema", error);
        }
    }

    public void Dispose() => _http.Dispose();

    private HttpRequestMessage Request(HttpMethod method, string path, HttpContent? body)
    {
        var address = options.Address() ?? throw new RegistryException("the schema registry has not started yet");
        var root = new UriBuilder(address) { UserName = "", Password = "", Query = "", Fragment = "", Path = address.AbsolutePath.TrimEnd('/') + "/" }.Uri;
        var request = new HttpRequestMessage(method, new Uri(root.AbsoluteUri + path, AsItIs)) { Content = body };
        request.Headers.Accept.ParseAdd("application/vnd.schemaregistry.v1+json, application/json;q=0.5");
        if (address.UserInfo.Length > 0)
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic",
                Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(address.UserInfo))));
        return request;
    }

    private static async Task<RegistryException> FailureAsync(HttpResponseMessage response, string what, CancellationToken cancellation)
    {
        var error = await ErrorAsync(response, cancellation);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return new RegistryException($"the schema registry has no {what}") { IsNotFound = true, Code = error?.Code ?? 0 };
        var status = string.Create(CultureInfo.InvariantCulture, $"the schema registry answers with status {(int)response.StatusCode}");
        return new RegistryException(error?.Message is { Length: > 0 } message ? $"{status}: {message}" : status)
        {
            Code = error?.Code ?? 0,
            Reason = error?.Message ?? "",
        };
    }

    private static async Task<RegistryError?> ErrorAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        try
        {
            return await response.Content.ReadFromJsonAsync(RegistryJson.Default.RegistryError, cancellation);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
