using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Schemas by id, and the list of all.</summary>
internal static class SchemaEndpoints
{
    public static RouteGroupBuilder MapSchemas(this RouteGroupBuilder registry)
    {
        var schemas = registry.MapGroup("/schemas").WithTags("Schemas (v1)");
        schemas.MapGet("", ListSchemas).WithName("getSchemas").WithSummary("List the schemas of all subjects");
        schemas.MapGet("/types", ListTypes).WithName("getSchemaTypes").WithSummary("List the supported schema types");
        schemas.MapGet("/ids/{id:int}", GetSchema).WithName("getSchema").WithSummary("Get a schema by id")
            .Produces(StatusCodes.Status304NotModified);
        schemas.MapGet("/ids/{id:int}/schema", GetSchemaText).WithName("getSchemaTextById")
            .WithSummary("Get only the schema text by id");
        schemas.MapGet("/ids/{id:int}/subjects", GetSubjectsAsync).WithName("getSubjects")
            .WithSummary("List the subjects that use a schema id");
        schemas.MapGet("/ids/{id:int}/versions", GetVersionsAsync).WithName("getVersions")
            .WithSummary("List the subject versions that use a schema id");
        schemas.MapGet("/guids/{guid:guid}", GetByGuid).WithName("getSchemaByGuid").Produces(StatusCodes.Status304NotModified)
            .WithSummary("Get a schema by GUID, which is the same in every registry");
        schemas.MapGet("/guids/{guid:guid}/ids", GetIdsByGuid).WithName("getIdsByGuid")
            .WithSummary("List the schema ids of a GUID in each context");
        schemas.MapGet("/guids/{guid}", NoGuid).ExcludeFromDescription();
        schemas.MapGet("/guids/{guid}/ids", NoGuid).ExcludeFromDescription();
        return registry;
    }

    private static RegistryAnswer<IReadOnlyList<SubjectSchemaResponse>> ListSchemas(
        RegistryReader registry, AssociationStore associations, [AsParameters] SchemaListQuery query) =>
        new(query.Run(registry, associations));

    private static RegistryAnswer<IReadOnlyList<string>> ListTypes() => new(SchemaTypes.Supported);

    private static RegistryAnswer<SchemaByIdResponse> GetSchema(int id, RegistryReader registry, SchemaAnswers answers,
        string? subject, bool? fetchMaxId, [AsParameters] SchemaForm form)
    {
        var schema = Find(registry, id, subject);
        var isNamed = !string.IsNullOrEmpty(subject);
        if (!isNamed && fetchMaxId != true && form.IsPlain)
        {
            var (json, etag) = answers.ById(schema);
            return RegistryAnswer<SchemaByIdResponse>.FromJson(json, etag, isLongLived: true);
        }
        var maxId = fetchMaxId == true
            ? registry.Store.MaxId(SubjectNames.ContextOf(schema.Subject)) : (int?)null;
        // With a subject the answer names a version, which may be deleted, and the highest id changes all the time.
        return Answer(registry, schema, form, isNamed, maxId, isLongLived: !isNamed && maxId is null);
    }

    private static RegistryAnswer<SchemaByIdResponse> Answer(RegistryReader registry, StoredSchema schema,
        SchemaForm form, bool isNamed, int? maxId, bool isLongLived)
    {
        var text = form.Text(registry.Parser, schema);
        var answer = SchemaByIdResponse.From(form.Refer(schema), text, isNamed, maxId) with
        {
            SchemaTags = form.Tags(registry.Parser, schema),
        };
        return new(answer, static json => EntityTags.OfAnswer(json)) { IsLongLived = isLongLived };
    }

    private static SchemaTextAnswer GetSchemaText(int id, RegistryReader registry, string? subject, string? format) =>
        new(registry.Parser.Format(Find(registry, id, subject), format));

    private static async Task<RegistryAnswer<IReadOnlyList<string>>> GetSubjectsAsync(int id, RegistryReader registry,
        SchemaAccess access, string? subject, bool? deleted, int? offset, int? limit, CancellationToken cancellation)
    {
        var versions = await access.ReadableAsync(Versions(registry, id, subject, deleted), cancellation);
        return new(Paging.Page(versions.Select(schema => schema.Subject).Distinct(StringComparer.Ordinal), offset, limit));
    }

    private static async Task<RegistryAnswer<IReadOnlyList<SubjectVersion>>> GetVersionsAsync(int id, RegistryReader registry,
        SchemaAccess access, string? subject, bool? deleted, int? offset, int? limit, CancellationToken cancellation)
    {
        var versions = await access.ReadableAsync(Versions(registry, id, subject, deleted), cancellation);
        return new(Paging.Page(versions.Select(schema => new SubjectVersion(schema.Subject, schema.Version)), offset, limit));
    }

    private static RegistryAnswer<SchemaByIdResponse> GetByGuid(Guid guid, RegistryReader registry, string? format)
    {
        var (context, id) = registry.Store.IdsOf(guid).Select(one => ((string, int)?)one).FirstOrDefault()
            ?? throw RegistryProblems.SchemaNotFound();
        var schema = registry.Store.VersionsOf(context, id, Visibility.LiveAndDeleted)
            .FirstOrDefault(one => one.Guid == guid) ?? throw RegistryProblems.SchemaNotFound();
        return Answer(registry, schema, new SchemaForm { Format = format }, isNamed: false, maxId: null, isLongLived: true);
    }

    private static RegistryAnswer<SchemaByIdResponse> NoGuid(string guid) => throw RegistryProblems.SchemaNotFound(guid);

    private static RegistryAnswer<IReadOnlyList<ContextId>> GetIdsByGuid(Guid guid, RegistryReader registry) =>
        new([.. registry.Store.IdsOf(guid).Select(one => new ContextId(
            one.Context.Length == 0 ? SubjectNames.DefaultContext : one.Context, one.Id))]);

    // The subject says in which context to look, and which of several versions is meant. Without one every context is
    // asked, the default one first.
    private static StoredSchema Find(RegistryReader registry, int id, string? subject)
    {
        if (string.IsNullOrEmpty(subject))
        {
            return registry.Store.FindById(id) ?? throw (id > 0 && id < registry.Store.ReservedId
                ? RegistryProblems.SchemaNotCopied(id)
                : RegistryProblems.SchemaNotFound(id));
        }
        var versions = Holders(registry, id, ref subject);
        return versions.FirstOrDefault(one => one.Subject == subject) ?? versions.FirstOrDefault(one => !one.Deleted)
            ?? versions.FirstOrDefault() ?? throw RegistryProblems.SchemaNotFound(id);
    }

    private static IReadOnlyList<StoredSchema> Versions(
        RegistryReader registry, int id, string? subject, bool? deleted)
    {
        var all = string.IsNullOrEmpty(subject)
            ? registry.Store.VersionsOf(
                SubjectNames.ContextOf(Find(registry, id, null).Subject), id, Visibility.LiveAndDeleted)
            : Holders(registry, id, ref subject);
        if (all.Count == 0)
            throw RegistryProblems.SchemaNotFound(id);
        var name = subject is null ? "" : SubjectNames.NameOf(subject);
        return [.. all.Where(one => VisibilityRules.From(deleted).Shows(one.Deleted)
            && (name.Length == 0 || one.Subject == subject))];
    }

    private static IReadOnlyList<StoredSchema> Holders(RegistryReader registry, int id, ref string subject)
    {
        subject = registry.Resolve(subject);
        return registry.Store.VersionsOf(SubjectNames.ContextOf(subject), id, Visibility.LiveAndDeleted);
    }
}
