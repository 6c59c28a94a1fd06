using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3.Consume;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The produce and consume operations of one topic in <c>/openapi/topics.json</c>, with the envelopes around keys and values.</summary>
/// <param name="schemas">The components of the document.</param>
/// <param name="topic">The name of the topic.</param>
/// <param name="name">The name of the topic as an identifier.</param>
internal sealed class TopicOperations(JsonObject schemas, string topic, string name)
{
    public const string UndecodableDescription = "A key or value that cannot be decoded has error and raw instead of data.";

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
            "offset": {"type": "integer", "format": "int64"}, "timestamp": {"type": "string", "format": "date-time"}}},
          "ProduceResults": {"type": "object", "required": ["data"], "properties": {
            "data": {"type": "array", "items": {"$ref": "#/components/schemas/ProduceResult"}}}},
          "PollRequest": {"type": "object", "required": ["group"], "properties": {
            "group": {"type": "string"},
            "member": {"type": ["null", "string"], "description": "The name of the worker. It must be unique in the group."},
            "position": {"type": ["null", "string"], "description": "The position of the previous page."},
            "offset": {"type": ["null", "string"], "description": "Where a new group starts: earliest (the default) or latest."},
            "max_records": {"type": ["null", "integer"], "format": "int32"},
            "wait_ms": {"type": ["null", "integer"], "format": "int32"},
            "isolation_level": {"type": ["null", "string"], "description": "read_committed or read_uncommitted."},
            "skip_missing": {"type": ["null", "boolean"], "description": "Continue at the oldest record if records were deleted."},
            "key": {"type": ["null", "string"], "description": "Selects the records with this key."},
            "headers": {"type": ["null", "array"], "items": {"type": "string"}, "description": "Selects by name=value."}}},
          "CommitRequest": {"type": "object", "required": ["group", "position"], "properties": {
            "group": {"type": "string"}, "position": {"type": "string"},
            "leave_group": {"type": ["null", "boolean"], "description": "Hands the member's partitions to the others at once."}}}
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

    /// <summary>Returns the path items, by what follows the path of the records. A topic without a key schema has text keys.</summary>
    public Dictionary<string, JsonObject> Write(string? key, string value)
    {
        key ??= "TextKey";
        var produced = Add("Record", [], new JsonObject
        {
            ["partition_id"] = OpenApiJson.OrNull(OpenApiJson.Scalar("integer", "int32")),
            ["timestamp"] = OpenApiJson.OrNull(OpenApiJson.Scalar("string", "date-time")),
            ["headers"] = OpenApiJson.OrNull(ArrayOf("Header")),
            ["key"] = OpenApiJson.OrNull(OpenApiJson.Reference(key)),
            ["value"] = OpenApiJson.OrNull(OpenApiJson.Reference(value)),
        });
        var consumed = Add("ConsumedRecord", ["partition_id", "offset", "timestamp", "headers"], RecordProperties(key, value));
        var page = Add("Page", ["position", "data"], new JsonObject { ["position"] = OpenApiJson.Scalar("string"), ["data"] = ArrayOf(consumed) });
        var batch = Add("Batch", ["records"], new JsonObject { ["records"] = ArrayOf(produced) });
        return new()
        {
            [""] = new() { ["post"] = Produce(produced), ["get"] = Consume(page) },
            [":batch"] = new() { ["post"] = ProduceBatch(batch) },
            [":poll"] = new() { ["post"] = Poll(page) },
            [":commit"] = new() { ["post"] = Commit() },
        };
    }

    /// <summary>The properties of a consumed record, given the components of its key and value.</summary>
    public static JsonObject RecordProperties(string key, string value) => new()
    {
        ["partition_id"] = OpenApiJson.Scalar("integer", "int32"),
        ["offset"] = OpenApiJson.Scalar("integer", "int64"),
        ["timestamp"] = OpenApiJson.Scalar("string", "date-time"),
        ["headers"] = ArrayOf("Header"),
        ["key"] = OpenApiJson.OrNull(OpenApiJson.Reference(key)),
        ["value"] = OpenApiJson.OrNull(OpenApiJson.Reference(value)),
    };

    // A consumed key or value that cannot be decoded has "error" and "raw" instead of "data".
    public string AddPart(string suffix, JsonObject data) => Add(suffix, [], new JsonObject
    {
        ["data"] = data,
        ["schema_id"] = OpenApiJson.OrNull(OpenApiJson.Scalar("integer", "int32")),
        ["message"] = OpenApiJson.Scalar("string"),
        ["error"] = OpenApiJson.Scalar("string"),
        ["raw"] = OpenApiJson.Scalar("string", "byte"),
    });

    public string Add(string suffix, string[] required, JsonObject properties)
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
        ["parameters"] = IdempotencyKey(),
        ["requestBody"] = Body(record),
        ["responses"] = Responses("ProduceResult"),
    };

    private JsonObject ProduceBatch(string batch) => new()
    {
        ["operationId"] = $"batchProduce{name}",
        ["summary"] = $"Produce up to {TypedProduce.MaxBatchRecords} records to {topic}",
        ["description"] = "An invalid record rejects the whole batch. After any other error, some records may have been written: "
            + "a retry with the same Idempotency-Key writes only the others.",
        ["parameters"] = IdempotencyKey(),
        ["requestBody"] = Body(batch),
        ["responses"] = Responses("ProduceResults"),
    };

    private JsonObject Poll(string page) => new()
    {
        ["operationId"] = $"poll{name}",
        ["summary"] = $"Read records of {topic} as a member of a consumer group",
        ["description"] = GroupReadEndpoints.PollDescription,
        ["requestBody"] = Body("PollRequest"),
        ["responses"] = Responses(page),
    };

    private JsonObject Commit() => new()
    {
        ["operationId"] = $"commit{name}",
        ["summary"] = $"Commit a position in {topic} for a consumer group",
        ["description"] = GroupReadEndpoints.CommitDescription,
        ["requestBody"] = Body("CommitRequest"),
        ["responses"] = Responses(success: null),
    };

    private JsonObject Consume(string page) => new()
    {
        ["operationId"] = $"consume{name}",
        ["summary"] = $"Read records of {topic} without a consumer group",
        ["description"] = UndecodableDescription,
        ["parameters"] = new JsonArray(
            Query("offset", OpenApiJson.Scalar("string"), "Where to start in each partition: a number, earliest (the default) or latest."),
            Query("position", OpenApiJson.Scalar("string"), "The position of the previous page."),
            Query("max_records", OpenApiJson.Scalar("integer", "int32"), $"The default is {ConsumeQuery.DefaultRecords}."),
            Query("wait_ms", OpenApiJson.Scalar("integer", "int32"), $"How long to wait for records. The default is {ConsumeQuery.DefaultWaitMs}."),
            Query("timestamp", OpenApiJson.Scalar("string"), "The time to start at, in ISO 8601 or in milliseconds since 1970."),
            Query("isolation_level", OpenApiJson.Scalar("string"), "read_committed or read_uncommitted."),
            Query("skip_missing", OpenApiJson.Scalar("boolean"), "Continue at the oldest record if records were deleted."),
            Query("key", OpenApiJson.Scalar("string"), "Selects the records with this key."),
            Query("header", new() { ["type"] = "array", ["items"] = OpenApiJson.Scalar("string") }, "Selects by name=value.")),
        ["responses"] = Responses(page),
    };

    private static JsonObject Query(string parameter, JsonObject schema, string description) =>
        new() { ["name"] = parameter, ["in"] = "query", ["description"] = description, ["schema"] = schema };

    private static JsonArray IdempotencyKey() => new(new JsonObject
    {
        ["name"] = IdempotencyMiddleware.Header,
        ["in"] = "header",
        ["description"] = IdempotencyMiddleware.Description,
        ["schema"] = OpenApiJson.Scalar("string"),
    });

    public static JsonObject Body(string component) => new() { ["required"] = true, ["content"] = Content(component) };

    public static JsonObject Responses(string? success)
    {
        var responses = success is null
            ? new JsonObject { ["204"] = new JsonObject { ["description"] = "No Content" } }
            : new JsonObject { ["200"] = new JsonObject { ["description"] = "OK", ["content"] = Content(success) } };
        foreach (var (status, description) in Errors)
            responses[status] = new JsonObject { ["description"] = description, ["content"] = Content(nameof(ErrorResponse)) };
        return responses;
    }

    private static JsonObject Content(string component) => new() { [MediaTypes.Json] = new JsonObject { ["schema"] = OpenApiJson.Reference(component) } };

    public static JsonObject ArrayOf(string component) => new() { ["type"] = "array", ["items"] = OpenApiJson.Reference(component) };
}
