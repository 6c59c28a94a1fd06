using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>
/// An OpenAPI document whose produce and consume bodies are the registered schemas of each topic, so that a client made
/// of it is typed by topic. A topic is there when its subject {topic}-value has a schema.
/// </summary>
internal sealed class TopicDocument(RegistryReader registry, ApiOptions options)
{
    /// <summary>Topics of one document.</summary>
    public const int MaxTopics = 1_000;

    private readonly JsonObject _schemas = [];
    private readonly JsonObject _paths = [];
    private readonly JsonObject _names = [];

    /// <summary>Selects the schemas that the document may contain; all by default.</summary>
    public Func<StoredSchema, bool> IsVisible { get; init; } = static _ => true;

    /// <summary>The schema that the document shows for a subject; null when there is none.</summary>
    public static StoredSchema? LatestOf(RegistryReader registry, string subject) =>
        registry.Store.Versions(registry.Resolve(subject), Visibility.Live).LastOrDefault();

    /// <summary>The document.</summary>
    /// <param name="clusterId">Cluster that the topics are in.</param>
    /// <param name="topics">Names of its topics.</param>
    public JsonObject Write(string clusterId, IEnumerable<string> topics)
    {
        foreach (var topic in topics.Where(topic => Latest($"{topic}-value") is not null)
            .Order(StringComparer.Ordinal).Take(MaxTopics))
            Add(clusterId, topic);
        return new JsonObject
        {
            ["openapi"] = "3.1.1",
            ["info"] = new JsonObject { ["title"] = "Platform: topics by their schemas", ["version"] = "1.0.0" },
            ["paths"] = _paths,
            ["components"] = new JsonObject { ["schemas"] = _schemas },
        };
    }

    private void Add(string clusterId, string topic)
    {
        // my.topic and my-topic would both be MyTopic.
        var name = SchemaComponents.Free(_names, SchemaComponents.Identifier(topic));
        _names[name] = topic;
        var value = Part(topic, "value", name);
        var key = Part(topic, "key", name);
        var properties = new JsonObject { ["partition_id"] = new JsonObject { ["type"] = "integer" } };
        if (key is not null)
            properties["key"] = Data(key);
        properties["value"] = Data(value!);
        var record = SchemaComponents.Free(_schemas, $"{name}Record");
        _schemas[record] = new JsonObject
        {
            ["type"] = "object",
            ["properties"] = properties,
            ["required"] = key is null ? new JsonArray("value") : new JsonArray("key", "value"),
        };
        var path = $"/v3/clusters/{Uri.EscapeDataString(clusterId)}/topics/{Uri.EscapeDataString(topic)}/records";
        _paths[path] = new JsonObject { ["post"] = Produce(topic, name, record), ["get"] = Consume(topic, name, record) };
    }

    private static JsonObject Data(JsonNode schema) => new()
    {
        ["type"] = "object",
        ["properties"] = new JsonObject { ["data"] = schema.DeepClone() },
        ["required"] = new JsonArray("data"),
    };

    private static JsonObject Produce(string topic, string name, string record) => new()
    {
        ["operationId"] = $"produce{name}",
        ["summary"] = $"Produce a record to {topic} with the latest schema of its subjects",
        ["requestBody"] = new JsonObject { ["required"] = true, ["content"] = Json(SchemaComponents.To(record)) },
        ["responses"] = Answer(new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject
            {
                ["error_code"] = new JsonObject { ["type"] = "integer" },
                ["partition_id"] = new JsonObject { ["type"] = "integer" },
                ["offset"] = new JsonObject { ["type"] = "integer", ["format"] = "int64" },
            },
            ["required"] = new JsonArray("error_code"),
        }),
    };

    private static JsonObject Consume(string topic, string name, string record) => new()
    {
        ["operationId"] = $"consume{name}",
        ["summary"] = $"Read records of {topic} without a group",
        ["parameters"] = new JsonArray(Query("offset", "string"), Query("position", "string"),
            Query("max_records", "integer"), Query("wait_ms", "integer")),
        ["responses"] = Answer(new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject
            {
                ["position"] = new JsonObject { ["type"] = "string" },
                ["data"] = new JsonObject { ["type"] = "array", ["items"] = SchemaComponents.To(record) },
            },
            ["required"] = new JsonArray("position", "data"),
        }),
    };

    private static JsonObject Query(string name, string type) => new()
    {
        ["name"] = name,
        ["in"] = "query",
        ["schema"] = new JsonObject { ["type"] = type },
    };

    private static JsonObject Answer(JsonObject schema) => new()
    {
        ["200"] = new JsonObject { ["description"] = "OK", ["content"] = Json(schema) },
    };

    private static JsonObject Json(JsonNode schema) =>
        new() { [MediaTypes.Json] = new JsonObject { ["schema"] = schema } };

    private StoredSchema? Latest(string subject) =>
        LatestOf(registry, subject) is { } schema && IsVisible(schema) ? schema : null;

    private JsonNode? Part(string topic, string part, string name)
    {
        if (Latest($"{topic}-{part}") is not { } schema)
            return null;
        var components = new SchemaComponents(_schemas, name + SchemaComponents.Identifier(part));
        try
        {
            return registry.Parser.ParseStored(schema).Model switch
            {
                AvroModel avro => AvroAsJsonSchema.Write(avro.Root, components),
                ProtoSchema { FirstMessage: { } message } proto =>
                    new ProtobufAsJsonSchema(proto, components, options.PreserveProtoFieldNames).Write(message),
                JsonSchema json => new JsonSchemaComponents(json, components).Write(),
                _ => new JsonObject(),
            };
        }
        // What another registry stored may be unreadable here; the other topics are still of use.
        catch (ProblemException)
        {
            return new JsonObject();
        }
    }
}
