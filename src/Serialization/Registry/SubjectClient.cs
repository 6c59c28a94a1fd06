using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Serialization.Registry;

/// <summary>Reads and changes the subjects of a schema registry. All of it throws <see cref="RegistryException"/>.</summary>
internal sealed class SubjectClient(RegistryHttp http)
{
    /// <summary>Schemas of one answer: registries limit it, each to another number.</summary>
    private const int PageSize = 500;

    private static readonly RegistryJson Json = RegistryJson.Default;
    private static readonly MediaTypeHeaderValue MediaType = new("application/vnd.schemaregistry.v1+json");

    /// <summary>Names of all subjects.</summary>
    public Task<IReadOnlyList<string>> NamesAsync(bool deleted, CancellationToken cancellation) =>
        http.GetAsync($"subjects{(deleted ? "?deleted=true" : "")}", "subjects", Json.Names, cancellation);

    /// <summary>The latest schema of each subject, from the one at <paramref name="offset"/> on: as many as an answer holds.</summary>
    public Task<IReadOnlyList<RegistrySchema>> LatestAsync(bool deleted, int offset, CancellationToken cancellation) => http.GetAsync(
        Invariant($"schemas?latestOnly=true{(deleted ? "&deleted=true" : "")}&offset={offset}&limit={PageSize}"),
        "list of schemas", Json.Schemas, cancellation);

    /// <summary>Numbers of a subject's versions.</summary>
    public Task<IReadOnlyList<int>> VersionsAsync(string subject, bool deleted, CancellationToken cancellation) =>
        http.GetAsync($"{PathOf("subjects", subject)}/versions{(deleted ? "?deleted=true" : "")}", $"subject {subject}", Json.Numbers, cancellation);

    /// <summary>One version, also a deleted one.</summary>
    public Task<RegistrySchema> VersionAsync(string subject, int version, CancellationToken cancellation) => http.GetAsync(
        Invariant($"{PathOf("subjects", subject)}/versions/{version}?deleted=true"), Invariant($"version {version} of {subject}"),
        Json.RegistrySchema, cancellation);

    /// <summary>Versions of subjects that refer to a version.</summary>
    public async Task<IReadOnlyList<SubjectVersion>> ReferrersAsync(string subject, int version, CancellationToken cancellation)
    {
        var ids = await http.GetAsync(
            Invariant($"{PathOf("subjects", subject)}/versions/{version}/referencedby"), $"subject {subject}", Json.Numbers, cancellation);
        var places = await Task.WhenAll(ids.Select(id =>
            http.GetAsync(Invariant($"schemas/ids/{id}/versions"), Invariant($"schema {id}"), Json.SubjectVersions, cancellation)));
        return [.. places.SelectMany(place => place).Distinct()];
    }

    /// <summary>The compatibility level that is set for a subject, or with null for all; null when none is set.</summary>
    public async Task<string?> LevelAsync(string? subject, CancellationToken cancellation)
    {
        try
        {
            return (await http.GetAsync(ConfigOf(subject), "compatibility level", Json.RegistryConfig, cancellation)).Level;
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>Sets the level of a subject, or of all; null has a subject follow the level of all again.</summary>
    public Task SetLevelAsync(string? subject, string? level, CancellationToken cancellation) => http.SendAsync(
        level is null ? HttpMethod.Delete : HttpMethod.Put, ConfigOf(subject),
        level is null ? null : Body(new RegistryConfig(null, level), Json.RegistryConfig), "compatibility level", Json.RegistryConfig, cancellation);

    /// <summary>Whether a schema could become the next version.</summary>
    public Task<CompatibilityAnswer> CheckAsync(string subject, SchemaDraft draft, CancellationToken cancellation) => http.SendAsync(
        HttpMethod.Post, $"{PathOf("compatibility/subjects", subject)}/versions?verbose=true", Body(draft, Json.SchemaDraft),
        $"subject {subject}", Json.CompatibilityAnswer, cancellation);

    /// <summary>Makes a schema the next version. Returns its id.</summary>
    public async Task<int> RegisterAsync(string subject, SchemaDraft draft, CancellationToken cancellation) => (await http.SendAsync(
        HttpMethod.Post, $"{PathOf("subjects", subject)}/versions", Body(draft, Json.SchemaDraft),
        $"subject {subject}", Json.RegisteredSchema, cancellation)).Id;

    /// <summary>Deletes a subject: softly, or for good once it is deleted softly.</summary>
    public Task DeleteAsync(string subject, bool forGood, CancellationToken cancellation) =>
        http.SendAsync(HttpMethod.Delete, $"{PathOf("subjects", subject)}{ForGood(forGood)}", null, $"subject {subject}", Json.Numbers, cancellation);

    /// <summary>The same for one version.</summary>
    public Task DeleteAsync(string subject, int version, bool forGood, CancellationToken cancellation) => http.SendAsync(
        HttpMethod.Delete, Invariant($"{PathOf("subjects", subject)}/versions/{version}{ForGood(forGood)}"), null,
        Invariant($"version {version} of {subject}"), Json.Int32, cancellation);

    private static string ForGood(bool isWanted) => isWanted ? "?permanent=true" : "";

    private static string ConfigOf(string? subject) => subject is null ? "config" : PathOf("config", subject);

    // Servers take these names for ways through the path: the level of "." would become the level of all subjects.
    private static string PathOf(string parent, string subject) => subject is "" or "." or ".."
        ? throw new RegistryException($"no address can name the subject \"{subject}\"") { IsNotFound = true } : $"{parent}/{Uri.EscapeDataString(subject)}";

    private static JsonContent Body<T>(T body, JsonTypeInfo<T> type) => JsonContent.Create(body, type, MediaType);

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
