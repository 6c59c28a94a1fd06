using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Associations;

/// <summary>
/// What operations on associations say without saying it, as Confluent's clients check before they send: a new
/// association with a schema is strong and frozen, and a frozen one is of the subject that is named after its resource.
/// </summary>
internal static class AssociationRules
{
    private const string Value = "value";

    /// <summary>The operations with everything said. Throws 42212 for some that contradict themselves.</summary>
    public static IReadOnlyList<AssociationOp> Complete(AssociationOpRequest request)
    {
        var operations = request.Associations!.Select(op => Complete(request, op!)).ToList();
        return operations.Where(op => op.Frozen is not null).DistinctBy(op => op.Frozen).Count() > 1
            ? throw AssociationProblems.Invalid("Either all or none of the associations of a resource must be frozen.")
            : operations;
    }

    private static AssociationOp Complete(AssociationOpRequest request, AssociationOp op)
    {
        op = op with { OpType = op.OpType?.ToUpperInvariant() };
        if (op.OpType is not (AssociationOp.Create or AssociationOp.Upsert or AssociationOp.Delete))
            throw AssociationProblems.Invalid($"opType '{op.OpType}': use CREATE, UPSERT or DELETE.");
        op = op with { AssociationType = string.IsNullOrEmpty(op.AssociationType) ? Value : op.AssociationType };
        return op.OpType == AssociationOp.Delete ? op
            : WithSubject(op.Schema is null ? op : WithSchema(op), OwnSubject(request, op.AssociationType!));
    }

    /// <summary>The subject that is named after a resource.</summary>
    public static string OwnSubject(AssociationOpRequest request, string type) =>
        $":.{request.ResourceNamespace}:{request.ResourceName}-{type}";

    private static AssociationOp WithSchema(AssociationOp op)
    {
        if (string.Equals(op.Lifecycle, Association.Weak, StringComparison.OrdinalIgnoreCase))
            throw AssociationProblems.Invalid("lifecycle cannot be WEAK when a schema is given.");
        if (op.OpType == AssociationOp.Upsert)
            return op;
        return op.Frozen == false ? throw AssociationProblems.Invalid("frozen cannot be false when a schema is given.")
            : op with { Lifecycle = Association.Strong, Frozen = true };
    }

    // What an upsert leaves out stays as it is.
    private static AssociationOp WithSubject(AssociationOp op, string own)
    {
        if (string.IsNullOrEmpty(op.Subject) && op.OpType == AssociationOp.Create && op.Frozen != true)
            throw AssociationProblems.Invalid("subject must be given for an association that is not frozen.");
        if (op.Frozen == true && op.Subject is { Length: > 0 } other && other != own)
            throw AssociationProblems.Invalid($"A frozen association must use the subject '{own}', not '{other}'.");
        return op.Frozen == true ? op with { Subject = own } : op;
    }
}
