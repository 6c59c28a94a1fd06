using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Connect.Mappings;

/// <summary>Reads and writes the properties that Avro and JSON schemas have in common.</summary>
internal static class SchemaJson
{
    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = 8 * ValueLimits.MaxDepth };

    public static string Print(JsonNode schema) => schema.ToJsonString(Deep);

    public static void AddVersionAndParameters(JsonObject json, Schema schema)
    {
        if (schema.Version is { } version)
            json[ConfluentNames.Version] = version;
        var parameters = schema.Parameters.Select(parameter => KeyValuePair.Create(parameter.Key, (JsonNode?)parameter.Value));
        if (schema.Parameters.Count > 0)
            json[ConfluentNames.Parameters] = new JsonObject(parameters);
    }

    public static Schema WithVersionAndParameters(Schema schema, Func<string, JsonElement?> property)
    {
        if (NumberOf(property(ConfluentNames.Version)) is { } version)
            schema = schema with { Version = version };
        if (property(ConfluentNames.Parameters) is not { ValueKind: JsonValueKind.Object } parameters)
            return schema;
        var declared = parameters.EnumerateObject().Select(parameter => KeyValuePair.Create(parameter.Name, parameter.Value.ToString()));
        return schema with { Parameters = [.. declared.Concat(schema.Parameters).DistinctBy(parameter => parameter.Key)] };
    }

    public static string? TextOf(JsonElement? json) => json is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    public static int? NumberOf(JsonElement? json) => json is { ValueKind: JsonValueKind.Number } number && number.TryGetInt32(out var value) ? value : null;
}

/// <summary>Stops the translation of a schema that contains itself, or that references multiply beyond any real size.</summary>
internal sealed class ExpansionGuard
{
    private const int MaxNodes = 200_000;

    private int _depth;
    private int _nodes;

    public Schema Enter(Func<Schema> convert)
    {
        if (++_depth > ValueLimits.MaxDepth || ++_nodes > MaxNodes)
            throw new DataException("The schema is recursive or too large, so it has no Connect schema. Use ByteArrayConverter to copy such records.");
        var schema = convert();
        _depth--;
        return schema;
    }
}
