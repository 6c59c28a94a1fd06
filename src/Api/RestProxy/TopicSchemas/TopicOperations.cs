using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.RestProxy.V3.Consume;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The produce and consume operations of one topic in <c>/openapi/topics.json</c>, with the envelopes around keys and values.</summary>
/// <param name="schemas">The components of the document.</param>
/// <param name="topic">The name of the topic.</param>
/// <param name="name">The name of the topic as an identifier.</param>
internal sealed class TopicOperations(JsonObject schemas, string topic, string name)
{
    private const string SharedSchemas = """
        {
          "ErrorResponse": {"type": "object", "required": ["error_code", "message"], "properties": {
            "error_code": {"type": "integer", "format": "int32", "description": "The HTTP status, optionally followed by two more digits."},
            "message": {"type": "string"}}},
          "Header": {"type": "object", "required": ["name"], "properties": {
            "name": {"type": "string"}, "value": {"type": ["null", "string"], "format": "byte"}}},
          "TextKey": {"type": "object", "required": ["type", "data"], "properties": {
            "type": {"type": "string", "enum": ["STRING", "BINARY"], "description": "BINARY means that data is base64."},
            "data": {"type": "string"}}},
          "ProduceResult": {"type": "object", "required": ["error_code", "topic_name", "partition_id", "offset", "timestamp"], "properties": {
            "error_code": {"type": "integer", "format": "int32", "description": "Always 200. A rejected record gets an HTTP error."},
            "topic_name": {"type": "string"}, "partition_id": {"type": "integer", "format": "int32"},
            "offset": {"type": "integer", "format": "int64"}, "timestamp": {"type": "string", "format": "date-time"}}}
        }
        """;

    private static readonly (string Status, string Description)[] Errors =
    [
        ("400", "The request is malformed."),
        ("401", "Authentication failed."),
        ("403", "The caller is not authorized for the topic or its subjects."),
        ("404", "The topic or partition does not exist."),
        ("422", "A parameter is invalid, or the record does not match its schema."),
        ("default", "Any other error."),
    ];

    /// <summary>The components that all topics share.</summary>
    public static JsonObject NewSchemas() => JsonNode.Parse(SharedSchemas)!.AsObject();

    /// <summary>Returns the path item. A topic without a key schema has text keys.</summary>
    public JsonObject Write(JsonObject? keySchema, JsonObject valueSchema)
    {
        var key = keySchema is null ? "TextKey" : AddPart("Key", keySchema);
        var value = AddPart("Value", valueSchema);
        var produced = Add("Record", [], new JsonObject
        {
            ["partition_id"] = OpenApiJson.OrNull(OpenApiJson.Scalar("integer", "int32")),
            ["timestamp"] = OpenApiJson.OrNull(OpenApiJson.Scalar("string", "date-time")),
            ["headers"] = OpenApiJson.OrNull(ArrayOf("Header")),
            ["key"] = OpenApiJson.OrNull(OpenApiJson.Reference(key)),
            ["value"] = OpenApiJson.OrNull(OpenApiJson.Reference(value)),
        });
        var consumed = Add("ConsumedRecord", ["partition_id", "offset", "timestamp", "headers"], new JsonObject
        {
            ["partition_id"] = OpenApiJson.Scalar("integer", "int32"),
            ["offset"] = OpenApiJson.Scalar("integer", "int64"),
            ["timestamp"] = OpenApiJson.Scalar("string", "date-time"),
            ["headers"] = ArrayOf("Header"),
            ["key"] = OpenApiJson.OrNull(OpenApiJson.Reference(key)),
            ["value"] = OpenApiJson.OrNull(OpenApiJson.Reference(value)),
        });
        var page = Add("Page", ["position", "data"], new JsonObject { ["position"] = OpenApiJson.Scalar("string"), ["data"] = ArrayOf(consumed) });
        return new JsonObject { ["post"] = Produce(produced), ["get"] = Consume(page) };
    }

    // A consumed key or value that cannot be decoded has "error" and "raw" instead of "data".
    private string AddPart(string suffix, JsonObject data) => Add(suffix, [], new JsonObject
    {
        ["data"] = data,
        ["schema_id"] = OpenApiJson.OrNull(OpenApiJson.Scalar("integer", "int32")),
        ["message"] = OpenApiJson.Scalar("string"),
        ["error"] = OpenApiJson.Scalar("string"),
        ["raw"] = OpenApiJson.Scalar("string", "byte"),
    });

    private string Add(string suffix, string[] required, JsonObject properties)
    {
        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        if (required.Length > 0)
            schema["required"] = new JsonArray([.. required.Select(member => JsonValue.Create(member))]);
        var key = SchemaComponents.Free(schemas, name + suffix);
        schemas[key] = schema;
        return key;
    }

    private JsonObject Produce(string record) => new()
    {
        ["operationId"] = $"produce{name}",
        ["summary"] = $"Produce a record to {topic}",
        ["description"] = "Keys and values are written with the latest schema of their subject, or with schema_id if it is set.",
        ["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Content(record) },
        ["responses"] = Responses("ProduceResult"),
    };

    private JsonObject Consume(string page) => new()
    {
        ["operationId"] = $"consume{name}",
        ["summary"] = $"Read records of {topic} without a consumer group",
        ["description"] = "A key or value that cannot be decoded has error and raw instead of data.",
        ["parameters"] = new JsonArray(
            Query("offset", OpenApiJson.Scalar("string"), "Where to start in each partition: a number, earliest (the default) or latest."),
            Query("position", OpenApiJson.Scalar("string"), "The position of the previous page."),
            Query("max_records", OpenApiJson.Scalar("integer", "int32"), $"The default is {ConsumeQuery.DefaultRecords}."),
            Query("wait_ms", OpenApiJson.Scalar("integer", "int32"), $"How long to wait for records. The default is {ConsumeQuery.DefaultWaitMs}."),
            Query("timestamp", OpenApiJson.Scalar("string"), "The time to start at, in ISO 8601 or in milliseconds since 1970.")),
        ["responses"] = Responses(page),
    };

    private static JsonObject Query(string parameter, JsonObject schema, string description) =>
        new() { ["name"] = parameter, ["in"] = "query", ["description"] = description, ["schema"] = schema };

    private static JsonObject Responses(string success)
    {
        var responses = new JsonObject { ["200"] = new JsonObject { ["description"] = "OK", ["content"] = Content(success) } };
        foreach (var (status, description) in Errors)
            responses[status] = new JsonObject { ["description"] = description, ["content"] = Content(nameof(ErrorResponse)) };
        return responses;
    }

    private static JsonObject Content(string component) => new() { [MediaTypes.Json] = new JsonObject { ["schema"] = OpenApiJson.Reference(component) } };

    private static JsonObject ArrayOf(string component) => new() { ["type"] = "array", ["items"] = OpenApiJson.Reference(component) };
}
