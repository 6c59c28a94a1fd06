using System.Text.Json.Nodes;
using Platform.Api.Http;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>
/// Widens the type of a subject's latest schema so that the records of an older version fit it too. The records
/// themselves stay as they were written, because clients that were generated from that version still read them.
/// </summary>
/// <param name="schemas">The components of the document, which are changed.</param>
/// <param name="olderSchemas">The components of the older version.</param>
internal sealed class OlderVersions(JsonObject schemas, JsonObject olderSchemas)
{
    private readonly HashSet<(JsonObject, JsonObject)> _visited = [];

    /// <summary>Returns <paramref name="current"/> or its replacement.</summary>
    public JsonObject Widen(JsonObject current, JsonObject older)
    {
        var (target, source) = (Resolve(current, schemas), Resolve(older, olderSchemas));
        if (TypeOf(target) is not { } type)
            return current;
        var isNull = OpenApiJson.AllowsNull(source) && source["type"] is JsonValue;
        var isPromoted = type == "number" && TypeOf(source) == "integer";
        var differsInBase64 = ((string?)target["format"] == "byte") != ((string?)source["format"] == "byte");
        if (!isNull && ((type != TypeOf(source) && !isPromoted) || differsInBase64))
            return OpenApiJson.AnyValue();
        if (!isNull && _visited.Add((target, source)))
            WidenMembers(target, source);
        return OpenApiJson.AllowsNull(older) ? OrNull(current) : current;
    }

    private static JsonObject OrNull(JsonObject schema) =>
        OpenApiJson.AllowsNull(schema) ? schema : OpenApiJson.OrNull(schema.DeepClone().AsObject());

    // Follows references, and the branch beside null.
    private static JsonObject Resolve(JsonObject schema, JsonObject components)
    {
        var seen = new HashSet<JsonObject>();
        while (seen.Add(schema))
        {
            if (schema["$ref"] is JsonValue reference && components[((string)reference!).Split('/')[^1]] is JsonObject named)
                schema = named;
            else if (schema["oneOf"] is JsonArray and [JsonObject first, JsonObject second] && OpenApiJson.AllowsNull(first))
                schema = second;
        }
        return schema;
    }

    /// <summary>Null if the schema allows several types apart from null.</summary>
    private static string? TypeOf(JsonObject schema)
    {
        var types = schema["type"] is JsonArray list ? list.GetValues<string>() : [(string?)schema["type"] ?? "null"];
        return types.Except(["null"]).ToList() is [var only] ? only : null;
    }

    private void WidenMembers(JsonObject target, JsonObject source)
    {
        if (target["enum"] is JsonArray symbols && source["enum"] is JsonArray olderSymbols)
        {
            foreach (var symbol in olderSymbols.Where(one => !symbols.Any(known => JsonNode.DeepEquals(known, one))))
                symbols.Add(symbol?.DeepClone());
        }
        else
        {
            target.Remove("enum");
        }
        if ((string?)source["format"] == "int64" && (string?)target["format"] == "int32")
            target["format"] = "int64";
        foreach (var keyword in (string[])["items", "additionalProperties"])
            WidenChild(target, source, keyword);
        if (target["properties"] is JsonObject properties)
            WidenProperties(target, properties, source);
    }

    private void WidenProperties(JsonObject target, JsonObject properties, JsonObject source)
    {
        var olderProperties = source["properties"] as JsonObject ?? [];
        foreach (var (name, older) in olderProperties)
        {
            if (properties.ContainsKey(name))
                WidenChild(properties, olderProperties, name);
            else if (older is JsonObject removed)
                properties[name] = Removed(Resolve(removed, olderSchemas));
        }
        if (target["required"] is not JsonArray required)
            return;
        var olderRequired = (source["required"] as JsonArray)?.GetValues<string>() ?? [];
        foreach (var name in required.GetValues<string>().Except(olderRequired).ToList())
        {
            required.RemoveAll(one => (string?)one == name);
            // A client would otherwise read a missing number as 0.
            if (properties[name] is JsonObject property && !OpenApiJson.AllowsNull(property))
                properties[name] = OpenApiJson.OrNull(property.DeepClone().AsObject());
        }
        if (required.Count == 0)
            target.Remove("required");
    }

    private void WidenChild(JsonObject target, JsonObject source, string name)
    {
        if (target[name] is JsonObject child && source[name] is JsonObject older && Widen(child, older) is var widened && widened != child)
            target[name] = widened;
    }

    private static JsonObject Removed(JsonObject older)
    {
        var property = TypeOf(older) is { } type and not ("object" or "array")
            ? OpenApiJson.OrNull(OpenApiJson.Scalar(type, (string?)older["format"]))
            : OpenApiJson.AnyValue();
        property["description"] = "Only records of an older schema version have this field.";
        return property;
    }
}
