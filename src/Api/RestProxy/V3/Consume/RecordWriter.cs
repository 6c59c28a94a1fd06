using System.Buffers;
using System.Text.Encodings.Web;
using Platform.Api.Http;
using Platform.Api.Serialization;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Writes records as JSON, straight from their bytes.</summary>
internal sealed class RecordWriter(
    IBufferWriter<byte> output, SchemaSerializer serializer, RecordFormat keys, RecordFormat values) : IDisposable
{
    private const string UnknownSchema = "the data does not begin with the id of a known schema that the caller may read";

    // The default depth limit of the writer that decodes.
    private static readonly JsonDocumentOptions DeepJson = new() { MaxDepth = 1_000 };

    private readonly ArrayBufferWriter<byte> _decoded = new();
    private readonly HashSet<(bool IsKey, int Id)> _ownSchemas = [];

    private readonly Utf8JsonWriter _json = new(output, new JsonWriterOptions
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    });

    public void Write(in ConsumeResult record, string? position = null)
    {
        Begin(record);
        if (position is not null)
            _json.WriteString("position"u8, position);
        End();
    }

    /// <summary>Writes a record and leaves its object open for further members, until <see cref="End"/>.</summary>
    public Utf8JsonWriter Begin(in ConsumeResult record)
    {
        _json.Reset(output);
        _json.WriteStartObject();
        _json.WriteString("topic_name"u8, record.TopicPartition.Topic);
        _json.WriteNumber("partition_id"u8, record.TopicPartition.Partition);
        _json.WriteNumber("offset"u8, record.Offset);
        _json.WriteTimestamp(record.Timestamp);
        _json.WriteString("timestamp_type"u8,
            record.TimestampType == TimestampType.LogAppendTime ? "LOG_APPEND_TIME"u8 : "CREATE_TIME"u8);
        _json.WriteHeaders(record.Headers, "name"u8);
        WriteData(record, isKey: true);
        WriteData(record, isKey: false);
        return _json;
    }

    public void End()
    {
        _json.WriteEndObject();
        _json.Flush();
    }

    public void Dispose() => _json.Dispose();

    private void WriteData(in ConsumeResult record, bool isKey)
    {
        _json.WritePropertyName(isKey ? "key"u8 : "value"u8);
        if ((isKey ? record.Key : record.Value) is not { } bytes)
        {
            _json.WriteNullValue();
            return;
        }
        _json.WriteStartObject();
        var wish = isKey ? keys : values;
        var isTyped = wish >= RecordFormat.Typed;
        var written = isTyped || wish == RecordFormat.Auto
            ? serializer.Find(bytes, record.Headers, isKey ? SchemaTag.KeyHeader : SchemaTag.ValueHeader)
            : null;
        // Bytes can start like a schema id by chance, and a queue has no other way to return them.
        var isGuess = wish == RecordFormat.TypedOrString
            && written?.Schema.Subject.StartsWith($"{record.TopicPartition.Topic}-", StringComparison.Ordinal) == false;
        if (isGuess && !serializer.IsWhole(written!.Value))
            written = null;
        var error = written is null ? UnknownSchema : TryDecode(written.Value, isTyped);
        if (error is null && wish == RecordFormat.Typed)
            error = WhyNotOfSubject(record.TopicPartition.Topic, isKey, written!.Value.Schema);
        if (error is null)
            WriteDecoded(written!.Value, bytes.Span, withRaw: isGuess);
        else if (wish == RecordFormat.Typed)
            WriteUndecodable(error, bytes.Span);
        else
            WriteWithoutSchema(bytes, wish);
        _json.WriteEndObject();
    }

    private void WriteWithoutSchema(ReadOnlyMemory<byte> bytes, RecordFormat wish)
    {
        switch (wish.For(bytes.Span))
        {
            case RecordFormat.Json:
                _json.WriteString("type"u8, "JSON"u8);
                _json.WritePropertyName("data"u8);
                // A line break in the data would end the event or the line that it is in.
                WriteOnOneLine(bytes);
                break;
            case RecordFormat.String:
                _json.WriteString("type"u8, "STRING"u8);
                _json.WriteString("data"u8, bytes.Span);
                break;
            default:
                _json.WriteString("type"u8, "BINARY"u8);
                _json.WriteBase64String("data"u8, bytes.Span);
                break;
        }
    }

    // Returns null on success, otherwise the reason.
    private string? TryDecode(WrittenData written, bool isTyped)
    {
        _decoded.ResetWrittenCount();
        try
        {
            using var writer = new Utf8JsonWriter(_decoded);
            serializer.Deserialize(written, writer, isTyped);
            return null;
        }
        catch (Exception error) when (error is DataMismatchException or ProblemException)
        {
            // The bytes only look as if they had a schema, or do not fit it.
            return error.Message;
        }
    }

    // Any producer can use the schema of another subject, whose data need not fit the topic's type.
    private string? WhyNotOfSubject(string topic, bool isKey, StoredSchema schema)
    {
        if (_ownSchemas.Contains((isKey, schema.Id)))
            return null;
        var subject = isKey ? $"{topic}-key" : $"{topic}-value";
        if (!serializer.IsVersionOf(subject, schema.Id))
            return serializer.WhyNotOf(subject, JsonElement.Parse(_decoded.WrittenSpan, DeepJson));
        _ownSchemas.Add((isKey, schema.Id));
        return null;
    }

    // A typed client would fail on the whole page if "data" had another type than its schema.
    private void WriteUndecodable(string error, ReadOnlySpan<byte> bytes)
    {
        _json.WriteString("error"u8, error);
        _json.WriteBase64String("raw"u8, bytes);
    }

    private void WriteDecoded(WrittenData written, ReadOnlySpan<byte> bytes, bool withRaw)
    {
        var schema = written.Schema;
        _json.WriteString("type"u8, schema.SchemaType == SchemaTypes.Json ? "JSONSCHEMA" : schema.SchemaType);
        _json.WriteNumber("schema_id"u8, schema.Id);
        if (serializer.MessageOf(written) is { } message)
            _json.WriteString("message"u8, message);
        // Producing "data": null writes a tombstone, which would delete the key.
        if (withRaw || _decoded.WrittenSpan.SequenceEqual("null"u8))
            _json.WriteBase64String("raw"u8, bytes);
        _json.WritePropertyName("data"u8);
        _json.WriteRawValue(_decoded.WrittenSpan, skipInputValidation: true);
    }

    private void WriteOnOneLine(ReadOnlyMemory<byte> json)
    {
        if (json.Span.IndexOfAny((byte)'\n', (byte)'\r') < 0)
        {
            _json.WriteRawValue(json.Span, skipInputValidation: true);
            return;
        }
        _decoded.ResetWrittenCount();
        JsonLayout.Compact(json.Span, _decoded);
        _json.WriteRawValue(_decoded.WrittenSpan, skipInputValidation: true);
    }
}
