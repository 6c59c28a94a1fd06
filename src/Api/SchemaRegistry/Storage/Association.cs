using System.Text.Json.Serialization;

namespace Platform.Api.SchemaRegistry.Storage;

/// <summary>An association between a subject and a resource, such as the values of a topic.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Guid">The unique id of the association.</param>
/// <param name="ResourceName">Name of the resource: the topic.</param>
/// <param name="ResourceNamespace">The namespace of the resource name, which is the Kafka cluster.</param>
/// <param name="ResourceId">The unique id of the resource. A recreated resource with the same name has a different id.</param>
/// <param name="ResourceType">topic.</param>
/// <param name="AssociationType">key or value.</param>
/// <param name="Lifecycle">STRONG or WEAK. A STRONG subject belongs only to this resource, and can be deleted with it.</param>
/// <param name="Frozen">Whether the association is protected from changes.</param>
internal sealed record Association(
    [property: JsonPropertyName("subject")] string Subject,
    [property: JsonPropertyName("guid")] string Guid,
    [property: JsonPropertyName("resourceName")] string ResourceName,
    [property: JsonPropertyName("resourceNamespace")] string ResourceNamespace,
    [property: JsonPropertyName("resourceId")] string ResourceId,
    [property: JsonPropertyName("resourceType")] string ResourceType,
    [property: JsonPropertyName("associationType")] string AssociationType,
    [property: JsonPropertyName("lifecycle")] string Lifecycle,
    [property: JsonPropertyName("frozen")] bool Frozen)
{
    public const string Strong = "STRONG";
    public const string Weak = "WEAK";
}

/// <summary>Key of an association in the schemas topic.</summary>
internal sealed record AssociationKey(
    [property: JsonPropertyName("keytype")] string KeyType,
    [property: JsonPropertyName("tenant")] string Tenant,
    [property: JsonPropertyName("resourceName")] string ResourceName,
    [property: JsonPropertyName("resourceNamespace")] string ResourceNamespace,
    [property: JsonPropertyName("resourceType")] string ResourceType,
    [property: JsonPropertyName("associationType")] string AssociationType,
    [property: JsonPropertyName("subject")] string Subject,
    [property: JsonPropertyName("magic")] int Magic)
{
    private const string DefaultTenant = "default";

    public static AssociationKey Of(Association one) => new(SchemaKeyTypes.Association, DefaultTenant,
        one.ResourceName, one.ResourceNamespace, one.ResourceType, one.AssociationType, one.Subject, 0);
}
