using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Compatibility;

/// <summary>
/// Names that a schema keeps from being used for a field, in a property of its metadata. With validateFields none may be
/// used, and none may be given up.
/// </summary>
internal static class ReservedNames
{
    private const string Property = "confluent:reserved";

    /// <summary>What the schema does against the names that it and the version before it reserve.</summary>
    public static IEnumerable<CompatibilityProblem> Problems(ParsedSchema schema, StoredSchema? previous)
    {
        var reserved = Of(schema.Metadata);
        var what = schema.SchemaType == SchemaTypes.Json ? "PROPERTY" : "FIELD";
        var version = previous?.Version ?? 0;
        return Of(previous?.Metadata).Except(reserved)
            .Select(name => new ReservedNameProblem($"RESERVED_{what}_REMOVED", name,
                $"The name '{name}' is reserved in the old schema's metadata, but not in the new schema's",
                $"Reserve '{name}' in {Property} again."))
            .Concat(reserved.Where(schema.Model.HasTopLevelField)
                .Select(name => new ReservedNameProblem($"RESERVED_{what}_CONFLICTS_WITH_{what}", name,
                    $"The new schema has a field with the reserved name '{name}'", $"Rename the field '{name}'.")))
            .Select(problem => new CompatibilityProblem(version, IsForward: false, problem));
    }

    private static string[] Of(SchemaMetadata? metadata) => (metadata?.Property(Property) ?? "")
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>A reserved name that is used, or given up.</summary>
internal sealed record ReservedNameProblem(string ErrorType, string Name, string Explanation, string Fix) : IIncompatibility
{
    public string Pointer => Name;

    public string Explain(string reader, string writer) => Explanation;

    public string Describe(string reader, string writer) =>
        $"{{errorType:'{ErrorType}', description:'{Explanation}', additionalInfo:'{Name}'}}";
}
