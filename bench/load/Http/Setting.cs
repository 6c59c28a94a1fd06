using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Platform.Load.Http;

/// <summary>The servers that are measured, and what every run needs of them.</summary>
internal sealed class Setting(Arguments options)
{
    private const string JsonType = "application/json";
    private static readonly HttpClient Client = new();
    private readonly string _run = options.Text("run", "");

    public string Rest { get; } = options.Text("rest", "");

    public string Registry { get; } = options.Text("registry", "");

    public double Seconds { get; } = options.Number("seconds", 5);

    /// <summary>The number of records that the v2 consumer reads.</summary>
    public int Records { get; } = options.Number("records", 200_000);

    public Task RunAsync() => _run switch
    {
        "single" => ProduceRuns.SingleAsync(this),
        "single-1k" => ProduceRuns.SingleAsync(this, recordBytes: 1_000),
        "batch" => ProduceRuns.BatchAsync(this),
        "stream" => ProduceRuns.StreamAsync(this),
        "v2" => ConsumeRuns.V2Async(this),
        "avro" => AvroRuns.RunAsync(this),
        "lookups" => RegistryRuns.LookUpsAsync(this),
        "known" => RegistryRuns.KnownAsync(this),
        _ => throw new ArgumentException($"there is no run '{_run}'"),
    };

    /// <summary>Creates a topic and returns its path in v3.</summary>
    public async Task<string> TopicAsync(string name, int partitions)
    {
        using var clusters = JsonDocument.Parse(await Client.GetStringAsync($"http://{Rest}/v3/clusters"));
        var id = clusters.RootElement.GetProperty("data")[0].GetProperty("cluster_id").GetString();
        await SendAsync(HttpMethod.Post, $"http://{Rest}/v3/clusters/{id}/topics",
            $$"""{"topic_name":"{{name}}","partitions_count":{{partitions}}}""");
        return $"/v3/clusters/{id}/topics/{name}";
    }

    /// <summary>Sends a request that must succeed.</summary>
    public static async Task<string> SendAsync(HttpMethod method, string url, string? body, string type = JsonType)
    {
        using var request = new HttpRequestMessage(method, url);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
            request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        }
        using var answer = await Client.SendAsync(request);
        var text = await answer.Content.ReadAsStringAsync();
        return answer.IsSuccessStatusCode ? text : throw new InvalidDataException($"{method} {url}: {text}");
    }
}
