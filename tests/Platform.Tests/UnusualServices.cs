using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Connect;
using Platform.Connect.Configuration;
using Platform.Connect.Server;
using Platform.Dashboard;
using Platform.Dashboard.Hosting;
using Platform.Hosting;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;

namespace Platform.Tests;

/// <summary>The HTTP APIs, a Connect worker and a dashboard, whose topics all have the names of fruit.</summary>
internal sealed class UnusualServices(WebApplication api, ConnectServer connect, WebApplication dashboard)
    : IAsyncDisposable
{
    private readonly HttpClient _http = new();

    public ClusterSnapshot? Snapshot => dashboard.Services.GetRequiredService<ClusterMonitor>().Current.Snapshot;

    public static async Task<UnusualServices> StartAsync(string servers)
    {
        var options = new ApiOptions
        {
            BootstrapServers = servers,
            RegistryPort = 0,
            RestPort = 0,
            SchemasTopic = "apple",
            KeysTopic = "banana",
            ExportersTopic = "cherry",
            ConsumerInstancesTopic = "date",
            IdempotencyKeysTopic = "elder",
            QueuesTopic = "fig",
        };
        var api = ApiHost.Build(options);
        await api.StartAsync();
        await ApiHost.WhenReadyAsync(api, default);
        const string Converter = "org.apache.kafka.connect.storage.StringConverter";
        var worker = new Config(
            ("bootstrap.servers", servers), ("key.converter", Converter), ("value.converter", Converter),
            ("group.id", "orchard"), ("config.storage.topic", "grape"), ("offset.storage.topic", "hazel"),
            ("status.storage.topic", "kiwi"));
        var connect = await new ConnectSettings(
                new WorkerConfig(worker.Values), new Config(("listeners", "http://127.0.0.1:0")), options)
            .StartAsync(NullLoggerFactory.Instance, isEmbedded: true, default);
        var dashboard = DashboardHost.Build(
            new DashboardOptions { BootstrapServers = servers, DashboardPort = 0, ConsoleTopic = "lemon" });
        await dashboard.StartAsync();
        return new UnusualServices(api, connect, dashboard);
    }

    /// <summary>Some topics are created by the first request that needs them. The secret is hunter2.</summary>
    public async Task UseAllAsync()
    {
        var (rest, registry) = (api.Addresses().Rest, api.Addresses().Registry);
        await SendAsync(HttpMethod.Get, new(registry, "/dek-registry/v1/keks"));
        await SendAsync(HttpMethod.Post, new(registry, "/exporters"),
            """{"name":"out","subjects":["none"],"config":{"schema.registry.url":"http://127.0.0.1:1","x.password":"hunter2"}}""");
        await SendAsync(HttpMethod.Post, new(rest, "/consumers/readers"), "{}");
        await SendAsync(HttpMethod.Post, new(rest, "/v3/topics/orders/records"),
            """{"value":{"type":"JSON","data":1}}""", key: "once");
        await SendAsync(HttpMethod.Put, new(rest, "/v3/queues/work"), """{"topic_name":"orders"}""");
        await SendAsync(HttpMethod.Post, new(connect.Addresses[0], "/connectors"), """
            {"name":"beat","initial_state":"STOPPED","config":{"connector.class":"MirrorHeartbeatConnector",
             "source.cluster.alias":"a","x.password":"hunter2"}}
            """);
    }

    /// <summary>The values of a topic as the REST proxy shows them, as text.</summary>
    public async Task<string> ReadAsync(string topic)
    {
        var url = new Uri(api.Addresses().Rest, $"/v3/topics/{topic}/records?value_format=BINARY");
        var page = JsonNode.Parse(await SendAsync(HttpMethod.Get, url))!;
        var values = page["data"]!.AsArray().Select(record => (string?)record!["value"]?["data"]).OfType<string>();
        return string.Join('\n', values.Select(value => Encoding.UTF8.GetString(Convert.FromBase64String(value))));
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await dashboard.DisposeAsync();
        await connect.DisposeAsync();
        await api.DisposeAsync();
    }

    private async Task<string> SendAsync(HttpMethod method, Uri url, string? body = null, string? key = null)
    {
        using var request = new HttpRequestMessage(method, url);
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        using var response = await _http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{url}: {text}");
        return text;
    }
}
