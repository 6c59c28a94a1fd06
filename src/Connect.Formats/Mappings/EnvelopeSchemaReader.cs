using System.Text.Json;

namespace Platform.Connect.Mappings;

/// <summary>Reads the <c>schema</c> member of JsonConverter's envelope.</summary>
/// <param name="readDefault">Reads a default value with its schema.</param>
internal sealed class EnvelopeSchemaReader(Func<JsonElement, Schema, Value> readDefault)
{
    /// <summary>In the order of <see cref="SchemaType"/>.</summary>
    public static readonly string[] TypeNames =
        ["int8", "int16", "int32", "int64", "float", "double", "boolean", "string", "bytes", "array", "map", "struct"];

    /// <summary>Returns null for JSON's null.</summary>
    /// <exception cref="DataException">The schema is invalid.</exception>
    public Schema? Read(JsonElement json)
    {
        if (json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined)
            return null;
        var schema = ReadType(json) with
        {
            IsOptional = Member(json, "optional").ValueKind == JsonValueKind.True,
            Name = Text(json, "name"),
            Version = Member(json, "version") is { ValueKind: JsonValueKind.Number } number
                && number.TryGetInt32(out var version) ? version : null,
            Doc = Text(json, "doc"),
            Parameters = Member(json, "parameters") is { ValueKind: JsonValueKind.Object } parameters
                ? [.. parameters.EnumerateObject().Select(Parameter)]
                : [],
        };
        if (Member(json, "default") is not { ValueKind: not (JsonValueKind.Undefined or JsonValueKind.Null) } value)
            return schema;
        return schema with { Default = readDefault(value, schema) };
    }

    private Schema ReadType(JsonElement json)
    {
        var name = Text(json, "type") ?? throw new DataException("Schema must contain 'type' field");
        var type = (SchemaType)Array.IndexOf(TypeNames, name);
        return type switch
        {
            < 0 => throw new DataException($"Unknown schema type: {DataMismatchException.Excerpt(name)}. "
                + $"Use one of: {string.Join(", ", TypeNames)}."),
            SchemaType.Array => Schema.Array(Required(json, "items")),
            SchemaType.Map => Schema.Map(Required(json, "keys"), Required(json, "values")),
            SchemaType.Struct when Member(json, "fields") is { ValueKind: JsonValueKind.Array } fields =>
                Schema.Struct(null, fields.EnumerateArray().Select(ReadField)),
            SchemaType.Struct => throw new DataException("Struct schema's \"fields\" argument is not an array."),
            _ => new Schema(type),
        };
    }

    private SchemaField ReadField(JsonElement json) =>
        new(Text(json, "field") ?? throw new DataException("Struct schema's field name not specified"), Read(json)!);

    private static KeyValuePair<string, string> Parameter(JsonProperty parameter) =>
        parameter.Value.ValueKind == JsonValueKind.String
            ? new(parameter.Name, parameter.Value.GetString()!)
            : throw new DataException("Schema parameters must have string values.");

    private Schema Required(JsonElement json, string name) => Read(Member(json, name))
        ?? throw new DataException($"The schema of an array or map does not specify \"{name}\".");

    private static string? Text(JsonElement json, string name) =>
        Member(json, name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    private static JsonElement Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;
}
