using System.Collections.Concurrent;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Access;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Client;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>Decides which schemas a caller may read, however the schema is reached: by subject, alias, id, reference or
/// the bytes of a record. <see cref="RegistryAccess"/> decides about the subjects themselves.</summary>
internal sealed class SchemaAccess(RegistryAccess access, RegistryReader registry, TimeProvider time)
{
    // A stream of records asks about the same few schemas for every record.
    private const int DecisionLifetimeMs = 1_000;

    private readonly ConcurrentDictionary<(string Subject, int Id), (bool IsAllowed, long ExpiresAtMs)> _decisions = new();

    /// <inheritdoc cref="RegistryAccess.IsEnforced"/>
    public bool IsEnforced => access.IsEnforced;

    /// <summary>Requires permission for a subject and for the subjects that its aliases point to.</summary>
    /// <exception cref="ProblemException">40301.</exception>
    public ValueTask RequireSubjectAsync(string subject, bool changes, CancellationToken cancellation)
    {
        if (!IsEnforced)
            return ValueTask.CompletedTask;
        string[] names = [SubjectNames.Normalize(subject), registry.Resolve(subject), registry.ResolveForDeks(subject)];
        return access.RequireAllAsync(names.Distinct(StringComparer.Ordinal), changes, cancellation);
    }

    /// <summary>Whether the caller may read one of the subjects that hold a schema.</summary>
    public async ValueTask<bool> MayReadAsync(StoredSchema schema, CancellationToken cancellation)
    {
        if (!IsEnforced)
            return true;
        if (_decisions.TryGetValue((schema.Subject, schema.Id), out var known) && time.SteadyMs() < known.ExpiresAtMs)
            return known.IsAllowed;
        var holders = registry.Store.VersionsOf(SubjectNames.ContextOf(schema.Subject), schema.Id, Visibility.LiveAndDeleted);
        var isAllowed = await MayReadAnyAsync(holders, cancellation);
        _decisions[(schema.Subject, schema.Id)] = (isAllowed, time.SteadyMs() + DecisionLifetimeMs);
        return isAllowed;
    }

    /// <summary>The last result of <see cref="MayReadAsync"/>, for code that cannot wait; false if there is none.</summary>
    public bool WasAllowed(StoredSchema schema) => !IsEnforced || _decisions.GetValueOrDefault((schema.Subject, schema.Id)).IsAllowed;

    /// <summary>Requires permission for one of the subjects that hold a schema.</summary>
    /// <exception cref="ProblemException">40301.</exception>
    public async ValueTask RequireAnyAsync(IEnumerable<StoredSchema> holders, CancellationToken cancellation)
    {
        if (!await MayReadAnyAsync(holders, cancellation))
            throw SchemaDenied();
    }

    /// <summary>The error for a schema that was named by its id. It does not reveal the subject.</summary>
    public static ProblemException SchemaDenied() => new(40301,
        "Not authorized to read this schema. It requires Read or Write on a topic that uses it, or Describe on the cluster.");

    /// <summary>The versions whose subjects the caller may read.</summary>
    public async ValueTask<List<StoredSchema>> ReadableAsync(IEnumerable<StoredSchema> versions, CancellationToken cancellation)
    {
        var readable = new List<StoredSchema>();
        foreach (var version in versions)
            if (await access.MayReadAsync(version.Subject, cancellation))
                readable.Add(version);
        return readable;
    }

    /// <summary>Whether the caller may read a subject and everything that its version refers to.</summary>
    public async ValueTask<bool> MayReadResolvedAsync(StoredSchema version, CancellationToken cancellation)
    {
        foreach (var subject in ReferencedSubjects(version.Subject, version.References).Prepend(version.Subject))
            if (!await access.MayReadAsync(subject, cancellation))
                return false;
        return true;
    }

    /// <summary>Requires permission to read everything that references lead to, directly or indirectly.</summary>
    /// <exception cref="ProblemException">40301.</exception>
    public async ValueTask RequireReferencesAsync(string subject, IEnumerable<SchemaReference> references, CancellationToken cancellation)
    {
        foreach (var referenced in ReferencedSubjects(subject, references))
            await access.RequireAllAsync([referenced], changes: false, cancellation);
    }

    /// <summary>Reads the schema in a request body, and requires permission to read what it refers to. References that the
    /// subject already has need none, so that a producer can look up a schema that an administrator registered.</summary>
    /// <exception cref="ProblemException">40301.</exception>
    public async ValueTask<RegisterSchemaRequest> ReadRequestAsync(HttpContext context, string subject)
    {
        var request = await JsonBody.ReadAsync<RegisterSchemaRequest>(context);
        if (!IsEnforced || request.References is not { Count: > 0 } references)
            return request;
        var existing = registry.Store.Versions(subject, Visibility.Live).SelectMany(version => version.References);
        await RequireReferencesAsync(subject, references.OfType<SchemaReference>().Except(existing), context.RequestAborted);
        return request;
    }

    private async ValueTask<bool> MayReadAnyAsync(IEnumerable<StoredSchema> holders, CancellationToken cancellation)
    {
        foreach (var subject in holders.Select(holder => holder.Subject).Distinct(StringComparer.Ordinal))
            if (await access.MayReadAsync(subject, cancellation))
                return true;
        return false;
    }

    // Subjects that do not exist are included, so that the response does not reveal which ones do.
    private IEnumerable<string> ReferencedSubjects(string from, IEnumerable<SchemaReference> references)
    {
        var pending = new Queue<(string From, SchemaReference Reference)>(references.Select(reference => (from, reference)));
        var visited = new HashSet<(string, int)>();
        while (pending.TryDequeue(out var next))
        {
            var subject = SubjectNames.Qualify(SubjectNames.ContextOf(next.From), next.Reference.Subject ?? "");
            if (!visited.Add((subject, next.Reference.Version)))
                continue;
            yield return subject;
            foreach (var inner in registry.Parser.FindReferenced(subject, next.Reference.Version)?.References ?? [])
                pending.Enqueue((subject, inner));
        }
    }
}
