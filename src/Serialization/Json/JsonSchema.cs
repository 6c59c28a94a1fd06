using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Json;

/// <summary>A JSON schema: as nodes for comparing, and as JSON for checking data.</summary>
internal sealed class JsonSchema(JsonSchemaNode root, JsonSchemaResources resources) : ISchemaModel
{
    public string SchemaType => SchemaTypes.Json;

    public JsonSchemaNode Root { get; } = root;

    public JsonSchemaResources Resources { get; } = resources;

    public JsonElement Json => Resources.Root.Element;

    public bool HasTopLevelField(string name) => Json.ValueKind == JsonValueKind.Object
        && Json.TryGetProperty("properties", out var properties) && properties.ValueKind == JsonValueKind.Object
        && properties.TryGetProperty(name, out _);

    public IReadOnlyList<IIncompatibility> ProblemsReading(
        ISchemaModel writer, CompatibilityPolicy policy, CancellationToken cancellation = default) =>
        [.. JsonComparison.Compare(((JsonSchema)writer).Root, Root, cancellation).Where(one => !one.IsCompatible(policy))];

    public LogicalType ToLogicalType() => JsonLogicalTypes.Read(Root);
}
