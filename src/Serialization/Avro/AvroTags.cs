using System.Text.Json.Nodes;
using Platform.Serialization.Languages;

namespace Platform.Serialization.Avro;

/// <summary>Finds the records and fields of an Avro schema: space.Record and space.Record.field.</summary>
internal static class AvroTags
{
    public static TaggableSchema Open(string text) =>
        JsonTaggablePart.Open(text, (root, parts) => Collect(root, space: "", parts));

    private static void Collect(JsonNode? node, string space, List<TaggablePart> parts)
    {
        if (node is JsonArray branches)
        {
            foreach (var branch in branches)
                Collect(branch, space, parts);
        }
        if (node is not JsonObject schema)
            return;
        switch (Text(schema, "type"))
        {
            case "record" or "error":
                CollectRecord(schema, space, parts);
                break;
            case "array":
                Collect(schema["items"], space, parts);
                break;
            case "map":
                Collect(schema["values"], space, parts);
                break;
            case null:
                Collect(schema["type"], space, parts);
                break;
        }
    }

    private static void CollectRecord(JsonObject schema, string space, List<TaggablePart> parts)
    {
        var name = AvroName.Resolve(Text(schema, "name") ?? "", Text(schema, "namespace") ?? space);
        parts.Add(new JsonTaggablePart(new SchemaEntity(name.FullName, SchemaEntity.Record), schema));
        foreach (var field in (schema["fields"] as JsonArray ?? []).OfType<JsonObject>())
        {
            parts.Add(new JsonTaggablePart(
                new SchemaEntity($"{name.FullName}.{Text(field, "name")}", SchemaEntity.Field), field));
            Collect(field["type"], name.Namespace, parts);
        }
    }

    private static string? Text(JsonObject schema, string member) =>
        schema[member] is JsonValue value && value.GetValueKind() == JsonValueKind.String
            ? value.GetValue<string>() : null;
}
