using System.Net;
using System.Text.Json.Serialization.Metadata;
using Platform.Client;
using Platform.Protocol.Records;

namespace Platform.Serialization.Registry;

/// <summary>A client for Platform's schema registry and any other that implements Confluent's HTTP API. It is thread-safe; share one
/// instance. Every method throws <see cref="RegistryException"/> when the registry is unreachable or rejects the request.</summary>
/// <remarks>A subject in a context is written <c>:.context:subject</c>.</remarks>
public sealed partial class SchemaRegistryClient : IDisposable
{
    private const int PageSize = 500;

    private static readonly RegistryJson Json = RegistryJson.Default;

    private readonly RegistryHttp _http;

    /// <summary>Creates a client. Nothing is connected before the first request.</summary>
    /// <param name="options">The URLs, credentials and timeouts.</param>
    public SchemaRegistryClient(SchemaRegistryOptions options)
        : this(options, new RegistryHttp(options))
    {
    }

    private SchemaRegistryClient(SchemaRegistryOptions options, RegistryHttp http) => (Options, _http) = (options, http);

    internal SchemaRegistryOptions Options { get; }

    /// <summary>Lists the subjects.</summary>
    public Task<IReadOnlyList<string>> ListSubjectsAsync(bool includeDeleted = false, CancellationToken cancellation = default) =>
        GetAsync($"subjects{Flag("deleted", includeDeleted)}", "subjects", Json.Names, cancellation);

    /// <summary>Lists the latest version of each subject.</summary>
    public async Task<IReadOnlyList<RegistrySchema>> ListLatestSchemasAsync(bool includeDeleted = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var subjects = new HashSet<string?>();
        var schemas = new List<RegistrySchema>();
        while (true)
        {
            // A registry without paging repeats its first page, so the list ends at a page with no new subject.
            var before = schemas.Count;
            schemas.AddRange((await ListLatestPageAsync(includeDeleted, before, cancellation)).Where(schema => subjects.Add(schema.Subject)));
            if (schemas.Count == before)
                return schemas;
        }
    }

    /// <summary>Lists the version numbers of a subject.</summary>
    public async Task<IReadOnlyList<int>> ListVersionsAsync(string subject, bool includeDeleted = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        await RequireSubjectAsync(subject, cancellation);
        return await GetAsync($"{PathOf("subjects", subject)}/versions{Flag("deleted", includeDeleted)}", $"subject {subject}", Json.Numbers, cancellation);
    }

    /// <summary>Gets a version of a subject, or the latest if <paramref name="version"/> is null.</summary>
    public async Task<RegistrySchema> GetSchemaAsync(string subject, int? version = null, bool includeDeleted = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var what = version is null ? $"schema for the subject {subject}" : $"version {Number(version)} of the subject {subject}";
        var schema = await GetSchemaAtAsync($"{PathOf("subjects", subject)}/versions/{Number(version)}{Flag("deleted", includeDeleted)}", what, cancellation);
        await RequireSubjectAsync(subject, cancellation);
        // The subject may be an alias of another.
        await RequireSubjectAsync(schema.Subject ?? subject, cancellation);
        return schema;
    }

    /// <summary>Gets a schema by id or GUID. Ids are unique only within a context, which <paramref name="subject"/> selects.</summary>
    public async Task<RegistrySchema> GetSchemaAsync(SchemaTag tag, string? subject = null, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var query = subject is null ? "" : $"?subject={Uri.EscapeDataString(subject)}";
        var schema = await GetSchemaAtAsync(tag.Id is null ? $"schemas/guids/{tag}" : $"schemas/ids/{tag}{query}", $"schema {tag}", cancellation);
        await RequireSchemaAsync(tag, schema, subject, cancellation);
        return schema;
    }

    /// <summary>Lists the versions of subjects that reference the given version.</summary>
    public async Task<IReadOnlyList<SubjectVersion>> ListReferrersAsync(string subject, int version, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var ids = await GetAsync($"{PathOf("subjects", subject)}/versions/{Number(version)}/referencedby", $"subject {subject}", Json.Numbers, cancellation);
        var query = SubjectContext.Of(subject) is { } context ? $"?subject={Uri.EscapeDataString(context)}" : "";
        var versions = await Task.WhenAll(ids.Select(id =>
            GetAsync($"schemas/ids/{Number(id)}/versions{query}", $"schema {Number(id)}", Json.SubjectVersions, cancellation)));
        return [.. versions.SelectMany(list => list).Distinct()];
    }

    /// <summary>Finds the version of a subject that equals a schema. Returns null if there is none.</summary>
    public async Task<RegistrySchema?> LookupAsync(string subject, SchemaDraft schema, bool normalize = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        try
        {
            var path = $"{PathOf("subjects", subject)}{Flag("normalize", normalize)}";
            return await SendAsync(HttpMethod.Post, path, Body(schema), $"subject {subject}", Json.RegistrySchema, cancellation);
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Registers a schema as the next version of a subject, unless the subject already has it. Returns the schema id.</summary>
    public async Task<int> RegisterAsync(string subject, SchemaDraft schema, bool normalize = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var path = $"{PathOf("subjects", subject)}/versions{Flag("normalize", normalize)}";
        var result = await SendAsync(HttpMethod.Post, path, Body(schema), $"subject {subject}", Json.RegistrationResult, cancellation);
        EvictSubject(subject);
        return result.Id;
    }

    /// <summary>Checks a schema against one version, or, if <paramref name="version"/> is null, as a registration would.</summary>
    public Task<CompatibilityResult> CheckCompatibilityAsync(string subject, SchemaDraft schema, int? version = null, CancellationToken cancellation = default)
    {
        var path = $"{PathOf("compatibility/subjects", subject)}/versions{(version is null ? "" : $"/{Number(version)}")}?verbose=true";
        var what = version is null ? $"subject {subject}" : $"version {Number(version)} of the subject {subject}";
        return SendAsync(HttpMethod.Post, path, Body(schema), what, Json.CompatibilityResult, cancellation);
    }

    /// <summary>Deletes a subject and returns its versions. A permanent delete requires a soft delete first.</summary>
    public async Task<IReadOnlyList<int>> DeleteSubjectAsync(string subject, bool permanent = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var path = $"{PathOf("subjects", subject)}{Flag("permanent", permanent)}";
        var versions = await SendAsync(HttpMethod.Delete, path, null, $"subject {subject}", Json.Numbers, cancellation);
        EvictSubject(subject);
        return versions;
    }

    /// <summary>Deletes one version. A permanent delete requires a soft delete first.</summary>
    public async Task DeleteVersionAsync(string subject, int version, bool permanent = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var path = $"{PathOf("subjects", subject)}/versions/{Number(version)}{Flag("permanent", permanent)}";
        await SendAsync(HttpMethod.Delete, path, null, $"version {Number(version)} of the subject {subject}", Json.Int32, cancellation);
        EvictSubject(subject);
    }

    /// <summary>Gets the compatibility level of a subject, or the global one if <paramref name="subject"/> is null. Returns null if none is set.</summary>
    public async Task<string?> GetCompatibilityLevelAsync(string? subject, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        try
        {
            return (await GetAsync(ConfigPath(subject), "compatibility level", Json.CompatibilityConfig, cancellation)).CompatibilityLevel;
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Sets the compatibility level of a subject, or the global one if <paramref name="subject"/> is null. A null level deletes the config.</summary>
    public Task SetCompatibilityLevelAsync(string? subject, string? level, CancellationToken cancellation = default)
    {
        if (level is null)
            return SendAsync(HttpMethod.Delete, ConfigPath(subject), null, "compatibility level", Json.CompatibilityConfig, cancellation);
        var body = JsonSerializer.SerializeToUtf8Bytes(new CompatibilityConfig(null, level), Json.CompatibilityConfig);
        return SendAsync(HttpMethod.Put, ConfigPath(subject), body, "compatibility level", Json.CompatibilityConfig, cancellation);
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _http.Dispose();

    internal Task<IReadOnlyList<RegistrySchema>> ListLatestPageAsync(bool includeDeleted, int offset, CancellationToken cancellation) => GetAsync(
        $"schemas?latestOnly=true{(includeDeleted ? "&deleted=true" : "")}&offset={Number(offset)}&limit={Number(PageSize)}",
        "list of schemas", Json.Schemas, cancellation);

    private static string Flag(string name, bool isSet) => isSet ? $"?{name}=true" : "";

    private static string Number(int? number) => number?.ToString(CultureInfo.InvariantCulture) ?? "latest";

    private static string ConfigPath(string? subject) => subject is null ? "config" : PathOf("config", subject);

    // Servers resolve dot segments, so the config of the subject "." would become the global config.
    private static string PathOf(string parent, string subject) => subject is "" or "." or ".."
        ? throw new RegistryException($"\"{subject}\" is not a valid subject name") { IsNotFound = true } : $"{parent}/{Uri.EscapeDataString(subject)}";

    private static byte[] Body(SchemaDraft schema) => JsonSerializer.SerializeToUtf8Bytes(schema, Json.SchemaDraft);

    private static RegistryException FailureOf(RegistryResponse response, string what)
    {
        var error = response.ReadError();
        var reason = error?.Message ?? "";
        var isNotFound = response.Status == (int)HttpStatusCode.NotFound;
        var message = isNotFound ? $"the schema registry has no {what}"
            : $"the schema registry returned status {Number(response.Status)}{(reason.Length > 0 ? $": {reason}" : "")}";
        if (response.Status == (int)HttpStatusCode.Unauthorized)
            message = $"{message.TrimEnd('.')}. Check basic.auth.user.info or bearer.auth.token";
        return new RegistryException(message) { IsNotFound = isNotFound, Status = response.Status, Code = error?.Code ?? 0, Reason = reason };
    }

    private async Task<RegistrySchema> GetSchemaAtAsync(string path, string what, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var schema = await GetAsync(path, what, Json.RegistrySchema, cancellation);
        return schema is { Schema: not null } ? schema : throw new RegistryException("the response of the schema registry contains no schema");
    }

    private Task<T> GetAsync<T>(string path, string what, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        SendAsync(HttpMethod.Get, path, null, what, type, cancellation);

    // "what" completes the message "the schema registry has no ...".
    private async Task<T> SendAsync<T>(HttpMethod method, string path, byte[]? body, string what, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var response = await _http.SendAsync(method, path, body, cancellation);
        if (!response.IsSuccess)
            throw FailureOf(response, what);
        try
        {
            return JsonSerializer.Deserialize(response.Body, type) ?? throw new JsonException("The response is null.");
        }
        catch (JsonException error)
        {
            throw new RegistryException($"{response.Url} does not respond like a schema registry. Check the URL", error) { Status = response.Status };
        }
    }
}
