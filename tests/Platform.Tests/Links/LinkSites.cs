using System.Text;
using System.Text.Json;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Cluster.Configuration;
using Platform.Hosting;
using Platform.Tests.Backups;

namespace Platform.Tests.Links;

/// <summary>A source cluster, and a target with a REST proxy, a Connect worker and a dashboard.</summary>
public sealed class LinkSites : IAsyncLifetime
{
    private static readonly HttpClient Http = new();

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("links");
    private DevHost _target = null!;
    private string _links = "";

    public BackupCluster Source { get; private set; } = null!;

    public AdminClient Target { get; private set; } = null!;

    public string TargetServers => _target.BootstrapServers;

    public string ConnectUrl => $"{_target.Connect}";

    public async Task InitializeAsync()
    {
        Source = await BackupCluster.StartAsync();
        string[] ports = ["registry.port", "rest.port", "dashboard.port"];
        var http = ProcessConfig.Parse(HttpConfigs.Group, "", ports.ToDictionary(name => name, _ => "0"));
        var options = new DevOptions(_folder.FullName, 1, 0, http) { ConnectPort = 0, SqlPort = 0 };
        _target = await DevHost.StartAsync(options, default);
        Target = new AdminClient(new ClientOptions { BootstrapServers = TargetServers });
        _links = $"{_target.Api.Rest}kafka/v3/clusters/{(await Target.DescribeClusterAsync()).ClusterId}/links";
    }

    public async Task DisposeAsync()
    {
        await Target.DisposeAsync();
        await _target.DisposeAsync();
        await Source.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Sends a request such as "GET /move/mirrors", whose path follows that of the links.</summary>
    public async Task<(int Status, string Body)> SendAsync(string call, string? body = null)
    {
        var parts = call.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), _links + parts.ElementAtOrDefault(1));
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async Task<JsonElement> SucceedAsync(string call, string? body = null)
    {
        var (status, text) = await SendAsync(call, body);
        Assert.True(status is 200 or 204, $"{call}: {status} {text}");
        return text.Length == 0 ? default : JsonElement.Parse(text);
    }

    /// <summary>The body that creates a link to the source, with further configs as NAME=VALUE.</summary>
    public string LinkWith(params string[] configs) => JsonSerializer.Serialize(new
    {
        configs = configs.Prepend($"bootstrap.servers={Source.Servers}").Select(text => text.Split('=', 2))
            .Select(parts => new { name = parts[0], value = parts[1] }),
    });

    public Task UntilStateAsync(string link, string topic, string state) => Eventually.EqualAsync(
        state, async () => $"{(await SucceedAsync($"GET /{link}/mirrors/{topic}")).GetProperty("mirror_status")}");

    public Task<string> ReadDashboardAsync(string path) =>
        Http.GetStringAsync(new Uri(_target.Dashboard, $"c/local/{path}"));
}
