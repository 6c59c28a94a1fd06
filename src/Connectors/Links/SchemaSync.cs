using System.Text;
using System.Text.Json.Nodes;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Imports the schemas of the source's registry with their ids and versions, including soft-deleted ones.
/// </summary>
internal sealed class SchemaSync(SchemaRegistryOptions sourceOptions, SchemaRegistryOptions targetOptions) : IDisposable
{
    private const int PageSize = 500;
    private const int NotFound = 404;

    private static readonly string[] ImportedFields =
        ["schema", "schemaType", "references", "metadata", "ruleSet", "id", "version"];

    private readonly RegistryHttp _source = new(sourceOptions);
    private readonly RegistryHttp _target = new(targetOptions);
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Returns the subjects that cannot be copied, with their reasons.</summary>
    /// <param name="checksModes">Also ends the import mode in which a killed worker has left a subject.</param>
    /// <param name="cancellation">Stops the run.</param>
    /// <exception cref="RegistryException">A registry is unavailable, or denies the listing.</exception>
    public async Task<List<string>> RunAsync(bool checksModes, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            var (missing, problems) = await CompareAsync(cancellation);
            // A subject can refer to a later one, so failed ones are repeated while any other succeeds.
            var failures = new List<string>();
            for (var pending = int.MaxValue; missing.Count > 0 && missing.Count < pending;)
            {
                pending = missing.Count;
                failures = await ImportAllAsync(missing, cancellation);
            }
            if (checksModes)
                await EndImportModesAsync(cancellation);
            return [.. problems, .. failures];
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// The source's subjects of which the target lacks versions, and the conflicts. It changes nothing.
    /// </summary>
    public async Task<(List<IGrouping<string, Version>> Missing, List<string> Conflicts)> CompareAsync(
        CancellationToken cancellation)
    {
        var wanted = await ListAsync(_source, includeDeleted: true, cancellation);
        var existing = await ListAsync(_target, includeDeleted: true, cancellation);
        var bySubject = existing.ToLookup(version => version.Subject);
        var missing = new List<IGrouping<string, Version>>();
        var conflicts = new List<string>();
        foreach (var subject in wanted.OrderBy(version => version.Id).GroupBy(version => version.Subject))
        {
            var current = bySubject[subject.Key].ToDictionary(version => version.Number);
            var other = subject.FirstOrDefault(
                one => current.TryGetValue(one.Number, out var found) && found.Id != one.Id);
            if (other is not null)
            {
                conflicts.Add($"The subject {subject.Key} is not copied: its version {other.Number} has the id "
                    + $"{other.Id} in the source, but {current[other.Number].Id} in the target.");
            }
            else if (subject.Any(version => !current.ContainsKey(version.Number)))
            {
                missing.Add(subject);
            }
        }
        return (missing, conflicts);
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
        _turn.Dispose();
    }

    /// <summary>
    /// Removes the subjects that it has imported from the list, and returns why the others have failed.
    /// </summary>
    private async Task<List<string>> ImportAllAsync(
        List<IGrouping<string, Version>> subjects, CancellationToken cancellation)
    {
        var live = (await ListAsync(_source, includeDeleted: false, cancellation))
            .Select(one => (one.Subject, one.Number)).ToHashSet();
        var failures = new List<string>();
        foreach (var subject in subjects.ToList())
        {
            try
            {
                await ImportAsync(subject, live, cancellation);
                subjects.Remove(subject);
            }
            catch (RegistryException error) when (error.InnerException is null)
            {
                failures.Add($"The subject {subject.Key} is not copied: {error.Message}");
            }
        }
        return failures;
    }

    private async Task ImportAsync(
        IGrouping<string, Version> subject, HashSet<(string, int)> live, CancellationToken cancellation)
    {
        var name = Uri.EscapeDataString(subject.Key);
        await SendAsync(
            _target, HttpMethod.Put, $"mode/{name}?force=true", new JsonObject { ["mode"] = "IMPORT" }, cancellation);
        try
        {
            // The import mode removes soft-deleted versions, so the target's versions are listed only now.
            var present = await SendAsync(
                _target, HttpMethod.Get, $"subjects/{name}/versions?deleted=true", null, cancellation);
            var numbers = present?.AsArray().Select(number => (int)number!).ToHashSet() ?? [];
            foreach (var version in subject.OrderBy(version => version.Number)
                .Where(version => !numbers.Contains(version.Number)))
            {
                var body = new JsonObject(ImportedFields.Where(version.Json.ContainsKey)
                    .Select(field => KeyValuePair.Create(field, version.Json[field]?.DeepClone())));
                await SendAsync(_target, HttpMethod.Post, $"subjects/{name}/versions", body, cancellation);
                if (!live.Contains((subject.Key, version.Number)))
                    await SendAsync(
                        _target, HttpMethod.Delete, $"subjects/{name}/versions/{version.Number}", null, cancellation);
            }
            var config = await SendAsync(_source, HttpMethod.Get, $"config/{name}", null, cancellation);
            if (config?["compatibilityLevel"] is not { } level)
                return;
            var change = new JsonObject { ["compatibility"] = level.DeepClone() };
            await SendAsync(_target, HttpMethod.Put, $"config/{name}", change, cancellation);
        }
        finally
        {
            await SendAsync(_target, HttpMethod.Delete, $"mode/{name}", null, cancellation);
        }
    }

    private async Task EndImportModesAsync(CancellationToken cancellation)
    {
        var versions = await ListAsync(_source, includeDeleted: true, cancellation);
        foreach (var subject in versions.Select(one => one.Subject).Distinct())
        {
            var path = $"mode/{Uri.EscapeDataString(subject)}";
            if ((string?)(await SendAsync(_target, HttpMethod.Get, path, null, cancellation))?["mode"] == "IMPORT")
                await SendAsync(_target, HttpMethod.Delete, path, null, cancellation);
        }
    }

    private static async Task<List<Version>> ListAsync(
        RegistryHttp registry, bool includeDeleted, CancellationToken cancellation)
    {
        var versions = new Dictionary<(string, int), Version>();
        var deleted = includeDeleted ? "true" : "false";
        for (var offset = 0; ;)
        {
            var path = $"schemas?subjectPrefix=:*:&deleted={deleted}&offset={offset}&limit={PageSize}";
            if (await SendAsync(registry, HttpMethod.Get, path, null, cancellation) is not JsonArray page)
                throw new RegistryException("the schema registry does not list its schemas at /schemas");
            var known = versions.Count;
            foreach (var version in page.Select(json => new Version(json!.AsObject())))
                versions[(version.Subject, version.Number)] = version;
            // A registry may limit its pages to another size, or ignore the offset.
            if (versions.Count == known)
                return [.. versions.Values];
            offset += page.Count;
        }
    }

    /// <summary>Returns null if a GET or a DELETE finds nothing.</summary>
    private static async Task<JsonNode?> SendAsync(
        RegistryHttp registry, HttpMethod method, string path, JsonNode? body, CancellationToken cancellation)
    {
        var response = await registry.SendAsync(
            method, path, body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString()), cancellation);
        if (response.Status == NotFound && body is null)
            return null;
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

    /// <summary>One version of a subject, with all the fields that the registry has sent.</summary>
    internal sealed record Version(JsonObject Json)
    {
        public string Subject { get; } = (string?)Json["subject"] ?? "";

        public int Number { get; } = (int?)Json["version"] ?? 0;

        public int Id { get; } = (int?)Json["id"] ?? 0;
    }
}
