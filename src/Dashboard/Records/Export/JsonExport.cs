using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Records.Export;

/// <summary>Records as JSON: one array, or one object a line. Bytes that are no text are named <c>keyBase64</c> and
/// <c>valueBase64</c>. Further fields describe content that an import could not restore from its text.</summary>
internal sealed class JsonExport(bool isLines) : ExportFormat
{
    /// <summary>Marks a record that lacks some of its original data.</summary>
    public const string MaskedField = "masked";

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override string Extension => isLines ? "ndjson" : "json";

    public override string ContentType => isLines ? "application/x-ndjson" : "application/json";

    public override string Head => isLines ? "" : "[\n";

    public override string Separator => isLines ? "\n" : ",\n";

    public override string Tail => isLines ? "\n" : "\n]\n";

    public override byte[] Write(RecordView record)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes, Options))
            Write(record, writer);
        return bytes.WrittenSpan.ToArray();
    }

    private static void Write(RecordView record, Utf8JsonWriter to)
    {
        to.WriteStartObject();
        to.WriteNumber("partition", record.Partition);
        to.WriteNumber("offset", record.Offset);
        to.WriteNumber("timestamp", record.TimestampMs);
        if (record.Transaction != TransactionMark.None)
            to.WriteString("transaction", record.Transaction == TransactionMark.Aborted ? "aborted" : "undecided");
        Write("key", record.Key, to);
        if (IsKeyAltered(record.Key))
        {
            var text = record.Key.Json is { } json ? ExportChecksum.TextOf(json) : record.Key.Text.ToString();
            WriteOriginal("key", text, record.Key.RawBytes!.Value.Span, to);
        }
        WriteFormat("keyFormat", record.Key.Content, to);
        Write("value", record.Value, to);
        WriteFormat("valueFormat", record.Value.Content, to);
        WriteHeaders(record, to);
        if (record.Key.IsMasked || record.Value.IsMasked || record.HasHeaderMask)
            to.WriteBoolean(MaskedField, true);
        to.WriteEndObject();
    }

    // Compaction compares the bytes of keys, so a window or the spaces in a JSON key must survive an import.
    private static bool IsKeyAltered(ContentView key)
    {
        var isPlain = key.Content is { Kind: ContentKind.Text or ContentKind.Json, Schema: null, PlainType: null };
        if (!isPlain || key.RawBytes is not { } original)
            return false;
        if (key.Json is null)
            return !key.Content.Bytes.Span.SequenceEqual(original.Span);
        var compact = new ArrayBufferWriter<byte>();
        JsonLayout.Compact(key.Content.Bytes.Span, compact);
        return !compact.WrittenSpan.SequenceEqual(original.Span);
    }

    private static void WriteOriginal(string name, string text, ReadOnlySpan<byte> bytes, Utf8JsonWriter to)
    {
        to.WriteBase64String($"{name}Base64", bytes);
        to.WriteString($"{name}Checksum", ExportChecksum.Of(text, bytes));
    }

    private static void WriteFormat(string name, Decoded content, Utf8JsonWriter to)
    {
        // An import serializes with a schema's first message, so it must reject the others.
        if (content.Schema is { } schema)
            to.WriteString(name, schema.Message is null ? nameof(ContentFormat.Schema) : $"Protobuf {schema.Message}");
        else if (content.PlainType is { } type)
            to.WriteString(name, type.ToString());
    }

    private static void WriteHeaders(RecordView record, Utf8JsonWriter to)
    {
        var originals = record.HasHeaderMask ? [] : record.UnmaskedHeaders().ToArray();
        to.WriteStartArray("headers");
        foreach (var (index, (name, value)) in record.Headers().Index())
        {
            to.WriteStartObject();
            to.WriteString("name", name);
            to.WriteString("value", value);
            if (index < originals.Length && originals[index].Value is { } bytes
                && !bytes.Span.SequenceEqual(Encoding.UTF8.GetBytes(value!)))
                WriteOriginal("value", value!, bytes.Span, to);
            to.WriteEndObject();
        }
        to.WriteEndArray();
    }

    private static void Write(string name, ContentView content, Utf8JsonWriter to)
    {
        if (content.Content.Kind == ContentKind.Null)
            to.WriteNull(name);
        else if (content.Content.Kind == ContentKind.Binary)
            to.WriteBase64String($"{name}Base64", content.Content.Bytes.Span);
        else if (content.Json is { } json && !content.Content.Bytes.Span.Contains((byte)'\\'))
        {
            to.WritePropertyName(name);
            json.WriteTo(to);
        }
        else if (content.Json is not null)
        {
            // Half of an emoji can only be written as it stands there.
            to.WritePropertyName(name);
            to.WriteRawValue(content.Text, skipInputValidation: true);
        }
        else
            to.WriteString(name, content.Text);
    }
}
