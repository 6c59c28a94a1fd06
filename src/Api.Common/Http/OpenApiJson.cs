using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace Platform.Api.Http;

/// <summary>Parts that all OpenAPI 3.1 documents share, in the forms that Kiota, NSwag and the TypeScript generators all understand.</summary>
internal static class OpenApiJson
{
    public const string SchemaPrefix = "#/components/schemas/";

    /// <summary>Ends the name of a document in OpenAPI 3.0 instead of 3.1.</summary>
    public const string OlderSuffix = "-3.0";

    // A topic's JSON schema may be nested deeper than the default of 64 levels.
    private const int MaxDepth = 1_000;

    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        MaxDepth = MaxDepth,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Where a document is.</summary>
    public static string PathOf(string document) => $"/openapi/{document}.json";

    /// <summary>Swagger UI gets the OpenAPI 3.0 form. With 3.1, it freezes for seconds when an operation opens.</summary>
    public static string SwaggerUiUrlOf(string document) => ".." + PathOf(document + OlderSuffix);

    public static JsonObject Reference(string component) => new() { ["$ref"] = SchemaPrefix + component };

    public static JsonObject Scalar(string type, string? format = null) =>
        format is null ? new() { ["type"] = type } : new() { ["type"] = type, ["format"] = format };

    /// <summary>Any JSON value. The empty schema means the same, but NSwag's client would then reject null.</summary>
    public static JsonObject AnyValue() => new() { ["oneOf"] = new JsonArray(Scalar("null"), new JsonObject { ["not"] = Scalar("null") }) };

    /// <summary>Extends a schema to allow null.</summary>
    public static JsonObject OrNull(JsonObject schema)
    {
        if (schema.ContainsKey("$ref"))
            return new JsonObject { ["oneOf"] = new JsonArray(Scalar("null"), schema) };
        if (schema["type"] is JsonValue type && (string?)type != "null")
            schema["type"] = new JsonArray("null", (string?)type);
        return schema;
    }

    public static bool AllowsNull(JsonNode? schema) => schema?["type"] switch
    {
        JsonArray types => types.Any(type => (string?)type == "null"),
        JsonValue type => (string?)type == "null",
        _ => schema?["oneOf"] is JsonArray branches && branches.Any(AllowsNull),
    };

    /// <summary>Declares basic and bearer authentication as optional, because the operator decides whether it is required.</summary>
    public static void AddSecurity(JsonObject document)
    {
        var schemes = new JsonObject();
        var requirements = new JsonArray(new JsonObject());
        foreach (var scheme in (string[])["basic", "bearer"])
        {
            schemes[scheme] = new JsonObject { ["type"] = "http", ["scheme"] = scheme };
            requirements.Add((JsonNode)new JsonObject { [scheme] = new JsonArray() });
        }
        document["components"]!["securitySchemes"] = schemes;
        document["security"] = requirements;
    }

    /// <summary>Sends a document, with the URL by which this client reaches its operations.</summary>
    public static Task WriteAsync(HttpContext context, JsonObject document, Surface? surface)
    {
        document.Remove("servers");
        document.Insert(document.IndexOf("info") + 1, "servers", new JsonArray(new JsonObject { ["url"] = ServerAddress.Of(context, surface) }));
        return JsonAnswer.WriteAsync(context, JsonSerializer.SerializeToUtf8Bytes(document, Indented), MediaTypes.Json);
    }
}
