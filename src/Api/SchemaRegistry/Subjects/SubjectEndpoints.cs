using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Subjects and their versions: what is read.</summary>
internal static class SubjectEndpoints
{
    public static RouteGroupBuilder MapSubjects(this RouteGroupBuilder registry)
    {
        var subjects = registry.MapGroup("/subjects").WithTags("Subjects (v1)");
        subjects.MapGet("", ListSubjects).WithName("list").WithSummary("List subjects");
        subjects.MapPost("/{subject}", LookUpAsync).WithName("lookUpSchemaUnderSubject").Takes<RegisterSchemaRequest>()
            .WithSummary("Look up a schema under a subject");
        subjects.MapGet("/{subject}/metadata", GetWithMetadata).WithName("getLatestWithMetadata")
            .WithSummary("Get the latest version whose metadata has these properties");
        subjects.MapGet("/{subject}/versions", ListVersions).WithName("listVersions")
            .WithSummary("List the versions of a subject");
        subjects.MapGet("/{subject}/versions/{version}", GetVersion).WithName("getSchemaByVersion").Produces(StatusCodes.Status304NotModified)
            .WithSummary("Get a version of a subject, or \"latest\"");
        subjects.MapGet("/{subject}/versions/{version}/schema", GetVersionText).WithName("getSchemaOnly")
            .WithSummary("Get only the schema text of a version");
        subjects.MapGet("/{subject}/versions/{version}/referencedby", GetReferencedBy).WithName("getReferencedBy")
            .WithSummary("List the ids of the schemas that reference a version");
        subjects.MapSubjectWrites();
        return registry;
    }

    private static RegistryAnswer<IReadOnlyList<string>> ListSubjects(
        RegistryReader registry, string? subjectPrefix, bool? deleted, bool? deletedOnly, int? offset, int? limit) =>
        new(Paging.Page(registry.Store.Subjects(
            VisibilityRules.From(deleted, deletedOnly), SubjectFilter.From(subjectPrefix)), offset, limit));

    private static async Task<RegistryAnswer<SubjectSchemaResponse>> LookUpAsync(
        HttpContext context, string subject, RegistryReader registry, SchemaAccess access, bool? normalize,
        string? format, bool? deleted, bool? ignoreAlias)
    {
        subject = PathSegment.Decode(subject);
        subject = ignoreAlias == true ? SubjectNames.Normalize(subject) : registry.Resolve(subject);
        var request = await access.ReadRequestAsync(context, subject);
        var schema = registry.Parse(subject, request, normalize == true, isNew: false);
        if (registry.Store.Versions(subject, VisibilityRules.From(deleted)).Count == 0)
            throw RegistryProblems.SubjectNotFound(subject);
        var found = registry.LookUp(subject, schema, VisibilityRules.From(deleted))
            ?? throw RegistryProblems.SchemaNotFound();
        return new(SubjectSchemaResponse.From(found, registry.Parser.Format(found, format)));
    }

    private static RegistryAnswer<SubjectSchemaResponse> GetWithMetadata(
        string subject, RegistryReader registry, string[] key, string[] value, bool? deleted, string? format)
    {
        subject = registry.Resolve(PathSegment.Decode(subject));
        var versions = registry.Store.Versions(subject, VisibilityRules.From(deleted));
        if (versions.Count == 0)
            throw RegistryProblems.SubjectNotFound(subject);
        var found = versions.LastOrDefault(
            schema => key.Zip(value).All(pair => schema.Metadata?.Property(pair.First) == pair.Second))
            ?? throw RegistryProblems.SchemaNotFound();
        return new(SubjectSchemaResponse.From(found, registry.Parser.Format(found, format)));
    }

    private static RegistryAnswer<IReadOnlyList<int>> ListVersions(string subject, RegistryReader registry,
        bool? deleted, bool? deletedOnly, bool? deletedAsNegative, int? offset, int? limit)
    {
        subject = registry.Resolve(PathSegment.Decode(subject));
        var versions = registry.Store.Versions(subject,
            VisibilityRules.From(deleted == true || deletedAsNegative == true, deletedOnly));
        var onlyHasLiveVersions = deletedOnly == true && registry.Store.Versions(subject, Visibility.Live).Count > 0;
        if (versions.Count == 0 && !onlyHasLiveVersions)
            throw RegistryProblems.SubjectNotFound(subject);
        return new(Paging.Page(versions.Select(schema =>
            deletedAsNegative == true && schema.Deleted ? -schema.Version : schema.Version), offset, limit));
    }

    // A client may keep a version and ask whether it is still the latest.
    private static RegistryAnswer<SubjectSchemaResponse> GetVersion(
        string subject, string version, RegistryReader registry, bool? deleted, [AsParameters] SchemaForm form)
    {
        var schema = Find(registry, subject, version, VisibilityRules.From(deleted));
        var answer = SubjectSchemaResponse.From(form.Refer(schema), form.Text(registry.Parser, schema)) with
        {
            SchemaTags = form.Tags(registry.Parser, schema),
        };
        return new(answer, json => EntityTags.OfVersion(schema.Version, json));
    }

    private static SchemaTextAnswer GetVersionText(
        string subject, string version, RegistryReader registry, bool? deleted, string? format) =>
        new(registry.Parser.Format(Find(registry, subject, version, VisibilityRules.From(deleted)), format));

    private static RegistryAnswer<IReadOnlyList<int>> GetReferencedBy(
        string subject, string version, RegistryReader registry, bool? deleted, int? offset, int? limit)
    {
        var schema = Find(registry, subject, version, Visibility.LiveAndDeleted);
        return new(Paging.Page(registry.Store
            .ReferencedBy(schema.Subject, schema.Version, VisibilityRules.From(deleted))
            .Select(one => one.Id).Distinct(), offset, limit));
    }

    internal static StoredSchema Find(
        RegistryReader registry, string subject, string version, Visibility which) =>
        VersionText.Find(registry.Store, registry.Resolve(PathSegment.Decode(subject)), version, which);
}
