using System.Text.Json.Nodes;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Languages;

/// <summary>A part of a schema that is written in JSON; its tags are a member of the object that defines it.</summary>
internal sealed class JsonTaggablePart(SchemaEntity entity, JsonObject node) : TaggablePart(entity)
{
    /// <summary>How deep the JSON of a schema may nest.</summary>
    public const int MaxJsonDepth = 256;

    private const string Member = "confluent:tags";

    public override IReadOnlyList<string> Tags
    {
        get => node[Member] is not JsonArray tags ? [] : [.. tags.OfType<JsonValue>()
            .Where(tag => tag.GetValueKind() == JsonValueKind.String).Select(tag => tag.GetValue<string>())];
        set
        {
            if (value.Count == 0)
                node.Remove(Member);
            else
                node[Member] = new JsonArray([.. value.Select(tag => (JsonNode)JsonValue.Create(tag))]);
        }
    }

    /// <summary>Opens a schema that is written in JSON.</summary>
    /// <param name="text">The schema.</param>
    /// <param name="collect">Finds its parts.</param>
    public static TaggableSchema Open(string text, Action<JsonNode?, List<TaggablePart>> collect)
    {
        try
        {
            var root = JsonNode.Parse(text, null, new JsonDocumentOptions { MaxDepth = MaxJsonDepth });
            var parts = new List<TaggablePart>();
            collect(root, parts);
            return new TaggableSchema(parts, () => root?.ToJsonString() ?? text);
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            // JsonObject says an argument is wrong when a member is there twice.
            throw new SchemaParseException($"cannot add tags, because the schema is not valid JSON: {error.Message}");
        }
    }
}
