using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Cluster.Inspection;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>How keys and values are to be read.</summary>
/// <param name="Key">The keys.</param>
/// <param name="Value">The values.</param>
public readonly record struct ContentFormats(ContentFormat Key, ContentFormat Value);

/// <summary>
/// Turns keys and values into text or JSON. Never fails: what cannot be decoded stays bytes, with the reason.
/// </summary>
/// <param name="schemas">Where schemas come from; null without a registry.</param>
internal sealed class RecordDecoder(SchemaCache? schemas)
{
    private static readonly JsonWriterOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Decodes the key or the value of a record.</summary>
    /// <param name="topic">Its topic: the brokers' own have schemas of their own.</param>
    /// <param name="part">Key or value.</param>
    /// <param name="record">The record.</param>
    /// <param name="format">How to read it.</param>
    /// <param name="to">Memory for what is made of it.</param>
    /// <param name="missing">A schema that must be loaded first; what is returned is then not final.</param>
    public Decoded Decode(
        string topic, RecordPart part, in Record record, ContentFormat format, ArrayBufferWriter<byte> to, out SchemaTag? missing)
    {
        missing = null;
        if ((part == RecordPart.Key ? record.Key : record.Value) is not { } bytes)
            return new Decoded(ContentKind.Null, default, "null");
        if (format is not (ContentFormat.Auto or ContentFormat.Schema))
            return PlainContent.Read(format, bytes);
        if (InternalTopics.IsInternal(topic))
            return DecodeInternal(topic, part, record, bytes, to);
        var decoded = DecodeBytes(part, record, bytes, format, to, out missing);
        // Avro ignores the bytes after a record, so a key that its schema decodes can still end with a window.
        var mayHaveWindow = decoded.Kind == ContentKind.Binary || decoded.Schema is not null;
        return part == RecordPart.Key && missing is null && mayHaveWindow
            ? DecodeWindowed(record, bytes, format, hasSchema: decoded.Schema is not null) ?? decoded
            : decoded;
    }

    private Decoded? DecodeWindowed(Record record, ReadOnlyMemory<byte> bytes, ContentFormat format, bool hasSchema) =>
        WindowedKey.TryRead(bytes, key =>
        {
            var decoded = DecodeBytes(RecordPart.Key, record, key, format, new ArrayBufferWriter<byte>(), out _);
            // If the schema needs the last bytes, they are a field and not a window.
            return hasSchema && decoded.Schema is null ? PlainContent.Binary(key) : decoded;
        });

    private Decoded DecodeBytes(
        RecordPart part, in Record record, ReadOnlyMemory<byte> bytes, ContentFormat format, ArrayBufferWriter<byte> to,
        out SchemaTag? missing)
    {
        missing = null;
        var header = part == RecordPart.Key ? SchemaTag.KeyHeader : SchemaTag.ValueHeader;
        if (SchemaTag.Read(bytes.Span, record.Headers, header, out var headBytes) is not { } tag || tag.Id <= 0)
            return format == ContentFormat.Auto ? PlainContent.Guess(bytes) : PlainContent.Binary(bytes, "the data has no schema id");
        if (schemas is null)
            return WithoutSchema(bytes, headBytes, "schema.registry.url is not configured");
        if (schemas.Find(tag) is not { } state)
            missing = tag;
        else if (state.Schema is { } schema)
            return Decode(schema, tag, bytes, headBytes, to);
        else
            return WithoutSchema(bytes, headBytes, state.Problem!);
        return default;
    }

    /// <summary>Asks the registry for a schema that was missing.</summary>
    public Task LoadAsync(SchemaTag missing, CancellationToken cancellation) =>
        schemas?.LoadAsync(missing, cancellation) ?? Task.CompletedTask;

    private static Decoded Decode(RegisteredCodec schema, SchemaTag tag, ReadOnlyMemory<byte> bytes, int headBytes, ArrayBufferWriter<byte> to)
    {
        try
        {
            using (var writer = new Utf8JsonWriter(to, Json))
                schema.Codec.ToJson(bytes[headBytes..], writer, RecordStyles.Of(schema.Codec));
            return new Decoded(ContentKind.Json, to.WrittenMemory, $"{schema.FormatName}, schema {tag}")
            {
                Schema = new RecordSchema(schema, tag, IsInHeader: headBytes == 0, schema.Codec.MessageOf(bytes.Span[headBytes..])),
            };
        }
        // The writer refuses text that is no UTF-8.
        catch (Exception error) when (error is DataMismatchException or ArgumentException or InvalidOperationException)
        {
            return WithoutSchema(bytes, headBytes, $"the data does not match schema {tag}: {error.Message}");
        }
    }

    // A number or a UUID may begin as if it named a schema: then there is nothing to complain about.
    private static Decoded WithoutSchema(ReadOnlyMemory<byte> bytes, int headBytes, string problem)
    {
        var plain = PlainContent.Guess(bytes);
        return headBytes > 0 && plain.Kind != ContentKind.Binary ? plain : plain with { Problem = problem };
    }

    private static Decoded DecodeInternal(
        string topic, RecordPart part, in Record record, ReadOnlyMemory<byte> bytes, ArrayBufferWriter<byte> to)
    {
        try
        {
            var read = InternalRecords.Read(topic, record.Key, record.Value);
            var message = part == RecordPart.Key ? read?.Key : read?.Value;
            if (message is null)
                return PlainContent.Binary(bytes, "the record type is unknown");
            using (var writer = new Utf8JsonWriter(to, Json))
                JsonSerializer.Serialize(writer, message, message.GetType(), MessageJson.Options);
            return new Decoded(ContentKind.Json, to.WrittenMemory, message.GetType().Name);
        }
        catch (ProtocolException error)
        {
            return PlainContent.Binary(bytes, error.Message);
        }
    }
}
