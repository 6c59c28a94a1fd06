using System.Text;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Json;

/// <summary>JSON Schema, draft 4 to 2020-12. Stored compact, with its members in the order in which they came.</summary>
internal sealed class JsonSchemaLanguage : ISchemaLanguage
{
    private static readonly JsonDocumentOptions Strict =
        new() { MaxDepth = JsonTaggablePart.MaxJsonDepth, AllowDuplicateProperties = false };

    private static readonly JsonDocumentOptions Tolerant = new() { MaxDepth = JsonTaggablePart.MaxJsonDepth };

    public ReadSchema Read(string text, IReadOnlyList<ResolvedReference> references, ParseOptions options)
    {
        try
        {
            var root = JsonElement.Parse(text.TrimStart('\ufeff'), options.IsNew ? Strict : Tolerant);
            var resources = new JsonSchemaResources(root, references.Select(
                reference => (reference.Name, JsonElement.Parse(reference.Schema.Text, Tolerant))));
            var schema = new JsonSchema(JsonSchemaLoader.Load(resources), resources);
            // Older releases rounded numbers to a double.
            return new ReadSchema(schema, Print(root, options.Normalize, JavaNumber.PrintExact),
                () => Print(root, options.Normalize, JavaNumber.PrintLegacy));
        }
        catch (JsonException error)
        {
            throw new SchemaParseException($"not JSON: {error.Message}");
        }
    }

    public TaggableSchema OpenTags(string text) => JsonSchemaTags.Open(text);

    public string? Print(ISchemaModel model, string format) => null;

    private static string Print(JsonElement root, bool normalize, Func<string, string> number)
    {
        var text = new StringBuilder();
        if (normalize)
            JsonText.AppendSorted(text, root, number);
        else
            JsonText.AppendValue(text, root, number);
        return text.ToString();
    }
}
