using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>How a schema is to be registered.</summary>
/// <param name="Normalize">Store it in its normal form.</param>
/// <param name="Force">Do not ask whether it is compatible.</param>
/// <param name="DryRun">Answer as if, but change nothing.</param>
/// <param name="ExpectedLatest">The version that must be the latest, 0 for none; null does not ask.</param>
internal readonly record struct RegisterOptions(
    bool Normalize = false, bool Force = false, bool DryRun = false, int? ExpectedLatest = null);

/// <summary>
/// Changes the registry. Writes go one at a time through the log and return when the store has them, so that checks
/// see every earlier write and ids and versions are given once.
/// </summary>
internal sealed class RegistryWriter(RegistryReader registry, ISchemaLog log, ApiOptions options) : IDisposable
{
    /// <summary>How often a registration is worked out before its turn; others may keep changing the subject.</summary>
    private const int MaxDrafts = 4;

    private readonly SemaphoreSlim _writer = new(1, 1);
    private readonly SchemaStore _store = registry.Store;

    /// <summary>Adds a schema to a subject, or finds the version that already holds it.</summary>
    /// <remarks>A known schema is answered before mode and compatibility are looked at: producers register at every
    /// start.</remarks>
    public async Task<StoredSchema> RegisterAsync(
        string subject, RegisterSchemaRequest request, RegisterOptions how, CancellationToken cancellation)
    {
        SubjectNames.Check(subject);
        CheckExpected(subject, how);
        if (!string.IsNullOrEmpty(request.Schema) && !request.ChangesTags && Known(subject, request, how) is { } known)
            return known;
        for (var drafts = 1; ; drafts++)
        {
            var draft = Draft(subject, request, how, cancellation);
            var isLast = drafts == MaxDrafts;
            var registered = await WriteAsync(cancellation, async () => IsCurrent(subject, draft)
                ? await AddAsync(subject, request, how, draft)
                : isLast ? await AddAsync(subject, request, how, Draft(subject, request, how, cancellation)) : null);
            if (registered is not null)
                return registered;
        }
    }

    private RegistrationDraft Draft(
        string subject, RegisterSchemaRequest request, RegisterOptions how, CancellationToken cancellation)
    {
        var basis = SubjectSnapshot.Of(registry, subject);
        var completed = Tagged(subject, Completed(subject, request));
        var parsed = registry.Parse(subject, completed, how.Normalize);
        // An imported id must keep the metadata and the rules that it has in its own registry.
        var asked = basis.Mode.TakesIds() ? parsed : registry.Filled(subject, parsed);
        var schema = registry.WithVersions(subject, asked);
        // What is imported comes as it was elsewhere, where versions may differ by nothing but their number.
        var same = registry.Find(subject, schema, Visibility.Live) is { } found
            && (request.Id is null || found.Guid == schema.Guid) ? found : null;
        var isChecked = !how.Force && !basis.Mode.TakesIds() && !basis.Mode.IsReadOnly()
            && !(same is not null && IsMeant(same, request));
        return new RegistrationDraft(
            basis, asked, schema, same, isChecked ? registry.Check(subject, schema, cancellation) : null);
    }

    private bool IsCurrent(string subject, RegistrationDraft draft) => draft.Basis.IsSame(SubjectSnapshot.Of(registry, subject))
        && registry.WithVersions(subject, draft.Asked).Guid == draft.Schema.Guid;

    private async Task<StoredSchema?> AddAsync(
        string subject, RegisterSchemaRequest request, RegisterOptions how, RegistrationDraft draft)
    {
        CheckExpected(subject, how);
        if (draft.Same is { } same && IsMeant(same, request))
            return same;
        CheckWritable(subject, request.Id);
        if (draft.Same is not null && request.Id is { } id && id != draft.Same.Id)
            throw RegistryProblems.IdMismatch(id, draft.Same.Id);
        var added = Next(subject, draft.Schema, request);
        if (draft.Verdict is { IsCompatible: false } verdict)
            throw RegistryProblems.Incompatible(options.IncompatibleSchemaErrorCode, subject, verdict.Messages);
        if (how.DryRun)
            return added;
        await log.AppendAsync([.. NewContext(subject), SchemaRecords.Of(added), .. TombstonesOfTwins(added)]);
        return _store.Find(subject, added.Version) ?? added;
    }

    /// <summary>
    /// Deletes a subject: first softly, then, when asked for permanently, for good. Returns the versions.
    /// </summary>
    public Task<IReadOnlyList<int>> DeleteSubjectAsync(
        string subject, bool permanent, CancellationToken cancellation) => WriteAsync(cancellation, async () =>
        {
            CheckNotReadOnly(subject);
            var all = _store.Versions(subject, Visibility.LiveAndDeleted);
            if (all.Count == 0)
                throw RegistryProblems.SubjectNotFound(subject);
            var live = all.Where(schema => !schema.Deleted).ToList();
            if (permanent && live.Count > 0)
                throw RegistryProblems.SubjectNotSoftDeleted(subject);
            if (!permanent && live.Count == 0)
                throw RegistryProblems.SubjectSoftDeleted(subject);
            var deleted = permanent ? all : live;
            foreach (var schema in deleted)
                CheckNotReferenced(schema);
            await log.AppendAsync(permanent ? [.. ForGood(subject, deleted), SchemaRecords.Delete(SchemaTopicKey.OfDeleteSubject(subject))]
                : [SchemaRecords.DeleteSubject(subject, deleted[^1].Version)]);
            return (IReadOnlyList<int>)[.. deleted.Select(schema => schema.Version)];
        });

    /// <summary>Deletes one version: first softly, then, when asked for permanently, for good.</summary>
    public Task DeleteVersionAsync(
        string subject, int version, bool permanent, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            CheckNotReadOnly(subject);
            var schema = _store.Find(subject, version) ?? throw RegistryProblems.VersionNotFound(version);
            if (permanent && !schema.Deleted)
                throw RegistryProblems.VersionNotSoftDeleted(subject, version);
            if (!permanent && schema.Deleted)
                throw RegistryProblems.VersionSoftDeleted(subject, version);
            CheckNotReferenced(schema);
            await log.AppendAsync(permanent ? ForGood(subject, [schema])
                : [SchemaRecords.Of(schema with { Deleted = true })]);
            return schema;
        });

    /// <summary>Changes the settings of a subject, of a context or of all; null removes them.</summary>
    public Task SetConfigAsync(
        string key, Func<RegistryConfig?, RegistryConfig?> change, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            CheckNotReadOnly(key);
            await log.AppendAsync([SchemaRecords.Config(key, change(_store.ConfigOf(key)))]);
            return true;
        });

    /// <summary>Sets the mode of a subject, of a context or of all; a null mode removes it.</summary>
    /// <remarks>IMPORT gives ids of another registry, so it wants an empty place, unless it is forced.</remarks>
    public Task SetModeAsync(string key, RegistryMode? mode, bool force, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            List<StateRecord> records = [];
            if (mode == RegistryMode.IMPORT && registry.EffectiveMode(key) != RegistryMode.IMPORT)
            {
                var there = _store.All(Visibility.LiveAndDeleted, subject => SubjectNames.IsUnder(subject, key));
                if (!force && there.Any(schema => !schema.Deleted))
                    throw RegistryProblems.NotPermitted("Cannot import since found existing subjects");
                var leftovers = Unneeded(there.Where(schema => schema.Deleted));
                records.AddRange(leftovers.Select(schema => SubjectNames.ContextOf(schema.Subject)).Distinct().Select(KeepMaxId));
                records.AddRange(leftovers.Select(SchemaRecords.Tombstone));
            }
            await log.AppendAsync([.. records, SchemaRecords.Mode(key, mode)]);
            return true;
        });

    /// <summary>Removes the modes of everything under a key, and its own.</summary>
    public Task DeleteModesUnderAsync(string key, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            var keys = _store.Settings().Modes.Keys.Where(one => one == key || SubjectNames.IsUnder(one, key));
            await log.AppendAsync([.. keys.Select(one => SchemaRecords.Mode(one, null))]);
            return true;
        });

    /// <summary>Removes an empty context.</summary>
    public Task DeleteContextAsync(string context, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            if (_store.All(Visibility.LiveAndDeleted, subject => SubjectNames.ContextOf(subject) == context).Count > 0)
                throw RegistryProblems.ContextNotEmpty(context);
            await log.AppendAsync([KeepMaxId(context), SchemaRecords.Context(context, exists: false)]);
            return true;
        });

    /// <summary>Appends records that the caller decides on, in turn with all other writes.</summary>
    public Task AppendAsync(Func<IReadOnlyList<StateRecord>> decide, CancellationToken cancellation) =>
        WriteAsync(cancellation, async () =>
        {
            await log.AppendAsync(decide());
            return true;
        });

    public void Dispose() => _writer.Dispose();

    private async Task<T> WriteAsync<T>(CancellationToken cancellation, Func<Task<T>> write)
    {
        await _writer.WaitAsync(cancellation);
        try
        {
            await log.BeginWriteAsync();
            return await write();
        }
        finally
        {
            _writer.Release();
        }
    }

    private StoredSchema? Known(string subject, RegisterSchemaRequest request, RegisterOptions how)
    {
        var mayBeKnown = request.Id is null && request.Version is null && !registry.EffectiveConfig(subject).Fills;
        if (mayBeKnown && registry.FindByText(subject, request, how.Normalize) is { } known)
            return known;
        try
        {
            // Also for its own sake: what cannot be read is refused here, before the write takes its turn.
            var parsed = registry.Parse(subject, request, how.Normalize);
            // Where nothing can be added, producers go on with what is there.
            return !mayBeKnown ? null : registry.Find(subject, parsed, Visibility.Live)
                ?? (registry.EffectiveMode(subject).IsReadOnly() ? registry.FindLegacy(subject, parsed, Visibility.Live) : null);
        }
        catch (ProblemException problem) when (problem.ErrorCode is 42201 or 42210 && mayBeKnown)
        {
            // Its producers go on with what came from an older registry.
            var aged = registry.Parse(subject, request, how.Normalize, isNew: false);
            if (registry.Find(subject, aged, Visibility.Live) is { } found)
                return found;
            throw;
        }
    }

    // An import that is repeated finds what it has brought.
    private static bool IsMeant(StoredSchema known, RegisterSchemaRequest request) => request.Id is null
        || (request.Id == known.Id && (request.Version is null or <= 0 || request.Version == known.Version));

    // Without a text the latest schema is meant, with other metadata or rules.
    private RegisterSchemaRequest Completed(string subject, RegisterSchemaRequest request)
    {
        if (!string.IsNullOrEmpty(request.Schema)
            || (request.Metadata is null && request.RuleSet is null && !request.ChangesTags))
            return request;
        return _store.Versions(subject, Visibility.Live).LastOrDefault() is not { } latest ? request : request with
        {
            Schema = latest.Text,
            SchemaType = latest.SchemaType,
            References = latest.References,
        };
    }

    // The tags are written into the text, so that they are part of what is registered.
    private RegisterSchemaRequest Tagged(string subject, RegisterSchemaRequest request)
    {
        if (!request.ChangesTags || string.IsNullOrEmpty(request.Schema))
            return request;
        var parsed = registry.Parse(subject, request, normalize: false);
        var schema = registry.Parser.OpenTags(request.SchemaType, parsed.Text);
        if (request.PropagateSchemaTags == true && _store.Versions(subject, Visibility.Live).LastOrDefault() is { } latest)
            schema.Inherit(registry.Parser.OpenTags(latest.SchemaType, latest.Text));
        try
        {
            schema.Add(request.SchemaTagsToAdd);
            schema.Remove(request.SchemaTagsToRemove);
            return request with { Schema = schema.Print() };
        }
        catch (SchemaParseException error)
        {
            throw RegistryProblems.InvalidSchema(error.Message);
        }
    }

    private StoredSchema Next(string subject, ParsedSchema schema, RegisterSchemaRequest request)
    {
        var context = SubjectNames.ContextOf(subject);
        var isImport = registry.EffectiveMode(subject).TakesIds();
        var next = (_store.Versions(subject, Visibility.LiveAndDeleted).LastOrDefault()?.Version ?? 0) + 1;
        if (request.Version is { } wanted && wanted > 0 && wanted != next && !isImport)
            throw RegistryProblems.InvalidSchema($"the version is {wanted}, but the next one is {next}");
        if (!isImport && (request.Version > 0 || schema.Metadata?.Property(SchemaMetadata.Version) is not null))
            schema = schema with { Metadata = SchemaMetadata.WithVersion(schema.Metadata, next) };
        if (request.Id is { } id && _store.VersionsOf(context, id, Visibility.LiveAndDeleted)
            .Any(one => one.Guid != schema.Guid))
            throw RegistryProblems.NotPermitted($"Overwrite new schema with id {id} is not permitted.");
        var version = isImport && request.Version > 0 ? request.Version.Value : next;
        // Both sides of a cluster link number their versions on their own, and records use the ids of both.
        if (_store.ReservedId > 0 && _store.Find(subject, version) is { Deleted: false } used && used.Id != request.Id)
        {
            throw RegistryProblems.NotPermitted(
                $"Version {version} of {subject} has the id {used.Id}. Import the schema under a new subject.");
        }
        return new StoredSchema(subject, version,
            request.Id ?? _store.IdOf(context, schema.Guid) ?? _store.NextId(context), schema.Guid,
            schema.SchemaType, schema.Text, schema.References, Deleted: false,
            options.Time.GetUtcNow().ToUnixTimeMilliseconds())
        { Metadata = schema.Metadata, Rules = schema.Rules };
    }

    private void CheckExpected(string subject, RegisterOptions how)
    {
        if (how.ExpectedLatest is not { } expected)
            return;
        var latest = _store.Versions(subject, Visibility.Live).LastOrDefault()?.Version ?? 0;
        if (latest != expected)
            throw RegistryProblems.NotLatest(subject, latest, expected);
    }

    private void CheckWritable(string subject, int? id)
    {
        CheckNotReadOnly(subject);
        var isImport = registry.EffectiveMode(subject).TakesIds();
        if (isImport && id is not > 0)
            throw RegistryProblems.NotPermitted($"Subject {subject} is in import mode, so schemas must be registered with their ids");
        if (!isImport && id > 0)
            throw RegistryProblems.NotPermitted($"Subject {subject} is not in import mode");
    }

    private void CheckNotReadOnly(string subject)
    {
        if (registry.EffectiveMode(subject).IsReadOnly())
            throw RegistryProblems.ReadOnly(subject);
    }

    private void CheckNotReferenced(StoredSchema schema)
    {
        if (_store.ReferencedBy(schema.Subject, schema.Version, Visibility.Live).Count > 0)
            throw RegistryProblems.Referenced(schema.Subject, schema.Version);
    }

    private IEnumerable<StateRecord> NewContext(string subject)
    {
        var context = SubjectNames.ContextOf(subject);
        return context.Length == 0 || _store.Contexts().Contains(context) ? []
            : [SchemaRecords.Context(context, exists: true)];
    }

    // A schema that returns after a soft deletion replaces its deleted self.
    private IEnumerable<StateRecord> TombstonesOfTwins(StoredSchema added) =>
        Unneeded(_store.Versions(added.Subject, Visibility.DeletedOnly)
            .Where(schema => schema.Guid == added.Guid && schema.Version != added.Version)).Select(SchemaRecords.Tombstone);

    // Without those that a schema refers to that stays, deleted or not: it could no longer be read.
    private HashSet<StoredSchema> Unneeded(IEnumerable<StoredSchema> schemas)
    {
        var unneeded = schemas.ToHashSet();
        while (unneeded.RemoveWhere(schema => _store.ReferencedBy(schema.Subject, schema.Version, Visibility.LiveAndDeleted)
            .Any(holder => !unneeded.Contains(holder))) > 0)
            continue;
        return unneeded;
    }

    // The settings of a subject go with its last version. What is deleted softly may return, and finds them as they were.
    private List<StateRecord> ForGood(string subject, IReadOnlyList<StoredSchema> deleted)
    {
        List<StateRecord> records =
            [KeepMaxId(SubjectNames.ContextOf(subject)), .. deleted.Select(SchemaRecords.Tombstone)];
        // Those of a subject without a name are those of the context, which stays.
        if (SubjectNames.IsNameless(subject) || _store.Versions(subject, Visibility.LiveAndDeleted).Count > deleted.Count)
            return records;
        if (_store.ModeOf(subject) is not null)
            records.Add(SchemaRecords.Mode(subject, null));
        if (_store.ConfigOf(subject) is not null)
            records.Add(SchemaRecords.Config(subject, null));
        return records;
    }

    private StateRecord KeepMaxId(string context) => SchemaRecords.KeepMaxId(context, _store.MaxId(context));
}
