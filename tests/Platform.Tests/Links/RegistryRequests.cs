using System.Net;
using System.Net.Http.Json;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;

namespace Platform.Tests.Links;

/// <summary>Sends the requests that the registry's client has no methods for.</summary>
internal static class RegistryRequests
{
    private static readonly HttpClient Http = new();

    public static SchemaDraft Avro(string type) => new($"\"{type}\"", "AVRO", []);

    public static async Task<string> SendAsync(BackupCluster cluster, string route, object? body = null)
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
