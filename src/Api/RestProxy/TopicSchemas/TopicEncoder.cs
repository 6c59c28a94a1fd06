using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.Serialization;
using Platform.Client;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>
/// Encodes the records of a request below <c>/v3/topics</c>: with the topic's schema if it has one, and otherwise as
/// they are. It needs no topic, so that a rejected record does not create one.
/// </summary>
internal sealed class TopicEncoder
{
    private readonly HttpContext _context;
    private readonly SchemaSerializer _serializer;
    private readonly TopicSubjects _subjects;

    /// <param name="context">The request.</param>
    /// <param name="topicName">The topic, as the path has it.</param>
    public TopicEncoder(HttpContext context, string topicName)
    {
        _context = context;
        _serializer = context.RequestServices.GetRequiredService<SchemaSerializer>();
        Topic = PathSegment.Decode(topicName);
        _subjects = TopicSubjects.Of(_serializer, Topic);
    }

    public string Topic { get; }

    public bool HasValueSchema => _subjects.HasValue;

    /// <summary>The brokers may create the topic, as they do for any producer.</summary>
    public async ValueTask<ProduceTarget> OpenAsync(IReadOnlyList<ParsedRecord> firstRecords)
    {
        var producer = _context.RequestServices.GetRequiredService<RecordProducer>();
        if (!producer.Knows(Topic))
            await NewTopicCheck.RequireFitAsync(_context, Topic, firstRecords, producer.Options.CompressionType != default);
        var topic = await RecordEndpoints.TopicAsync(producer, Topic, partition: 0, _context.RequestAborted);
        return new ProduceTarget(_context, producer, _serializer, topic);
    }

    /// <summary>The error for a record that the producer could not send, or null if it is not a Kafka error.</summary>
    public ProblemException? Explain(Exception error) =>
        // A caller that may write no topic gets no producer id, which the brokers report as a denial on the cluster.
        error is KafkaException { Code: ErrorCode.ClusterAuthorizationFailed or ErrorCode.TopicAuthorizationFailed }
            ? new ProblemException(40301, $"Not authorized. This requires Write on the topic '{Topic}'.")
            : KafkaProblems.Explain(error);

    /// <summary>Encodes the JSON form of a whole record.</summary>
    public async ValueTask<ParsedRecord> RecordAsync(JsonElement json)
    {
        var record = ProduceRecordParser.Parse(json);
        // A generated client omits data that the caller forgot to set, and a tombstone deletes the key.
        if (record.Value?.Pending is { Data: null })
            throw ProblemException.WrongBody("value.data is missing. To write a tombstone, set value to null.");
        if (!_subjects.HasKey && record.Key?.Pending is { Type: null, Choice.IsEmpty: true, Data: { } key })
            record = record with { Key = PlainData.Encode("key", key.ValueKind == JsonValueKind.String ? "STRING" : "JSON", key) };
        if (!_subjects.HasValue && record.Value?.Pending is { Type: null, Choice.IsEmpty: true, Data: { } value })
            record = record with { Value = PlainData.Encode("value", "JSON", value) };
        var encoded = await record.EncodeAsync(_serializer, Topic, isTyped: true, _context.RequestAborted);
        RequireFit("key", record.Key, encoded.Key);
        RequireFit("value", record.Value, encoded.Value);
        return encoded;
    }

    /// <summary>Encodes one JSON value. Without a schema, the result refers to <paramref name="json"/>.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public async ValueTask<RecordPart> ValueAsync(ReadOnlyMemory<byte> json)
    {
        if (!_subjects.HasValue)
        {
            RequireJson(json.Span);
            return new RecordPart("JSON", json);
        }
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = JsonBody.MaxDepth });
        return await WithSchemaAsync("value", document.RootElement);
    }

    /// <summary>Encodes a key from a query. For a key schema, the text is a string, or else JSON.</summary>
    public async ValueTask<RecordPart> KeyAsync(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        if (!_subjects.HasKey)
            return new RecordPart("STRING", bytes);
        var quoted = JsonElement.Parse($"\"{JsonEncodedText.Encode(text)}\"");
        var isString = _serializer.WhyNotOf($"{Topic}-key", quoted) is null;
        var isJson = RecordFormat.Json.For(bytes) == RecordFormat.Json;
        return await WithSchemaAsync("key", isJson && !isString ? JsonElement.Parse(bytes) : quoted);
    }

    private static void RequireJson(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = JsonBody.MaxDepth });
        while (reader.Read())
            reader.Skip();
    }

    private ValueTask<RecordPart> WithSchemaAsync(string field, JsonElement data) =>
        new SchemaData(new SchemaChoice(field), Type: null, data)
            .SerializeAsync(_serializer, Topic, field, isTyped: true, _context.RequestAborted);

    // Typed consumers could not read data of another subject's schema.
    private void RequireFit(string field, RecordPart? given, RecordPart? encoded)
    {
        if (given?.Pending is not { Choice.IsEmpty: false, Data: { } data } || encoded?.Schema is not { } schema)
            return;
        var subject = $"{Topic}-{field}";
        if (!_serializer.IsVersionOf(subject, schema.Id) && _serializer.WhyNotOf(subject, data) is { } reason)
            throw new ProblemException(42203, $"{field}: {reason}. Omit schema_id to use the topic's schema.");
    }
}
