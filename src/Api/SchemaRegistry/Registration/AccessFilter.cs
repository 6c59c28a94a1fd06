using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Access;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Avro;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>Put around all endpoints of the registry: finds out which subjects a request is about, and whether its caller may.</summary>
internal static class AccessFilter
{
    /// <summary>Runs a request whose caller may do what it asks for.</summary>
    public static async ValueTask<object?> RunAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var context = invocation.HttpContext;
        if (LoggedInAs.NameOf(context) is not null)
            await RequireAsync(context);
        return await next(invocation);
    }

    private static async ValueTask RequireAsync(HttpContext context)
    {
        var subjects = context.RequestServices.GetRequiredService<RegistryAccess>();
        var schemas = context.RequestServices.GetRequiredService<SchemaAccess>();
        var registry = context.RequestServices.GetRequiredService<RegistryReader>();
        var route = context.Request.RouteValues;
        var changes = context.GetEndpoint()?.Metadata.GetMetadata<ChangesRegistry>() is not null;
        if (route["subject"] is string encoded)
        {
            var subject = PathSegment.Decode(encoded);
            await schemas.RequireSubjectAsync(subject, changes, context.RequestAborted);
            await RequireInlinedAsync(context, schemas, VersionsOf(registry, subject, route["version"] as string));
        }
        else if (route["resourceName"] is string topic)
        {
            // Serializers ask which subjects belong to a topic, before anything else.
            await subjects.RequireAllAsync([PathSegment.Decode(topic) + RegistryAccess.ValueEnding], changes, context.RequestAborted);
        }
        else if (HoldersOf(context.Request, registry) is not { } holders)
        {
            await subjects.RequireAllAsync([], changes, context.RequestAborted);
        }
        else if (holders.Count > 0)
        {
            await schemas.RequireAnyAsync(holders, context.RequestAborted);
            await RequireInlinedAsync(context, schemas, holders);
        }
    }

    // The resolved format contains the schemas that a version refers to.
    private static async ValueTask RequireInlinedAsync(HttpContext context, SchemaAccess schemas, IEnumerable<StoredSchema> versions)
    {
        if (context.Request.Query["format"] != AvroLanguage.Resolved)
            return;
        foreach (var version in versions.Where(version => version.SchemaType == SchemaTypes.Avro))
            await schemas.RequireReferencesAsync(version.Subject, version.References, context.RequestAborted);
    }

    // Without a version number, the response may contain any version.
    private static IEnumerable<StoredSchema> VersionsOf(RegistryReader registry, string subject, string? versionText)
    {
        var hasNumber = int.TryParse(versionText, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        foreach (var version in registry.Store.Versions(registry.Resolve(subject), Visibility.LiveAndDeleted))
            if (!hasNumber || version.Version == number)
                yield return version;
    }

    // A consumer has only the id or the GUID of a schema. Null when the request names neither.
    private static IReadOnlyList<StoredSchema>? HoldersOf(HttpRequest request, RegistryReader registry)
    {
        if (request.RouteValues["id"] is string id)
            return HoldersOf(registry, int.Parse(id, CultureInfo.InvariantCulture), request.Query["subject"]);
        if (request.RouteValues["guid"] is string text && Guid.TryParse(text, out var guid))
            return HoldersOf(registry, guid);
        return null;
    }

    private static IReadOnlyList<StoredSchema> HoldersOf(RegistryReader registry, int id, string? subject)
    {
        var from = string.IsNullOrEmpty(subject) ? registry.Store.FindById(id)?.Subject : registry.Resolve(subject);
        return from is null ? [] : registry.Store.VersionsOf(SubjectNames.ContextOf(from), id, Visibility.LiveAndDeleted);
    }

    private static IReadOnlyList<StoredSchema> HoldersOf(RegistryReader registry, Guid guid) => [.. registry.Store.IdsOf(guid)
        .SelectMany(one => registry.Store.VersionsOf(one.Context, one.Id, Visibility.LiveAndDeleted)).Where(one => one.Guid == guid)];
}
