using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Registration;

namespace Platform.Api.SchemaRegistry.Associations;

/// <summary>The associations of one resource to create or update.</summary>
internal sealed record AssociationRequest(
    string? ResourceName, string? ResourceNamespace, string? ResourceId, string? ResourceType,
    IReadOnlyList<AssociationInfo?>? Associations);

/// <summary>An association, optionally with a schema to register under the subject.</summary>
internal sealed record AssociationInfo(
    string? Subject, string? AssociationType = null, string? Lifecycle = null, bool? Frozen = null,
    RegisterSchemaRequest? Schema = null, bool? Normalize = null);

/// <summary>Operations on the associations of several resources. Each resource has its own result.</summary>
internal sealed record AssociationBatchRequest(IReadOnlyList<AssociationOpRequest?>? Requests);

/// <summary>Operations on the associations of one resource, applied atomically.</summary>
internal sealed record AssociationOpRequest(
    string? ResourceName, string? ResourceNamespace, string? ResourceId, string? ResourceType,
    IReadOnlyList<AssociationOp?>? Associations);

/// <summary>One operation.</summary>
/// <param name="OpType">CREATE, UPSERT or DELETE.</param>
/// <param name="Subject">The subject. The default is :.namespace:name-type of the resource.</param>
/// <param name="AssociationType">key or value. The default is value.</param>
/// <param name="Lifecycle">STRONG or WEAK.</param>
/// <param name="Frozen">Whether the association is protected from changes.</param>
/// <param name="Schema">A schema to register in the subject.</param>
/// <param name="Normalize">Normalize that schema.</param>
/// <param name="CascadeLifecycle">For DELETE: also delete the subject of a STRONG association.</param>
internal sealed record AssociationOp(
    string? OpType, string? Subject = null, string? AssociationType = null, string? Lifecycle = null,
    bool? Frozen = null, RegisterSchemaRequest? Schema = null, bool? Normalize = null, bool? CascadeLifecycle = null)
{
    public const string Create = "CREATE";
    public const string Upsert = "UPSERT";
    public const string Delete = "DELETE";
}

/// <summary>The resources whose associations to return.</summary>
internal sealed record AssociationBatchGetRequest(IReadOnlyList<AssociationGetRequest?>? Requests);

/// <summary>A resource, by its id or by namespace and name. The other fields filter the result.</summary>
internal sealed record AssociationGetRequest(
    string? ResourceName, string? ResourceNamespace, string? ResourceId, string? ResourceType = null,
    IReadOnlyList<string>? AssociationTypes = null, string? Lifecycle = null);

/// <summary>The result for each request of a batch, in the same order.</summary>
internal sealed record AssociationBatchResponse(IReadOnlyList<AssociationOutcome> Results);

/// <summary>Either an error or a result.</summary>
internal sealed record AssociationOutcome(ErrorResponse? Error, AssociationResponse? Result);

/// <summary>The associations of the resource after the request.</summary>
internal sealed record AssociationResponse(
    string? ResourceName, string? ResourceNamespace, string? ResourceId, string ResourceType,
    IReadOnlyList<AssociationResult>? Associations);

/// <summary>An association, with the schema from the request.</summary>
internal sealed record AssociationResult(
    string Subject, string AssociationType, string Lifecycle, bool Frozen, SubjectSchemaResponse? Schema);
