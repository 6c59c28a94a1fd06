using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Export;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Writing;

/// <summary>One record in the format of <see cref="JsonExport"/>.</summary>
/// <param name="Draft">Its content, with the original partition and timestamp.</param>
/// <param name="Offset">Its original offset; null if the file has none.</param>
/// <param name="IsCommitted">False if its transaction was aborted or still open.</param>
internal sealed record ExportedRecord(RecordDraft Draft, long? Offset, bool IsCommitted)
{
    /// <summary>Whether the key or the value was decoded with a schema and has its original bytes.</summary>
    public bool HasSchemaId { get; private init; }

    /// <summary>Whether the value is not a tombstone and has no schema.</summary>
    public bool HasPlainValue { get; private init; }

    /// <exception cref="DraftException">The record is incomplete, masked or ambiguous.</exception>
    public static ExportedRecord Read(JsonElement record, string topic, string place, bool usesTopicSchemas)
    {
        if (record.ValueKind != JsonValueKind.Object
            || (Field(record, "value") ?? Field(record, "valueBase64")) is null)
            throw new DraftException("expected an object with a value or valueBase64 field, as in an export.");
        if (Field(record, JsonExport.MaskedField) is { ValueKind: not (JsonValueKind.False or JsonValueKind.Null) })
            throw new DraftException("it was exported with masked data, so the original is not in the file.");

        var key = Content(record, "key", topic, usesTopicSchemas);
        var value = Content(record, "value", topic, usesTopicSchemas);
        var headers = Headers(record);
        // Deserializers prefer a schema id in a header, and the import writes a new id in front of the data.
        headers.RemoveAll(header => (header.Key == SchemaTag.KeyHeader && key.As == WriteAs.Schema)
            || (header.Key == SchemaTag.ValueHeader && value.As == WriteAs.Schema));
        var draft = new RecordDraft(key, value)
        {
            Headers = headers,
            Place = place,
            Partition = (int?)Number(record, "partition", int.MaxValue),
            TimestampMs = Number(record, "timestamp", long.MaxValue),
        };
        return new ExportedRecord(draft, Number(record, "offset", long.MaxValue), Text(record, "transaction") is null)
        {
            HasSchemaId = (key.As == WriteAs.Hex && IsDecodedBySchema(record, "key"))
                || (value.As == WriteAs.Hex && IsDecodedBySchema(record, "value")),
            HasPlainValue = value is { Text: not null, As: not WriteAs.Schema } && !IsDecodedBySchema(record, "value"),
        };
    }

    private static bool IsDecodedBySchema(JsonElement record, string part) =>
        Field(record, part) is not null && Text(record, $"{part}Format") is { } format
        && (format == nameof(WriteAs.Schema) || format.StartsWith(JsonExport.Protobuf, StringComparison.Ordinal));

    private static TypedContent Content(JsonElement record, string part, string topic, bool usesTopicSchemas)
    {
        if (Bytes(record, part, prefix: "") is { } bytes && !(usesTopicSchemas && IsDecodedBySchema(record, part)))
            return TypedContent.Of(bytes);
        if (Field(record, part) is not { } content)
            return new TypedContent(null);
        // With a format, null is the content of a nullable schema and not a tombstone.
        if (content.ValueKind == JsonValueKind.Null && Text(record, $"{part}Format") is null)
            return new TypedContent(null);

        var format = Format(record, part, content.ValueKind);
        var isText = content.ValueKind == JsonValueKind.String && format is not (WriteAs.Schema or WriteAs.Json);
        var text = isText ? content.GetString()! : RecordJson.Compact(content);
        ContentCopy.RejectMask(part, text);
        return new TypedContent(text, format, $"{topic}-{part}");
    }

    private static WriteAs Format(JsonElement record, string part, JsonValueKind kind)
    {
        const string Choices = "Json, Schema, Int32, Int64, Double or Uuid";
        if (Text(record, $"{part}Format") is not { } name)
        {
            return kind switch
            {
                JsonValueKind.String => WriteAs.Text,
                JsonValueKind.Object or JsonValueKind.Array => WriteAs.Json,
                _ => throw new DraftException($"the type of the {part} is ambiguous. Set {part}Format to {Choices}."),
            };
        }
        if (Enum.TryParse<WriteAs>(name, ignoreCase: true, out var format) && format <= WriteAs.Uuid && format >= 0)
            return format;
        throw new DraftException($"a {part} with the format '{name}' cannot be imported. Supported are {Choices}.");
    }

    private static List<RecordHeader> Headers(JsonElement record)
    {
        if (Field(record, "headers") is not { ValueKind: not JsonValueKind.Null } headers)
            return [];
        if (headers.ValueKind != JsonValueKind.Array
            || headers.EnumerateArray().Any(static header => header.ValueKind != JsonValueKind.Object))
            throw new DraftException("""headers must be an array such as [{"name":"source","value":"shop"}].""");
        return [.. headers.EnumerateArray().Select(Header)];
    }

    private static RecordHeader Header(JsonElement header)
    {
        var name = Text(header, "name", "a header's ") ?? throw new DraftException("a header has no name.");
        var prefix = $"header {name}: ";
        if (name.Contains('\uFFFD', StringComparison.Ordinal))
            throw new DraftException($"{prefix}the export has replaced invalid UTF-8 in the name. Rename the header.");
        if (Bytes(header, "value", prefix) is { } bytes)
            return new RecordHeader(name, bytes);
        if (Text(header, "value", prefix) is not { } text)
            return new RecordHeader(name, null);
        ContentCopy.RejectMask($"header {name}", text);
        return new RecordHeader(name, Encoding.UTF8.GetBytes(text));
    }

    // A record without a timestamp is exported with -1.
    private static long? Number(JsonElement record, string name, long max)
    {
        if (Field(record, name) is not { ValueKind: not JsonValueKind.Null } field)
            return null;
        if (field.ValueKind != JsonValueKind.Number || !field.TryGetDecimal(out var number)
            || !decimal.IsInteger(number) || number < -1 || number > max)
            throw new DraftException($"the {name} must be a non-negative integer.");
        return number < 0 ? null : (long)number;
    }

    private static byte[]? Bytes(JsonElement owner, string part, string prefix)
    {
        var name = $"{part}Base64";
        if (Field(owner, name) is not { } field)
            return null;
        if (field.ValueKind != JsonValueKind.String || !field.TryGetBytesFromBase64(out var bytes))
            throw new DraftException($"{prefix}{name} is not valid Base64.");
        if (Field(owner, part) is { } content && !Agrees(content, bytes, Text(owner, $"{part}Checksum", prefix)))
            throw new DraftException($"{prefix}{part} and {name} disagree. Remove the one that you do not want.");
        return bytes;
    }

    private static bool Agrees(JsonElement content, byte[] bytes, string? checksum)
    {
        var text = ExportChecksum.TextOf(content);
        return checksum == ExportChecksum.Of(text, bytes)
            || (content.ValueKind != JsonValueKind.Null && bytes.AsSpan().SequenceEqual(Encoding.UTF8.GetBytes(text)));
    }

    private static string? Text(JsonElement owner, string name, string prefix = "") => Field(owner, name) switch
    {
        null or { ValueKind: JsonValueKind.Null } => null,
        { ValueKind: JsonValueKind.String } text => text.GetString(),
        _ => throw new DraftException($"{prefix}{name} must be a string."),
    };

    private static JsonElement? Field(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var field) ? field : null;
}
