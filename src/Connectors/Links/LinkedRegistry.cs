using System.Text;
using System.Text.Json.Nodes;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>The requests that a link sends to a schema registry.</summary>
internal sealed class LinkedRegistry(SchemaRegistryOptions options) : IDisposable
{
    private const int PageSize = 500;
    private const int Unauthorized = 401;
    private const int Forbidden = 403;
    private const int NotFound = 404;
    private const int Unprocessable = 422;

    /// <summary>The error code for a key management service that denies the registry, rather than the link.</summary>
    private const int KmsDenied = 40370;

    private readonly RegistryHttp _http = new(options);

    public Task<List<SchemaVersion>> ListAsync(bool includeDeleted, CancellationToken cancellation) =>
        ListAsync(includeDeleted ? "deleted=true" : "deleted=false", cancellation);

    /// <summary>The latest version of each subject. Not every registry has <c>latestOnly</c>.</summary>
    public async Task<Dictionary<string, SchemaVersion>> ListLatestAsync(CancellationToken cancellation) =>
        (await ListAsync("deleted=false&latestOnly=true", cancellation)).GroupBy(version => version.Subject)
        .ToDictionary(subject => subject.Key, subject => subject.MaxBy(version => version.Number)!);

    /// <summary>The highest id of a version's context, which can be that of a permanently deleted schema.</summary>
    public async Task<int> MaxIdAsync(SchemaVersion highest, CancellationToken cancellation)
    {
        var path = $"schemas/ids/{highest.Id}?fetchMaxId=true&subject={Uri.EscapeDataString(highest.Subject)}";
        var response = await _http.SendAsync(HttpMethod.Get, path, null, cancellation);
        // Not every registry has this parameter, or lets a link use the route.
        var maxId = response.IsSuccess && Parse(response) is JsonObject found ? (int?)found["maxId"] : null;
        return Math.Max(highest.Id, maxId ?? 0);
    }

    /// <summary>Returns the version of a subject that the registry considers equal to a schema, or null.</summary>
    public async Task<SchemaVersion?> LookUpAsync(string subject, JsonObject schema, CancellationToken cancellation)
    {
        var path = $"subjects/{Uri.EscapeDataString(subject)}?deleted=true&ignoreAlias=true";
        var body = Encoding.UTF8.GetBytes(schema.ToJsonString());
        var response = await _http.SendAsync(HttpMethod.Post, path, body, cancellation);
        if (response.Status is NotFound or Unprocessable)
            return null;
        return Parse(response) is JsonObject found ? new SchemaVersion(found) : null;
    }

    /// <summary>Runs an action while a subject accepts schemas with their ids.</summary>
    public async Task InImportModeAsync(string subject, Func<Task> import, CancellationToken cancellation)
    {
        var path = $"mode/{Uri.EscapeDataString(subject)}";
        await SendAsync(HttpMethod.Put, $"{path}?force=true", new JsonObject { ["mode"] = "IMPORT" }, cancellation);
        try
        {
            await import();
        }
        finally
        {
            // A subject that stays in this mode rejects new schemas after a failover.
            await SendAsync(HttpMethod.Delete, path, null, CancellationToken.None);
        }
    }

    /// <summary>Returns null if a GET or a DELETE finds nothing.</summary>
    public async Task<JsonNode?> SendAsync(
        HttpMethod method, string path, JsonNode? body, CancellationToken cancellation)
    {
        var response = await _http.SendAsync(
            method, path, body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString()), cancellation);
        return response.Status == NotFound && body is null ? null : Parse(response);
    }

    public void Dispose() => _http.Dispose();

    private async Task<List<SchemaVersion>> ListAsync(string filter, CancellationToken cancellation)
    {
        var versions = new Dictionary<(string, int), SchemaVersion>();
        for (var offset = 0; ;)
        {
            var path = $"schemas?subjectPrefix=:*:&{filter}&offset={offset}&limit={PageSize}";
            if (await SendAsync(HttpMethod.Get, path, null, cancellation) is not JsonArray page)
                throw new RegistryException("the schema registry does not list its schemas at /schemas");
            var known = versions.Count;
            foreach (var version in page.Select(json => new SchemaVersion(json!.AsObject())))
                versions[(version.Subject, version.Number)] = version;
            // A registry may limit its pages to another size, or ignore the offset.
            if (versions.Count == known)
                return [.. versions.Values];
            offset += page.Count;
        }
    }

    private static JsonNode? Parse(RegistryResponse response)
    {
        if (response.Status is Unauthorized or Forbidden && response.ReadError()?.Code != KmsDenied)
        {
            throw new RegistryException($"{response.Url} returned {response.Status}. Check the link's "
                + "source.basic.auth.user.info or target.basic.auth.user.info, and the permissions of that user.");
        }
        if (!response.IsSuccess)
            throw new RegistryException($"{response.Url} returned {response.Status}: {response.ReadError()?.Message}");
        try
        {
            return response.Body.Length == 0 ? null : JsonNode.Parse(response.Body);
        }
        catch (System.Text.Json.JsonException error)
        {
            throw new RegistryException($"{response.Url} is not a schema registry: its response is not JSON", error);
        }
    }
}
