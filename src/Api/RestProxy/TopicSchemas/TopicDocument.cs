using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Api.Serialization;
using Platform.Serialization.Codecs;
using Platform.Serialization.Json;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>
/// An OpenAPI document whose produce and consume bodies are the registered schemas of each topic, so that a client made
/// of it is typed by topic. A topic is there when its subject {topic}-value has a schema.
/// </summary>
internal sealed class TopicDocument(RegistryReader registry, ApiOptions options)
{
    private readonly JsonObject _schemas = TopicOperations.NewSchemas();
    private readonly JsonObject _paths = [];
    private readonly JsonObject _names = [];

    // The components of each topic's key and value. Null stands for text.
    private readonly Dictionary<string, (string? Key, string? Value)> _parts = new(StringComparer.Ordinal);

    // The component of a value that can be any JSON.
    private string? _anyValue;

    /// <summary>The queues that the document describes besides the topics.</summary>
    public IReadOnlyList<QueueDefinition> Queues { get; init; } = [];

    /// <summary>Selects the schemas that the document may contain; all by default.</summary>
    public Func<StoredSchema, bool> IsVisible { get; init; } = static _ => true;

    /// <summary>The schema that the document shows for a subject; null when there is none.</summary>
    public static StoredSchema? LatestOf(RegistryReader registry, string subject) =>
        registry.Store.Versions(registry.Resolve(subject), Visibility.Live).LastOrDefault();

    /// <summary>Writes the document for those of the topics that have a value schema.</summary>
    public JsonObject Write(IEnumerable<string> topics)
    {
        foreach (var topic in topics.Order(StringComparer.Ordinal))
            Add(topic);
        AddQueues();
        var document = new JsonObject
        {
            ["openapi"] = "3.1.1",
            ["info"] = new JsonObject { ["title"] = "Platform: typed topic endpoints", ["version"] = "1.0.0" },
            ["paths"] = _paths,
            ["components"] = new JsonObject { ["schemas"] = _schemas },
        };
        OpenApiJson.AddSecurity(document);
        return document;
    }

    private void Add(string topic)
    {
        if (Latest($"{topic}-value") is null)
            return;
        var operations = AddParts(topic);
        if (_parts[topic] is not (var key, { } value))
            return;
        foreach (var (suffix, item) in operations.Write(key, value))
            _paths[TypedRecordEndpoints.PathOf(topic) + suffix] = item;
    }

    private TopicOperations AddParts(string topic)
    {
        var name = NewName(_names, topic);
        var value = Latest($"{topic}-value") is { } valueSchema ? Describe(valueSchema, $"{name}Value") : null;
        var key = Latest($"{topic}-key") is { } keySchema ? Describe(keySchema, $"{name}Key") : null;
        var operations = new TopicOperations(_schemas, topic, name);
        _parts[topic] = (
            key is null ? null : operations.AddPart("Key", key),
            value is null ? null : operations.AddPart("Value", value));
        return operations;
    }

    private void AddQueues()
    {
        Dictionary<string, string>? shared = null;
        var names = new JsonObject();
        // A part with a schema is not text, so a queue cannot be described without its schemas.
        foreach (var queue in Queues.Where(one => !IsHidden($"{one.Topic}-key") && !IsHidden($"{one.Topic}-value")))
        {
            shared ??= QueueOperations.AddSharedSchemas(_schemas);
            if (!_parts.ContainsKey(queue.Topic))
                AddParts(queue.Topic);
            var name = NewName(names, queue.Name);
            var (key, value) = _parts[queue.Topic];
            if (value is null && (queue.DetectsJson == true || HasEventSubjects(queue.Topic)))
                value = _anyValue ??= AddAnyValue();
            foreach (var (path, item) in QueueOperations.Write(_schemas, shared, queue.Name, name, (key, value)))
                _paths[path] = item;
        }
        // These come last, so that all other types keep their names.
        foreach (var (topic, (key, _)) in _parts.Where(one => one.Value.Value is null))
        {
            var operations = new TopicOperations(_schemas, topic, _names.First(one => (string?)one.Value == topic).Key);
            foreach (var (suffix, item) in operations.Write(key, _anyValue ??= AddAnyValue()))
                _paths[TypedRecordEndpoints.PathOf(topic) + suffix] = item;
        }
    }

    // The subjects of TopicRecordNameStrategy. The full name of a record has no hyphen.
    private bool HasEventSubjects(string topic) => registry.Store.Subjects(Visibility.Live, subject =>
        subject.StartsWith($"{topic}-", StringComparison.Ordinal) && subject[(topic.Length + 1)..] is var rest
        && rest is not ("key" or "value") && !rest.Contains('-', StringComparison.Ordinal)).Count > 0;

    private string AddAnyValue() => new TopicOperations(_schemas, topic: "", "Any").AddPart("Value", OpenApiJson.AnyValue());

    // my.topic and my-topic would both be MyTopic.
    private static string NewName(JsonObject taken, string resource)
    {
        var name = SchemaComponents.Free(taken, SchemaComponents.Identifier(resource));
        taken[name] = resource;
        return name;
    }

    private bool IsHidden(string subject) => LatestOf(registry, subject) is { } schema && !IsVisible(schema);

    private StoredSchema? Latest(string subject) =>
        LatestOf(registry, subject) is { } schema && IsVisible(schema) ? schema : null;

    // The log can have records of every version, also of a soft-deleted one.
    private JsonObject Describe(StoredSchema latest, string prefix)
    {
        var type = Describe(latest, new SchemaComponents(_schemas, prefix));
        foreach (var older in registry.Store.Versions(latest.Subject, Visibility.LiveAndDeleted).Where(one => one.Id != latest.Id).Reverse())
        {
            var olderSchemas = new JsonObject();
            type = new OlderVersions(_schemas, olderSchemas).Widen(type, Describe(older, new SchemaComponents(olderSchemas, prefix)));
        }
        return type;
    }

    private JsonObject Describe(StoredSchema schema, SchemaComponents components)
    {
        try
        {
            var model = registry.Parser.ParseStored(schema).Model;
            // A JSON schema describes its JSON itself, including the constraints that a DataType does not have.
            if (model is JsonSchema json)
                return new JsonSchemaComponents(json, components).Write();
            return new DataTypeSchemas(components, SchemaSerializer.TypedStyle(options)).Write(SchemaCodec.For(model).Type);
        }
        // What another registry stored may be unreadable here; the other topics are still of use.
        catch (Exception error) when (error is ProblemException or DataMismatchException)
        {
            return OpenApiJson.AnyValue();
        }
    }
}
