using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.Endpoints;

namespace Platform.Api.Hosting;

/// <summary>The parts that only the document of the recommended routes has.</summary>
internal static class RecommendedDocument
{
    private const string WebhookMessage = "WebhookMessage";

    private const string Description =
        "Post a value, and read it back. Neither needs a schema, and the first value creates the topic. "
        + "The list at the top of Swagger UI has the Confluent-compatible APIs, and the types of your own topics.";

    // A callback, because OpenAPI 3.0 has no "webhooks".
    private const string Callback = $$"""
        {"message": {"{$request.body#/url}": {"post": {
          "operationId": "deliverWebhookMessage",
          "summary": "The request that the endpoint receives",
          "description": "With body=VALUE, the body is only the value, and headers that start with Kafka- locate its record.",
          "parameters": [
            {"name": "webhook-id", "in": "header", "required": true, "schema": {"type": "string"}, "description": "The id of the message."},
            {"name": "webhook-timestamp", "in": "header", "required": true, "schema": {"type": "integer"}, "description": "Seconds since 1970."},
            {"name": "webhook-signature", "in": "header", "required": true, "schema": {"type": "string"}, "description": "See Standard Webhooks."},
            {"name": "traceparent", "in": "header", "schema": {"type": "string"}, "description": "The trace context of the record."}],
          "requestBody": {"required": true, "content": {"application/json": {"schema": {"$ref": "{{OpenApiJson.SchemaPrefix}}{{WebhookMessage}}"} } } },
          "responses": {
            "2XX": {"description": "The message is finished."},
            "410": {"description": "The webhook is disabled."},
            "422": {"description": "The attempt has failed because of the message."},
            "429": {"description": "The webhook pauses for Retry-After."},
            "default": {"description": "The message is retried. An outage uses no attempts."} }
        } } } }
        """;

    public static void Complete(JsonObject document)
    {
        document["info"]!["description"] = Description;
        var schemas = document["components"]!["schemas"]!;
        var message = schemas[nameof(ReceivedMessage)]!.DeepClone().AsObject();
        message.Remove("description");
        message["properties"]!.AsObject().Remove("receipt");
        message["required"]!.AsArray().RemoveAll(name => (string?)name == "receipt");
        schemas[WebhookMessage] = message;
        document["paths"]![$"{QueueEndpoints.PathOf("{queueName}")}/webhook"]!["put"]!["callbacks"] = JsonNode.Parse(Callback);
    }
}
