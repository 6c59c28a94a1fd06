using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.Endpoints;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The operations of a queue's workers in <c>/openapi/topics.json</c>.</summary>
internal static class QueueOperations
{
    private const string SharedSchemas = """
        {
          "TextValue": {"type": "object", "required": ["type", "data"], "properties": {
            "type": {"type": "string", "enum": ["STRING", "BINARY"], "description": "BINARY data is base64."},
            "data": {"type": "string"}}},
          "ReceiveRequest": {"type": "object", "properties": {
            "max_records": {"type": ["null", "integer"], "format": "int32"},
            "wait_ms": {"type": ["null", "integer"], "format": "int32"},
            "visibility_timeout_ms": {"type": ["null", "integer"], "format": "int32"}}},
          "AcknowledgeRequest": {"type": "object", "required": ["receipts"], "properties": {
            "receipts": {"type": "array", "items": {"type": "string"}}}},
          "RetryRequest": {"type": "object", "required": ["receipts"], "properties": {
            "receipts": {"type": "array", "items": {"type": "string"}},
            "delay_ms": {"type": ["null", "integer"], "format": "int32", "description": "Replaces the backoff."},
            "error": {"type": ["null", "string"]}}},
          "ExtendRequest": {"type": "object", "required": ["receipts"], "properties": {
            "receipts": {"type": "array", "items": {"type": "string"}},
            "visibility_timeout_ms": {"type": ["null", "integer"], "format": "int32"}}},
          "RejectRequest": {"type": "object", "required": ["receipts"], "properties": {
            "receipts": {"type": "array", "items": {"type": "string"}},
            "error": {"type": ["null", "string"]}}},
          "ReceiptResult": {"type": "object", "required": ["receipt", "error_code"], "properties": {
            "receipt": {"type": "string"},
            "error_code": {"type": "integer", "format": "int32", "description": "200 for success."},
            "message": {"type": ["null", "string"]}}},
          "ReceiptResults": {"type": "object", "required": ["data"], "properties": {
            "data": {"type": "array", "items": {"$ref": "#/components/schemas/ReceiptResult"}}}}
        }
        """;

    /// <summary>Returns the path items of a queue. Call it after all topics, so that they keep their names.</summary>
    /// <param name="schemas">The components of the document.</param>
    /// <param name="shared">The result of <see cref="AddSharedSchemas"/>.</param>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="name">That name as an identifier.</param>
    /// <param name="parts">The components of the key and the value. Null stands for text.</param>
    public static Dictionary<string, JsonObject> Write(
        JsonObject schemas, Dictionary<string, string> shared, string queue, string name,
        (string? Key, string? Value) parts)
    {
        var components = new TopicOperations(schemas, queue, name);
        var properties = TopicOperations.RecordProperties(parts.Key ?? "TextKey", parts.Value ?? shared["TextValue"]);
        properties["id"] = OpenApiJson.Scalar("string");
        properties["attempt"] = OpenApiJson.Scalar("integer", "int32");
        properties["receipt"] = OpenApiJson.Scalar("string");
        string[] required = [.. properties.Select(static property => property.Key).Except(["key", "value"])];
        var message = components.Add("Message", required, properties);
        var messages = components.Add("Messages", ["data"], new() { ["data"] = TopicOperations.ArrayOf(message) });
        var paths = new Dictionary<string, JsonObject>();
        foreach (var verb in (string[])["Receive", "Acknowledge", "Retry", "Extend", "Reject"])
        {
            var isReceive = verb == "Receive";
            var action = verb.ToLowerInvariant();
            var operation = new JsonObject
            {
                ["operationId"] = action + name,
                ["summary"] = $"{verb} messages of the queue {queue}",
                ["description"] =
                    isReceive ? TopicOperations.UndecodableDescription : MessageEndpoints.SettleDescription,
                ["requestBody"] = TopicOperations.Body(shared[$"{verb}Request"]),
                ["responses"] = TopicOperations.Responses(isReceive ? messages : shared["ReceiptResults"]),
            };
            paths[$"{QueueEndpoints.PathOf(queue)}/messages:{action}"] = new() { ["post"] = operation };
        }
        return paths;
    }

    /// <summary>Returns the key of each schema by its name. They differ if a topic has taken the name.</summary>
    public static Dictionary<string, string> AddSharedSchemas(JsonObject schemas)
    {
        var keys = new Dictionary<string, string>();
        foreach (var (name, schema) in JsonNode.Parse(SharedSchemas)!.AsObject())
        {
            keys[name] = SchemaComponents.Free(schemas, name);
            schemas[keys[name]] = schema!.DeepClone();
        }
        return keys;
    }
}
