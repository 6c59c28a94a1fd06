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
    private const int Unauthorized = 401;
    private const int Forbidden = 403;
    private const int NotFound = 404;
    private const int Unprocessable = 422;

    private static readonly string[] SchemaFields = ["schema", "schemaType", "references", "metadata", "ruleSet"];
    private static readonly string[] ImportedFields = [.. SchemaFields, "id", "version"];

    private readonly RegistryHttp _source = new(sourceOptions);
    private readonly RegistryHttp _target = new(targetOptions);
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Digests of the pairs of schemas that the target has recognized as equal despite their texts.</summary>
    private readonly HashSet<string> _equivalent = [];

    /// <summary>False until a run has ended the import modes that an earlier task may have left.</summary>
    private bool _hasCheckedModes;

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
            if (checksModes || !_hasCheckedModes)
                await EndImportModesAsync(cancellation);
            _hasCheckedModes = true;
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
        var byId = existing.DistinctBy(version => version.Key).ToDictionary(version => version.Key);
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
            else if (await FindTakenIdAsync(subject, byId, cancellation) is { } taken)
            {
                conflicts.Add($"The subject {subject.Key} is not copied: the id {taken.Id} has another schema in the "
                    + $"target, under the subject {taken.Subject}.");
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

    /// <summary>Returns the target's version that has one of the ids for another schema.</summary>
    private async Task<Version?> FindTakenIdAsync(
        IEnumerable<Version> versions, Dictionary<(string, int), Version> existing, CancellationToken cancellation)
    {
        foreach (var version in versions)
        {
            if (existing.TryGetValue(version.Key, out var found) && !await IsSameAsync(version, found, cancellation))
                return found;
        }
        return null;
    }

    // Registries format a schema differently, so the target decides about unequal texts.
    private async Task<bool> IsSameAsync(Version wanted, Version existing, CancellationToken cancellation)
    {
        if (wanted.Content == existing.Content)
            return true;
        var pair = LinkRules.DigestOf($"{wanted.Content}\n{existing.Content}");
        if (_equivalent.Contains(pair))
            return true;
        var path = $"subjects/{Uri.EscapeDataString(existing.Subject)}?deleted=true";
        var body = Encoding.UTF8.GetBytes(wanted.With(SchemaFields).ToJsonString());
        var response = await _target.SendAsync(HttpMethod.Post, path, body, cancellation);
        if (response.Status is NotFound or Unprocessable)
            return false;
        if (Parse(response) is not JsonObject found || new Version(found).Content != existing.Content)
            return false;
        _equivalent.Add(pair);
        return true;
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
                var body = version.With(ImportedFields);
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
            // A subject that stays in this mode rejects new schemas after a failover.
            await SendAsync(_target, HttpMethod.Delete, $"mode/{name}", null, CancellationToken.None);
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
        return response.Status == NotFound && body is null ? null : Parse(response);
    }

    private static JsonNode? Parse(RegistryResponse response)
    {
        if (response.Status is Unauthorized or Forbidden)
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

    /// <summary>One version of a subject, with all the fields that the registry has sent.</summary>
    internal sealed record Version(JsonObject Json)
    {
        public string Subject { get; } = (string?)Json["subject"] ?? "";

        public int Number { get; } = (int?)Json["version"] ?? 0;

        public int Id { get; } = (int?)Json["id"] ?? 0;

        /// <summary>An id is unique only in its context, with which a subject can start.</summary>
        public (string Context, int Id) Key =>
            (Subject.StartsWith(":.", StringComparison.Ordinal) ? Subject.Split(':')[1] : ".", Id);

        /// <summary>The fields that decide how a record is decoded.</summary>
        public string Content => string.Join('\n', (string?)Json["schemaType"] ?? "AVRO", (string?)Json["schema"],
            Json["references"]?.ToJsonString() ?? "[]");

        public JsonObject With(string[] fields) =>
            new(fields.Where(Json.ContainsKey).Select(name => KeyValuePair.Create(name, Json[name]?.DeepClone())));
    }
}
