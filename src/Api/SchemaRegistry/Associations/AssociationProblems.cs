using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Associations;

/// <summary>What is wrong with an association, with Confluent's codes.</summary>
internal static class AssociationProblems
{
    public static ProblemException NotFound(string resource) => new(40410, $"Association of '{resource}' not found.");

    public static ProblemException Invalid(string reason) => new(42212, $"Invalid association: {reason}");

    public static ProblemException ResourceTaken(Association known) => new(40903,
        $"The {known.AssociationType} of '{known.ResourceName}' is already associated with the subject '{known.Subject}'.");

    public static ProblemException SubjectTaken(Association other) => new(40904,
        $"The subject '{other.Subject}' is already associated with '{other.ResourceName}', so it cannot have a STRONG association.");

    public static ProblemException SubjectInUse(Association bound) => new(40904,
        $"The subject '{bound.Subject}' is associated with '{bound.ResourceName}'; delete the association first.");

    public static ProblemException SubjectOwned(Association owner) => new(40905,
        $"The subject '{owner.Subject}' has a STRONG association with '{owner.ResourceName}'.");

    public static ProblemException NoVersion(string subject) => new(40907,
        $"The subject '{subject}' has no version; include a schema in the association.");

    public static ProblemException Frozen(Association known) => new(40908,
        $"The {known.AssociationType} of '{known.ResourceName}' is frozen; set frozen to false first.");

    public static ProblemException OtherResource(Association known) => new(40903,
        $"'{known.ResourceName}' is already registered with the resource id {known.ResourceId}.");
}
