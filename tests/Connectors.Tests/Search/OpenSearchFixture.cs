using System.Text.Json.Nodes;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Search;

/// <summary>One OpenSearch node for a class of tests.</summary>
public sealed class OpenSearchFixture : IAsyncLifetime
{
    private readonly HttpClient _http = new();

    public OpenSearchServer Server { get; init; } = new();

    public Uri Address => Server.Address;

    public Task InitializeAsync() => Server.StartAsync();

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await Server.DisposeAsync();
    }

    public async Task<JsonNode> SendAsync(string method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), new Uri(Address, path));
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, body);
        return JsonNode.Parse(body)!;
    }

    /// <summary>Returns a line with the id and the source of each document.</summary>
    public async Task<string[]> DocumentsAsync(string index, string query = "*")
    {
        await SendAsync("POST", $"{index}/_refresh");
        var hits = (await SendAsync("GET", $"{index}/_search?size=100&q={Uri.EscapeDataString(query)}"))["hits"]!["hits"]!.AsArray();
        return [.. hits.Select(hit => $"{hit!["_id"]} {hit["_source"]!.ToJsonString()}").Order(StringComparer.Ordinal)];
    }
}
