using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A broker on a free port with a directory of its own, and the API in front of it.</summary>
public class ClusterFixture : BrokerFixture
{
    private WebApplication? _app;

    public HttpClient Registry { get; private set; } = new();

    public HttpClient Rest { get; private set; } = new();

    /// <summary>The inside of the API, for what would take too long to bring about from outside.</summary>
    public IServiceProvider Services => _app!.Services;

    public string ClusterId => Broker.ClusterId;

    /// <summary>Path of the cluster in v3.</summary>
    public string Cluster => $"/v3/clusters/{ClusterId}";

    /// <summary>Settings of the API besides those that every test needs.</summary>
    protected virtual ApiOptions Configure(ApiOptions options) => options;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        await StartApiAsync();
    }

    /// <summary>Stops the API and starts another one on the same cluster.</summary>
    public async Task RestartApiAsync()
    {
        await _app!.DisposeAsync();
        await StartApiAsync();
    }

    public override async Task DisposeAsync()
    {
        Registry.Dispose();
        Rest.Dispose();
        try
        {
            await _app!.DisposeAsync();
        }
        finally
        {
            await base.DisposeAsync();
        }
    }

    public Task<(int Status, System.Text.Json.JsonElement Body)> GetAsync(string path) =>
        Rest.CallAsync(HttpMethod.Get, path);

    public Task<(int Status, System.Text.Json.JsonElement Body)> PostAsync(
        string path, string? body, string contentType = "application/json") =>
        Rest.CallAsync(HttpMethod.Post, path, body, contentType);

    public async Task CreateTopicAsync(string name, int partitions)
    {
        var created = await PostAsync(
            Cluster + "/topics", $$"""{"topic_name":"{{name}}","partitions_count":{{partitions}}}""");
        Assert.True(created.Status == 201, created.Body.Text());
    }

    private async Task StartApiAsync()
    {
        _app = CheckedApi.Build(Configure(new ApiOptions
        {
            BootstrapServers = Broker.BootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            WebhookTargets = WebhookTargets.Loopback,
            AllowsAnonymousAdmin = true,
        }));
        await _app.StartAsync();
        Registry = new HttpClient { BaseAddress = _app.Addresses().Registry };
        Rest = new HttpClient { BaseAddress = _app.Addresses().Rest };
        await Eventually.TrueAsync(async () => (await Registry.CallAsync(HttpMethod.Get, "/subjects")).Status != 503);
    }
}
