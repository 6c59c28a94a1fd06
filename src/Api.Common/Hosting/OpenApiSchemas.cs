using System.Text.Json.Nodes;
using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>Rewrites the schemas that ASP.NET Core derives from our types, so that they describe the JSON that is actually sent.</summary>
internal static class OpenApiSchemas
{
    private const string JsonElementReference = OpenApiJson.SchemaPrefix + nameof(JsonElement);

    public static void Correct(JsonObject document)
    {
        foreach (var (_, component) in document["components"]!["schemas"]!.AsObject())
        {
            if (component!["properties"] is not JsonObject properties)
            {
                // Without this, TypeScript generators take a JsonObject for an object that has no members.
                if (component["type"]?.ToString() == "object" && component["additionalProperties"] is null)
                    component["additionalProperties"] = true;
                continue;
            }
            foreach (var (name, property) in properties.ToList())
            {
                // A default only repeats the C# constructor, and openapi-typescript makes a property with a default required.
                (property as JsonObject)?.Remove("default");
                if (IsAnyValue(property))
                    properties[name] = OpenApiJson.AnyValue();
            }
            // ASP.NET Core requires every constructor parameter, but requests and responses may omit a member that is null.
            if (component["required"] is not JsonArray required)
                continue;
            required.RemoveAll(name => OpenApiJson.AllowsNull(properties[(string)name!]));
            if (required.Count == 0)
                component.AsObject().Remove("required");
        }
    }

    /// <summary>OpenAPI 3.0 has no type null. It has the keyword <c>nullable</c>, which is valid only next to a type.</summary>
    public static void ConvertToVersion30(JsonObject document)
    {
        document["openapi"] = "3.0.4";
        foreach (var schema in ObjectsIn(document).ToList())
        {
            if (schema["type"] is JsonArray types)
            {
                ReplaceTypeList(schema, [.. types.GetValues<string>()]);
            }
            else if (schema["oneOf"] is JsonArray branches && branches.FirstOrDefault(OpenApiJson.AllowsNull) is JsonObject nullBranch)
            {
                if (branches[1]!["not"] is JsonObject negated)
                {
                    // Any value is either an object or null, or it is neither.
                    SetNullable(nullBranch, "object");
                    SetNullable(negated, "object");
                    continue;
                }
                branches.Remove(nullBranch);
                SetNullable(schema, "object");
            }
        }
    }

    /// <summary>A node and everything below it, as far as they are objects.</summary>
    public static IEnumerable<JsonObject> ObjectsIn(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(member => ObjectsIn(member.Value)).Prepend(members),
        JsonArray items => items.SelectMany(ObjectsIn),
        _ => [],
    };

    // Generators turn a reference to an empty schema into a class, which cannot hold a string or a number.
    private static bool IsAnyValue(JsonNode? property) =>
        property is not JsonObject schema
        || ObjectsIn(schema).Any(part => (string?)part["$ref"] == JsonElementReference)
        || schema.All(keyword => keyword.Key == "description");

    // A schema of OpenAPI 3.0 has one type, so several become alternatives.
    private static void ReplaceTypeList(JsonObject schema, List<string> types)
    {
        var isNullable = types.Remove("null");
        List<JsonObject> targets = [schema];
        if (types.Count > 1)
        {
            targets = types.ConvertAll(static _ => new JsonObject());
            schema.Remove("type");
            schema["anyOf"] = new JsonArray([.. targets]);
        }
        foreach (var (target, type) in targets.Zip(types))
        {
            target["type"] = type;
            if (isNullable)
                target["nullable"] = true;
        }
    }

    private static void SetNullable(JsonObject schema, string type)
    {
        schema["type"] = type;
        schema["nullable"] = true;
    }
}
