using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Links;

/// <summary>How much a run does. Each value includes the earlier ones.</summary>
internal enum SchemaWork
{
    Reserve,
    Import,

    /// <summary>Also ends the import mode in which a killed worker has left a subject.</summary>
    Finish,
}

/// <summary>
/// Imports the schemas of the source's registry with their ids and versions, including soft-deleted ones. Records can
/// arrive before their schemas, so it also keeps the target from assigning the source's next ids.
/// </summary>
/// <param name="sourceOptions">The source's registry.</param>
/// <param name="targetOptions">The target's registry.</param>
/// <param name="idGap">The number of ids to reserve, or 0.</param>
/// <param name="owner">Identifies the link among those of all clusters.</param>
internal sealed class SchemaSync(
    SchemaRegistryOptions sourceOptions, SchemaRegistryOptions targetOptions, int idGap, string owner) : IDisposable
{
    private const int MarkBytes = sizeof(uint);

    /// <summary>Leaves the target room for its own schemas.</summary>
    private const int MaxReservedId = 2_000_000_000;

    private static readonly string[] SchemaFields = ["schema", "schemaType", "references", "metadata", "ruleSet"];
    private static readonly string[] ImportedFields = [.. SchemaFields, "id", "version"];

    private readonly LinkedRegistry _source = new(sourceOptions);
    private readonly LinkedRegistry _target = new(targetOptions);

    /// <summary>With retries, an unavailable key management service would delay the schemas for each key.</summary>
    private readonly LinkedRegistry _keyTarget = new(targetOptions with { MaxRetries = 0 });

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Is part of each schema with which this link reserves ids.</summary>
    private readonly string _mark = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(owner)), 0, MarkBytes);

    /// <summary>Digests of the pairs of schemas that the target has recognized as equal despite their texts.</summary>
    private readonly HashSet<string> _equivalent = [];

    /// <summary>False until a run has ended the import modes that an earlier task may have left.</summary>
    private bool _hasCleanedUp;

    /// <summary>Whether both URLs lead to one registry, which cannot get ahead of itself.</summary>
    private bool _isShared = sourceOptions.Urls.Intersect(targetOptions.Urls).Any();

    /// <summary>Copies the encryption keys together with the schemas.</summary>
    public KeySync? Keys { get; init; }

    /// <summary>If set, it copies all configs, rather than only the compatibility of subjects.</summary>
    public ConfiguredSubjects? Configs { get; init; }

    /// <summary>The subjects without versions whose configs the link follows. A dry run has none.</summary>
    public CopiedItems? CopiedConfigs { get; init; }

    /// <summary>False if another task copies all configs. It would take a partial one for the target's own.</summary>
    public bool CopiesCompatibility { get; init; } = true;

    private GlobalConfig GlobalConfig => field ??= new(_source, _target);

    private SubjectConfigs? SubjectConfigs =>
        field ??= Configs is null ? null : new(_source, _target, Configs, CopiedConfigs);

    /// <summary>Returns the comparison before the run. Its differences include the imports that have failed.</summary>
    /// <exception cref="RegistryException">A registry is unavailable, or denies the listing.</exception>
    public async Task<SchemaComparison> RunAsync(SchemaWork work, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            var result = await CompareAsync(cancellation);
            await ReserveAsync(result.Contexts, cancellation);
            if (work == SchemaWork.Reserve)
                return result;
            // A subject can refer to a later one, so failed ones are repeated while any other succeeds.
            var missing = result.Missing.ToList();
            var failures = new Dictionary<string, string>();
            for (var pending = int.MaxValue; missing.Count > 0 && missing.Count < pending;)
            {
                pending = missing.Count;
                failures = await ImportAllAsync(missing, cancellation);
            }
            if (work == SchemaWork.Finish || !_hasCleanedUp)
                await CleanUpAsync(cancellation);
            _hasCleanedUp = true;
            foreach (var (subject, error) in failures)
                result.AddConflict(DifferenceKind.Schema, subject, $"The subject {subject} is not copied: {error}");
            if (work == SchemaWork.Finish)
                Keys?.Forget();
            await CompleteAsync(result, isDryRun: false, comparesAll: work == SchemaWork.Finish, cancellation);
            return result;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Changes nothing.</summary>
    public async Task<SchemaComparison> CompareAsync(CancellationToken cancellation)
    {
        // In this order, a schema that another task imports meanwhile does not look like one of the target's own.
        var existing = await _target.ListAsync(includeDeleted: true, cancellation);
        var wanted = await _source.ListAsync(includeDeleted: true, cancellation);
        var result = new SchemaComparison(await ReadIdsAsync(wanted, existing, cancellation), wanted);
        var byId = existing.DistinctBy(version => version.Key).ToDictionary(version => version.Key);
        var copied = wanted.Where(version => !version.IsReservation).OrderBy(version => version.Id);
        var subjects = new List<IGrouping<string, SchemaVersion>>();
        foreach (var subject in copied.GroupBy(version => version.Subject))
        {
            if (await FindTakenIdAsync(subject, byId, cancellation) is { } taken)
                result.AddCollision(subject.Key, taken);
            else
                subjects.Add(subject);
        }
        result.AddSubjects(subjects, existing);
        foreach (var own in result.Contexts.Select(ids => ids.Upcoming).OfType<SchemaVersion>())
        {
            var text = $"The source will assign the id {own.Id} of the target's subject {own.Subject}.";
            result.Collisions.Add(
                new(DifferenceKind.Schema, text) { Resource = own.Subject, Blocks = Blocks.AnyPromotion });
        }
        return result;
    }

    /// <summary>Adds the withdrawn versions, the encryption keys and the configs to a comparison.</summary>
    public async Task CompleteAsync(
        SchemaComparison result, bool isDryRun, bool comparesAll, CancellationToken cancellation)
    {
        if (_isShared)
            return;
        if (Keys is not null)
            await Keys.RunAsync(_source, _keyTarget, result, isDryRun, cancellation);
        var existing = await _target.ListLatestAsync(cancellation);
        var wanted = await _source.ListLatestAsync(cancellation);
        result.AddWithdrawn(wanted, existing);
        if (SubjectConfigs is null)
            return;
        var hasOwnSubjects = existing.Keys.Except(wanted.Keys).Any(subject => !ServiceCatalog.IsReserved(subject));
        if (await GlobalConfig.CopyAsync(hasOwnSubjects, isDryRun, cancellation) is { } left)
            result.AddDivergence(DifferenceKind.Schema, null, left);
        await SubjectConfigs.RunAsync(wanted.Keys, existing.Keys, result, comparesAll, isDryRun, cancellation);
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
        _keyTarget.Dispose();
        _turn.Dispose();
    }

    private async Task<List<SchemaIds>> ReadIdsAsync(
        List<SchemaVersion> wanted, List<SchemaVersion> existing, CancellationToken cancellation)
    {
        NoticeSharing(wanted);
        if (idGap == 0 || _isShared)
            return [];
        var sources = wanted.ToLookup(version => version.Context);
        var targets = existing.ToLookup(version => version.Context);
        var contexts = new List<SchemaIds>();
        foreach (var context in sources.Select(versions => versions.Key).Prepend("").Distinct())
        {
            var highest = sources[context].MaxBy(version => version.Id);
            var maxId = highest is null ? 0 : await _source.MaxIdAsync(highest, cancellation);
            contexts.Add(new(context, maxId, [.. sources[context]], [.. targets[context]]));
        }
        return contexts;
    }

    private async Task ReserveAsync(List<SchemaIds> contexts, CancellationToken cancellation)
    {
        foreach (var ids in contexts)
        {
            if (ids.IdToReserve(idGap, Convert.ToUInt32(_mark, 16)) is not { } id)
                continue;
            if (id > MaxReservedId)
            {
                throw new RegistryException(
                    $"the ids up to {id} cannot be reserved. Lower {ClusterLinkConnector.SchemaIdGap.Name}.");
            }
            var subject = ids.Context + ReservedIds.Subject;
            var path = $"subjects/{Uri.EscapeDataString(subject)}";
            var placeholder = new JsonObject
            {
                ["id"] = id,
                ["schema"] = $$"""{"type":"record","name":"Reserved_{{id}}_{{_mark}}","fields":[]}""",
            };
            await _target.InImportModeAsync(subject, async () =>
            {
                await _target.SendAsync(HttpMethod.Post, $"{path}/versions", placeholder, cancellation);
                await _target.SendAsync(HttpMethod.Delete, path, null, cancellation);
            }, cancellation);
            // By the next run, another link may have replaced the reservation.
            NoticeSharing(await _source.ListAsync(includeDeleted: true, cancellation));
        }
    }

    // Only a shared registry has this link's own reservation in the source.
    private void NoticeSharing(List<SchemaVersion> sources) => _isShared |= sources.Exists(
        version => version.IsReservation && version.Content.Contains(_mark, StringComparison.Ordinal));

    /// <summary>Returns the target's version that has one of the ids for another schema.</summary>
    private async Task<SchemaVersion?> FindTakenIdAsync(
        IEnumerable<SchemaVersion> versions, Dictionary<(string, int), SchemaVersion> existing,
        CancellationToken cancellation)
    {
        foreach (var version in versions)
        {
            if (existing.TryGetValue(version.Key, out var found) && !await IsSameAsync(version, found, cancellation))
                return found;
        }
        return null;
    }

    // Registries format a schema differently, so the target decides about unequal texts.
    private async Task<bool> IsSameAsync(SchemaVersion wanted, SchemaVersion existing, CancellationToken cancellation)
    {
        if (wanted.Content == existing.Content)
            return true;
        var pair = LinkRules.DigestOf($"{wanted.Content}\n{existing.Content}");
        if (_equivalent.Contains(pair))
            return true;
        var found = await _target.LookUpAsync(existing.Subject, wanted.With(SchemaFields), cancellation);
        if (found?.Content != existing.Content)
            return false;
        _equivalent.Add(pair);
        return true;
    }

    /// <summary>
    /// Removes the subjects that it has imported from the list, and returns the error of each other one.
    /// </summary>
    private async Task<Dictionary<string, string>> ImportAllAsync(
        List<IGrouping<string, SchemaVersion>> subjects, CancellationToken cancellation)
    {
        var live = (await _source.ListAsync(includeDeleted: false, cancellation))
            .Select(one => (one.Subject, one.Number)).ToHashSet();
        var failures = new Dictionary<string, string>();
        foreach (var subject in subjects.ToList())
        {
            try
            {
                await RequireNoAliasAsync(subject.Key, cancellation);
                await _target.InImportModeAsync(
                    subject.Key, () => ImportAsync(subject, live, cancellation), cancellation);
                subjects.Remove(subject);
            }
            catch (RegistryException error) when (error.InnerException is null)
            {
                failures[subject.Key] = error.Message;
            }
        }
        return failures;
    }

    // An import through an alias would reach another subject.
    private async Task RequireNoAliasAsync(string subject, CancellationToken cancellation)
    {
        var alias = await RegistryConfigs.AliasOfAsync(_target, subject, cancellation);
        if (alias is not null && SubjectConfigs is not null)
        {
            // The source may have deleted it.
            await SubjectConfigs.FollowAsync(subject, cancellation);
            alias = await RegistryConfigs.AliasOfAsync(_target, subject, cancellation);
        }
        if (alias is not null)
            throw new RegistryException($"it is an alias of {alias} in the target. Delete its config there.");
    }

    private async Task ImportAsync(
        IGrouping<string, SchemaVersion> subject, HashSet<(string, int)> live, CancellationToken cancellation)
    {
        var path = $"subjects/{Uri.EscapeDataString(subject.Key)}/versions";
        // The import mode removes soft-deleted versions, so the target's versions are listed only now.
        var present = await _target.SendAsync(HttpMethod.Get, $"{path}?deleted=true", null, cancellation);
        var numbers = present?.AsArray().Select(number => (int)number!).ToHashSet() ?? [];
        foreach (var version in subject.OrderBy(version => version.Number)
            .Where(version => !numbers.Contains(version.Number)))
        {
            await _target.SendAsync(HttpMethod.Post, path, version.With(ImportedFields), cancellation);
            if (!version.IsDisplaced && !live.Contains((subject.Key, version.Number)))
                await _target.SendAsync(HttpMethod.Delete, $"{path}/{version.Number}", null, cancellation);
        }
        if (SubjectConfigs is not null)
            await SubjectConfigs.FollowAsync(subject.Key, cancellation);
        else if (CopiesCompatibility)
            await RegistryConfigs.CopyCompatibilityAsync(_source, _target, subject.Key, cancellation);
    }

    private async Task CleanUpAsync(CancellationToken cancellation)
    {
        var live = await _target.ListAsync(includeDeleted: false, cancellation);
        var unfinished = live.FindAll(version => version.IsReservation);
        foreach (var subject in unfinished.Select(one => Uri.EscapeDataString(one.Subject)))
            await _target.SendAsync(HttpMethod.Delete, $"subjects/{subject}", null, cancellation);
        var versions = await _source.ListAsync(includeDeleted: true, cancellation);
        foreach (var subject in versions.Concat(unfinished).Select(one => one.Subject).Distinct())
        {
            var path = $"mode/{Uri.EscapeDataString(subject)}";
            if ((string?)(await _target.SendAsync(HttpMethod.Get, path, null, cancellation))?["mode"] == "IMPORT")
                await _target.SendAsync(HttpMethod.Delete, path, null, cancellation);
        }
    }
}
