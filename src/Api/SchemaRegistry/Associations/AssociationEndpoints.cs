using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Associations;

/// <summary>Associations of subjects with topics. Serializers ask for those of a topic before its first record.</summary>
internal static class AssociationEndpoints
{
    private const string Tag = "Associations (v1)";

    public static RouteGroupBuilder MapAssociations(this RouteGroupBuilder registry)
    {
        var all = registry.MapGroup("/associations").WithTags(Tag);
        all.MapPost("", (HttpContext http, AssociationWriter writer, bool? dryRun, string? context) =>
                PutAsync(http, writer, mayChange: false, AssociationOptions.From(dryRun, context)))
            .WithName("createAssociation").RunsAtLeader().Takes<AssociationRequest>().WithSummary("Associate subjects with a topic");
        all.MapPut("", (HttpContext http, AssociationWriter writer, bool? dryRun, string? context) =>
                PutAsync(http, writer, mayChange: true, AssociationOptions.From(dryRun, context)))
            .WithName("createOrUpdateAssociation").RunsAtLeader().Takes<AssociationRequest>()
            .WithSummary("Create or update the associations of a topic");
        all.MapPut("/resources/{resourceId}", (HttpContext http, AssociationWriter writer, string resourceId,
                bool? dryRun, string? context) => PutAsync(http, writer, mayChange: true,
                AssociationOptions.From(dryRun, context), PathSegment.Decode(resourceId)))
            .WithName("createOrUpdateAssociationByResourceId").RunsAtLeader().Takes<AssociationRequest>()
            .WithSummary("Create or update the associations of the topic in the path");
        // Any status but 200 and 404 stops serializers.
        all.MapGet("/resources/{resourceNamespace}/{resourceName}", OfName).WithName("getAssociationsByResource")
            .WithSummary("List the associations of a topic by its name");
        all.MapGet("/resources/{resourceId}", OfId).WithName("getAssociationsByResourceId")
            .WithSummary("List the associations of a topic by its id");
        all.MapDelete("/resources/{resourceId}", DeleteAsync).WithName("deleteAssociations").RunsAtLeader()
            .WithSummary("Delete the associations of a topic; cascadeLifecycle=true also deletes the subjects of STRONG associations")
            .Produces(StatusCodes.Status204NoContent);
        all.MapGet("/subjects/{subject}", OfSubject).WithName("getAssociationsBySubject")
            .WithSummary("List the associations of a subject");
        MapBatches(registry);
        return registry;
    }

    // The reference product says 207 in its document and sends 200, the only one of them that its clients read.
    private static void MapBatches(RouteGroupBuilder registry)
    {
        registry.MapPost("/associations:batchMutate", MutateAsync).WithName("mutateAssociations").WithTags(Tag)
            .RunsAtLeader().Takes<AssociationBatchRequest>()
            .WithSummary("Create, update and delete the associations of several topics, with a result for each topic");
        registry.MapPost("/associations:batchGet", GetAsync).WithName("batchGetAssociations").WithTags(Tag)
            .Takes<AssociationBatchGetRequest>()
            .WithSummary("List the associations of several topics; includeSchemas=true adds their latest schemas");
    }

    private static async Task<RegistryAnswer<AssociationBatchResponse>> MutateAsync(
        HttpContext http, AssociationBatch batch, bool? dryRun, string? context)
    {
        var request = await JsonBody.ReadAsync<AssociationBatchRequest>(http);
        return new(await batch.MutateAsync(request, AssociationOptions.From(dryRun, context), http.RequestAborted));
    }

    private static async Task<RegistryAnswer<AssociationBatchResponse>> GetAsync(
        HttpContext context, AssociationBatch batch, bool? includeSchemas) =>
        new(batch.Get(await JsonBody.ReadAsync<AssociationBatchGetRequest>(context),
            includeSchemas == true));

    private static async Task<RegistryAnswer<AssociationResponse>> PutAsync(
        HttpContext http, AssociationWriter writer, bool mayChange, AssociationOptions how, string? resourceId = null)
    {
        var request = await JsonBody.ReadAsync<AssociationRequest>(http);
        if (resourceId is not null && request.ResourceId is { } inBody && inBody != resourceId)
            throw AssociationProblems.Invalid("resourceId in the body does not match the path.");
        request = request with { ResourceId = resourceId ?? request.ResourceId };
        return new(await writer.PutAsync(request, mayChange, how, http.RequestAborted));
    }

    private static RegistryAnswer<IReadOnlyList<Association>> OfName(AssociationStore store, string resourceNamespace,
        string resourceName, string? resourceType, string[] associationType, string? lifecycle, int? offset, int? limit)
    {
        var (space, name) = (PathSegment.Decode(resourceNamespace), PathSegment.Decode(resourceName));
        return Page(store, one => AssociationFilter.IsOf(one, space, name),
            new(resourceType, associationType, lifecycle), offset, limit);
    }

    private static RegistryAnswer<IReadOnlyList<Association>> OfId(AssociationStore store, string resourceId,
        string? resourceType, string[] associationType, string? lifecycle, int? offset, int? limit)
    {
        var id = PathSegment.Decode(resourceId);
        return Page(store, one => one.ResourceId == id, new(resourceType, associationType, lifecycle), offset, limit);
    }

    private static RegistryAnswer<IReadOnlyList<Association>> OfSubject(AssociationStore store, string subject,
        string? resourceType, string[] associationType, string? lifecycle, int? offset, int? limit)
    {
        var name = SubjectNames.Normalize(PathSegment.Decode(subject));
        return Page(store, one => one.Subject == name, new(resourceType, associationType, lifecycle), offset, limit);
    }

    private static async Task<NoContentAnswer> DeleteAsync(HttpContext context, AssociationWriter writer,
        string resourceId, string? resourceType, string[] associationType, bool? cascadeLifecycle, bool? dryRun)
    {
        await writer.DeleteAsync(PathSegment.Decode(resourceId), resourceType, associationType,
            cascadeLifecycle == true, dryRun == true, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static RegistryAnswer<IReadOnlyList<Association>> Page(AssociationStore store,
        Func<Association, bool> isMeant, AssociationFilter filter, int? offset, int? limit) =>
        new(Paging.Page(store.Where(one => isMeant(one) && filter.Shows(one)), offset, limit));
}
