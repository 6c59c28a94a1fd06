using System.Net.Http.Json;

namespace Platform.Compatibility;

/// <summary>Two clusters with the same typed topics. Clients are generated from the first one, and run against the second one.</summary>
public class GeneratedClientFixture : IAsyncLifetime
{
    /// <summary>The topics, each with a schema and optionally a sample value that the clients copy.</summary>
    public static IEnumerable<JsonProperty> Topics =>
        JsonElement.Parse(File.ReadAllText(ClientScript.PathOf("generated", "typed-topics.json"))).EnumerateObject();

    /// <summary>The cluster that serves the documents.</summary>
    public PlatformProcess Source { get; private set; } = null!;

    /// <summary>The cluster that the clients call.</summary>
    public PlatformProcess Target { get; private set; } = null!;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Source = await StartAsync(await SourceBinaryAsync());
        Target = await StartAsync(TestCommand.Platform());
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }

    protected virtual Task<TestCommand> SourceBinaryAsync() => Task.FromResult(TestCommand.Platform());

    private static async Task<PlatformProcess> StartAsync(TestCommand binary)
    {
        var platform = await PlatformProcess.StartAsync(binary);
        using var http = new HttpClient();
        var clusters = await http.GetFromJsonAsync<JsonElement>(new Uri(platform.Rest, "/v3/clusters"));
        var topics = new Uri(platform.Rest, $"/v3/clusters/{clusters.GetProperty("data")[0].GetProperty("cluster_id")}/topics");
        foreach (var topic in Topics)
        {
            var schema = topic.Value.GetProperty("schema");
            var text = schema.ValueKind == JsonValueKind.Array ? string.Join('\n', schema.EnumerateArray()) : schema.GetRawText();
            await PostAsync(topics, new { topic_name = topic.Name, partitions_count = 3 });
            var schemaType = topic.Value.GetProperty("type");
            await PostAsync(new Uri(platform.Registry, $"/subjects/{topic.Name}-value/versions"), new { schemaType, schema = text });
            if (topic.Value.TryGetProperty("sample", out var data))
                await PostAsync(new Uri(platform.Rest, $"/v3/topics/{topic.Name}/records"), new { value = new { data } });
        }
        // The manual creates this topic with a route that an earlier release lacks.
        await PostAsync(topics, new { topic_name = "parcels" });
        var createQueue = Manual.Blocks("queues.md", "sh")[0]
            .Replace("localhost:8082", platform.Rest.Authority, StringComparison.Ordinal)
            .Replace("localhost:8081", platform.Registry.Authority, StringComparison.Ordinal);
        await TestCommand.Bash(createQueue).SucceedAsync();
        return platform;

        async Task PostAsync(Uri url, object body)
        {
            using var response = await http.PostAsJsonAsync(url, body);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }
}

/// <summary>Clients that generators make of the OpenAPI documents with their default options. Each scenario fails on a value that differs.</summary>
[Trait("Suite", "Slow")]
public sealed class GeneratedClientTests(GeneratedClientFixture clusters) : IClassFixture<GeneratedClientFixture>
{
    private const string AllSteps = "schema, v3 text, v3 JSON, v3 binary, v3 Avro, v2 text, v2 JSON, v2 binary, v2 Avro, typed topic, typed error";

    // The scripts download tools and compile large clients, which takes minutes on a busy machine.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    [Fact, Requires(Need.Node)]
    public async Task Clients_of_three_generators_compile_and_work()
    {
        var output = await RunAsync("node", "generated/generate.mjs");

        AssertAllSteps(output, "openapi-typescript", "hey-api", "orval");
        Assert.Contains("Connect and SQL: openapi-typescript", output, StringComparison.Ordinal);
        await AssertQueueWorkersAsync(output, workers: 1);
    }

    [Fact, Requires(Need.Bash)]
    public async Task Clients_of_Kiota_and_NSwag_compile_and_work()
    {
        var output = await RunAsync("bash", "dotnet/generate.sh");

        AssertAllSteps(output, "kiota", "nswag");
        Assert.Contains("payment 2: 7.50", output, StringComparison.Ordinal);
        Assert.Contains("Connect and SQL: kiota, nswag", output, StringComparison.Ordinal);
        await AssertQueueWorkersAsync(output, workers: 2);
        using var http = new HttpClient { BaseAddress = clusters.Target.Rest };
        foreach (var topic in GeneratedClientFixture.Topics.Where(topic => topic.Value.TryGetProperty("sample", out _)))
        {
            var page = await http.GetFromJsonAsync<JsonElement>($"/v3/topics/{topic.Name}/records");
            var values = page.GetProperty("data").EnumerateArray().Select(record => record.GetProperty("value").GetProperty("data")).ToList();
            Assert.Equal(3, values.Count);
            Assert.All(values, value => Assert.True(JsonElement.DeepEquals(topic.Value.GetProperty("sample"), value), value.GetRawText()));
        }
    }

    [Fact, Requires(Need.Node)]
    public async Task Redocly_finds_no_errors_and_no_mismatched_examples()
    {
        var problems = JsonElement.Parse(await RunAsync("node", "generated/lint.mjs"));

        Assert.Empty(problems.EnumerateArray().Select(problem => problem.GetString()));
    }

    private async Task AssertQueueWorkersAsync(string output, int workers)
    {
        Assert.Equal(workers, output.Split('\n').Count(line => line == "shipping to Oslo, attempt 1"));
        using var scenario = new QueueScenario(clusters.Target.BootstrapServers, clusters.Target.Rest);
        await scenario.UntilDrainedAsync("shipping");
    }

    private IEnumerable<string> TargetUrls =>
        new[] { clusters.Target.Rest, clusters.Target.Registry, clusters.Target.Connect, clusters.Target.Sql }.Select(Url);

    private static string Url(Uri address) => address.ToString().TrimEnd('/');

    private Task<string> RunAsync(string command, string script) => ClientScript.RunAsync(
        command,
        [ClientScript.PathOf(script), Url(clusters.Source.Rest), .. TargetUrls],
        input: null, Limit);

    private static void AssertAllSteps(string output, params string[] clients) => Assert.Equal(
        clients.Select(client => $"{client}: {AllSteps}"),
        JsonElement.Parse(output.TrimEnd().Split('\n')[^1]).EnumerateObject()
            .Select(client => $"{client.Name}: {string.Join(", ", client.Value.EnumerateArray())}"));
}
