using System.Net;
using System.Net.Http.Json;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;

namespace Platform.Tests.Links;

/// <summary>Gives each test the registries of a link's source and target, each with its own cluster.</summary>
public abstract class TwoRegistries : IAsyncLifetime
{
    private static readonly HttpClient Http = new();

    private protected BackupCluster Source { get; private set; } = null!;

    private protected BackupCluster Target { get; private set; } = null!;

    private protected SchemaRegistryClient From { get; private set; } = null!;

    private protected SchemaRegistryClient To { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Source = await BackupCluster.StartAsync();
        Target = await BackupCluster.StartAsync();
        From = await Source.StartRegistryAsync();
        To = await Target.StartRegistryAsync();
    }

    public async Task DisposeAsync()
    {
        From.Dispose();
        To.Dispose();
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }

    private protected static SchemaDraft Avro(string type) => new($"\"{type}\"", "AVRO", []);

    private protected static async Task<string> SendAsync(BackupCluster cluster, string route, object? body = null)
    {
        var words = route.Split(' ');
        using var request = new HttpRequestMessage(new(words[0]), $"{cluster.RegistryUrl}{words[1]}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NoContent, text);
        return text;
    }
}
