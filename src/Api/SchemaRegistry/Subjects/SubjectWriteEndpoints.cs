using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Associations;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Subjects and their versions: what changes them.</summary>
internal static class SubjectWriteEndpoints
{
    public static void MapSubjectWrites(this RouteGroupBuilder subjects)
    {
        subjects.MapPost("/{subject}/versions", RegisterAsync).WithName("register").Takes<RegisterSchemaRequest>()
            .RunsAtLeader(answersKnown: true).WithError(MediaTypes.Registry, RegistryProblems.NotLatest("orders-value", latest: 4, expected: 3))
            .WithSummary("Register a schema under a subject, or return its existing id")
            .WithDescription("dry_run=true validates the request without registering. With If-Match: \"3\", "
                + "the schema is registered only if version 3 is the latest, and with \"0\" only if there is no version. Otherwise the response is 412.");
        subjects.MapPost("/{subject}/versions/{version}/tags", ModifyTagsAsync).WithName("modifyTags")
            .RunsAtLeader().Takes<ModifyTagsRequest>().WithSummary("Register a new version with changed tags, metadata and rules");
        subjects.MapDelete("/{subject}", DeleteSubjectAsync).WithName("deleteSubject").RunsAtLeader()
            .WithSummary("Soft-delete a subject, or permanently delete a soft-deleted one with permanent=true");
        subjects.MapDelete("/{subject}/versions/{version}", DeleteVersionAsync).WithName("deleteSchemaVersion").RunsAtLeader()
            .WithSummary("Soft-delete a version, or permanently delete a soft-deleted one with permanent=true");
    }

    private static async Task<RegistryAnswer<RegisterSchemaResponse>> RegisterAsync(
        HttpContext context, string subject, RegistryReader registry, RegistryWriter writer, SchemaAnswers answers,
        SchemaAccess access, ApiOptions options, bool? normalize, bool? force, bool? dry_run, string? format,
        [FromHeader(Name = "If-Match")] string? ifMatch, CancellationToken cancellation)
    {
        var name = registry.Resolve(PathSegment.Decode(subject));
        if (options.RejectEmptySubject && SubjectNames.IsNameless(name))
            throw RegistryProblems.InvalidSubject(name);
        var request = await access.ReadRequestAsync(context, name);
        var how = new RegisterOptions(normalize == true, force == true, dry_run == true,
            EntityTags.ExpectedVersion(ifMatch));
        var registered = await writer.RegisterAsync(name, request, how, cancellation);
        var etag = EntityTags.OfVersion(registered.Version);
        // A dry run made up a version, which nobody asks for again.
        return string.IsNullOrEmpty(format) && !how.DryRun
            ? RegistryAnswer<RegisterSchemaResponse>.FromJson(answers.Registered(registered), etag)
            : new(RegisterSchemaResponse.From(registered, registry.Parser.Format(registered, format))) { ETag = etag };
    }

    private static async Task<RegistryAnswer<RegisterSchemaResponse>> ModifyTagsAsync(
        HttpContext context, string subject, string version, RegistryReader registry, RegistryWriter writer,
        CancellationToken cancellation)
    {
        var change = await JsonBody.ReadAsync<ModifyTagsRequest>(context);
        var schema = SubjectEndpoints.Find(registry, subject, version, Visibility.Live);
        var registered = await writer.RegisterAsync(
            schema.Subject, TagChanges.Apply(schema, change), new RegisterOptions(Force: true), cancellation);
        return new(RegisterSchemaResponse.From(registered, registered.Text));
    }

    private static async Task<RegistryAnswer<IReadOnlyList<int>>> DeleteSubjectAsync(
        string subject, RegistryReader registry, RegistryWriter writer, AssociationStore associations, bool? permanent,
        CancellationToken cancellation)
    {
        subject = registry.Resolve(PathSegment.Decode(subject));
        if (permanent != true)
            CheckNotBound(associations, subject);
        return new(await writer.DeleteSubjectAsync(subject, permanent == true, cancellation));
    }

    // Serializers of a topic look for the schemas of the subject that it is bound to.
    private static void CheckNotBound(AssociationStore associations, string subject)
    {
        if (associations.Where(one => one.Subject == subject) is [var bound, ..])
            throw AssociationProblems.SubjectInUse(bound);
    }

    private static async Task<RegistryAnswer<int>> DeleteVersionAsync(string subject, string version,
        RegistryReader registry, RegistryWriter writer, AssociationStore associations, bool? permanent,
        CancellationToken cancellation)
    {
        var latest = VersionText.Parse(version) is null && permanent != true;
        var schema = SubjectEndpoints.Find(
            registry, subject, version, latest ? Visibility.Live : Visibility.LiveAndDeleted);
        if (permanent != true && registry.Store.Versions(schema.Subject, Visibility.Live) is [var last] && last == schema)
            CheckNotBound(associations, schema.Subject);
        await writer.DeleteVersionAsync(schema.Subject, schema.Version, permanent == true, cancellation);
        return new(schema.Version);
    }
}
