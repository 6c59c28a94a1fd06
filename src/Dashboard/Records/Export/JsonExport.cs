using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Records.Export;

/// <summary>Records as JSON: one array, or one object a line. Bytes that are no text are named <c>keyBase64</c> and
/// <c>valueBase64</c>. Further fields describe content that an import could not restore from its text.</summary>
internal sealed class JsonExport(bool isLines) : ExportFormat
{
    /// <summary>Marks a record that lacks some of its original data.</summary>
    public const string MaskedField = "masked";

    /// <summary>Starts the format of a Protobuf message that is not the first of its schema.</summary>
    public const string Protobuf = "Protobuf ";

    /// <summary>The deepest JSON of a record, within the record's object and the file's array.</summary>
    public const int MaxDepth = RecordJson.MaxDepth + 2;

    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxDepth };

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
        WritePart("key", record.Key, to);
        WritePart("value", record.Value, to);
        WriteHeaders(record, to);
        if (record.Key.IsMasked || record.Value.IsMasked || record.HasHeaderMask)
            to.WriteBoolean(MaskedField, true);
        to.WriteEndObject();
    }

    private static void WritePart(string name, ContentView content, Utf8JsonWriter to)
    {
        Write(name, content, to);
        if (content is { Content.Kind: ContentKind.Text or ContentKind.Json, RawBytes: { } original })
        {
            var text = content.Json is { } json ? ExportChecksum.TextOf(json) : content.Text.ToString();
            if (!IsRestorable(content.Content, text, original.Span))
                WriteOriginal(name, text, original.Span, to);
        }
        WriteFormat($"{name}Format", content.Content, to);
    }

    private static bool IsRestorable(Decoded content, string text, ReadOnlySpan<byte> original)
    {
        // An import would serialize the text with the destination's schema, which can differ.
        if (content.Schema is not null)
            return false;
        // A double that is not a JSON number can be one of many NaNs.
        if (content.PlainType is { } type)
            return type != ContentFormat.Double || content.Kind == ContentKind.Json;
        return IsRestorable(text, original);
    }

    // An import rejects text that looks masked, unless its bytes are in the file.
    private static bool IsRestorable(string text, ReadOnlySpan<byte> original) =>
        original.SequenceEqual(Encoding.UTF8.GetBytes(text))
        && !text.Contains(MaskingRule.Hidden, StringComparison.Ordinal);

    private static void WriteOriginal(string name, string text, ReadOnlySpan<byte> bytes, Utf8JsonWriter to)
    {
        to.WriteBase64String($"{name}Base64", bytes);
        to.WriteString($"{name}Checksum", ExportChecksum.Of(text, bytes));
    }

    private static void WriteFormat(string name, Decoded content, Utf8JsonWriter to)
    {
        // An import can serialize only the first message of a schema, so it must recognize the others.
        if (content.Schema is { } schema)
            to.WriteString(name, schema.Message is null ? nameof(ContentFormat.Schema) : Protobuf + schema.Message);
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
            if (index < originals.Length && originals[index].Value is { } bytes && !IsRestorable(value!, bytes.Span))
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
