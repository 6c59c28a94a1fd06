using System.Text.Json;

namespace Platform.Connect.Tests.Support;

/// <summary>The REST API of a worker, ours or Apache Kafka's.</summary>
internal abstract class WorkerApi : IAsyncDisposable
{
    public HttpClient Http { get; init; } = new();

    public static Config Counter(string topic, params (string Name, string Value)[] more) =>
        new([("connector.class", "oracle.CounterSource"), ("topic", topic), .. more]);

    public static Config Lines(string topic, string file, params (string Name, string Value)[] more) =>
        new([("connector.class", "oracle.LineSink"), ("topics", topic), ("file", file), .. more]);

    public async Task<(int Status, JsonNode? Body)> SendAsync(string method, string path, string? body = null, string contentType = "application/json")
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, contentType);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        // Apache Kafka's worker answers with HTML while it starts.
        return ((int)response.StatusCode, text.Length == 0 || text[0] == '<' ? null : JsonNode.Parse(text));
    }

    /// <summary>Sends a request that must succeed.</summary>
    public async Task<JsonNode> CallAsync(string method, string path, string? body = null)
    {
        var (status, response) = await SendAsync(method, path, body);
        Assert.True(status < 300, $"{method} {path}: {status} {response}");
        return response!;
    }

    public Task<JsonNode> GetAsync(string path) => CallAsync("GET", path);

    public Task PutAsync(string name, Config config) => CallAsync("PUT", $"/connectors/{name}/config", JsonSerializer.Serialize(config.Values));

    /// <summary>Waits until a connector's tasks have these states, and returns their statuses.</summary>
    public async Task<JsonArray> TasksAsync(string name, params string[] states)
    {
        JsonArray tasks = [];
        await Eventually.AssertAsync(async () =>
        {
            tasks = (await GetAsync($"/connectors/{name}/status"))["tasks"]!.AsArray();
            Assert.True(states.SequenceEqual(tasks.Select(task => (string?)task!["state"])), tasks.ToJsonString());
        });
        return tasks;
    }

    /// <summary>Waits until the offsets of a connector are these objects, in the order of their partitions.</summary>
    public Task OffsetsAsync(string name, params string[] offsets) => Eventually.EqualAsync(offsets, async () =>
        (await GetAsync($"/connectors/{name}/offsets"))["offsets"]!.AsArray()
            .OrderBy(entry => entry!["partition"]!.ToJsonString(), StringComparer.Ordinal).Select(entry => entry!["offset"]!.ToJsonString()).ToArray());

    public abstract ValueTask DisposeAsync();
}
