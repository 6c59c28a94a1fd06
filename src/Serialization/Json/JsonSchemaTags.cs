using System.Text.Json.Nodes;
using Platform.Serialization.Languages;

namespace Platform.Serialization.Json;

/// <summary>
/// Finds the objects and properties of a JSON schema. A path names the way to them: object.lines.array.object.price, and
/// allof.0, not, conditional.then or definitions.name where it leads through those.
/// </summary>
internal sealed class JsonSchemaTags
{
    private static readonly string[] Combinations = ["allOf", "anyOf", "oneOf"];
    private static readonly string[] Conditions = ["if", "then", "else"];
    private static readonly string[] Definitions = ["definitions", "$defs"];

    private readonly List<TaggablePart> _parts;

    private JsonSchemaTags(List<TaggablePart> parts) => _parts = parts;

    public static TaggableSchema Open(string text) =>
        JsonTaggablePart.Open(text, (root, parts) => new JsonSchemaTags(parts).Collect(root, scope: "", isField: false));

    private void Collect(JsonNode? node, string scope, bool isField)
    {
        if (node is not JsonObject schema)
            return;
        if (schema["properties"] is JsonObject || Is(schema, "object"))
            CollectObject(schema, scope + "object", isField);
        Collect(schema["items"], scope + "array.", isField: false);
        foreach (var keyword in Combinations)
        {
            if (schema[keyword] is not JsonArray branches)
                continue;
            for (var i = 0; i < branches.Count; i++)
                Collect(branches[i], $"{scope}{keyword.ToLowerInvariant()}.{i}.", isField: false);
        }
        Collect(schema["not"], scope + "not.", isField: false);
        foreach (var keyword in Conditions)
            Collect(schema[keyword], $"{scope}conditional.{keyword}.", isField: false);
    }

    // The tags of an object that is the value of a property are those of the property.
    private void CollectObject(JsonObject schema, string name, bool isField)
    {
        if (!isField)
            _parts.Add(new JsonTaggablePart(new SchemaEntity(name, SchemaEntity.Record), schema));
        foreach (var (property, value) in schema["properties"] as JsonObject ?? [])
        {
            if (value is JsonObject field)
                _parts.Add(new JsonTaggablePart(new SchemaEntity($"{name}.{property}", SchemaEntity.Field), field));
            Collect(value, $"{name}.{property}.", isField: true);
        }
        foreach (var keyword in Definitions)
        {
            foreach (var (definition, value) in schema[keyword] as JsonObject ?? [])
                Collect(value, $"{name}.{keyword}.{definition}.", isField: false);
        }
    }

    private static bool Is(JsonObject schema, string type) => schema["type"] is JsonValue value
        && value.GetValueKind() == JsonValueKind.String && value.GetValue<string>() == type;
}
