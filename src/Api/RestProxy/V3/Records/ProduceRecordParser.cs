using Platform.Api.Http;
using Platform.Api.Serialization;
using Platform.Protocol.Compression;
using Platform.Protocol.Records;
using Platform.Serialization.Schemas;
using Platform.Serialization.Text;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>Key or value as it is written to Kafka; null bytes are Kafka's null.</summary>
/// <param name="Type">BINARY, STRING, JSON, or the type of its schema.</param>
/// <param name="Bytes">What is written; not there yet while <paramref name="Pending"/> is.</param>
/// <param name="Pending">Data whose schema is still to be found.</param>
/// <param name="Schema">The schema that it was written with.</param>
internal readonly record struct RecordPart(
    string Type, ReadOnlyMemory<byte>? Bytes, SchemaData? Pending = null, StoredSchema? Schema = null)
{
    /// <summary>Whose memory the bytes are; null when they are an array of their own.</summary>
    public PooledBuffer? Owner { get; init; }
}

/// <summary>What the answer tells of a key or value.</summary>
/// <param name="Type">As <see cref="RecordPart.Type"/>.</param>
/// <param name="Size">Bytes that are written.</param>
/// <param name="Schema">The schema that it was written with.</param>
internal readonly record struct PartSummary(string Type, int Size, StoredSchema? Schema)
{
    public static PartSummary? Of(in RecordPart? part) =>
        part is { } one ? new PartSummary(one.Type, one.Bytes?.Length ?? 0, one.Schema) : null;
}

/// <summary>A record of a request, ready to be sent. Key or value may be missing altogether.</summary>
internal readonly record struct ParsedRecord(
    int? Partition, RecordHeader[] Headers, RecordPart? Key, RecordPart? Value, long? TimestampMs)
{
    /// <summary>True while the schema of key or value is still to be found.</summary>
    public bool IsPending => Key?.Pending is not null || Value?.Pending is not null;

    /// <summary>Encodes the key and the value that have a schema.</summary>
    public async ValueTask<ParsedRecord> EncodeAsync(
        SchemaSerializer serializer, string topic, bool isTyped, CancellationToken cancellation)
    {
        var record = this;
        if (Key?.Pending is { } key)
            record = record with { Key = await key.SerializeAsync(serializer, topic, "key", isTyped, cancellation) };
        if (Value?.Pending is { } value)
            record = record with { Value = await value.SerializeAsync(serializer, topic, "value", isTyped, cancellation) };
        return record;
    }

    /// <summary>Gives the memory of key and value back, once, when nobody reads them any longer. Who never does leaves it to the
    /// garbage collector.</summary>
    public void Release()
    {
        Key?.Owner?.Dispose();
        Value?.Owner?.Dispose();
    }
}

/// <summary>
/// Turns one JSON object of a request into a record. Hot path: no reflection, no intermediate objects.
/// </summary>
internal static class ProduceRecordParser
{
    /// <summary>Headers of one record.</summary>
    public const int MaxHeaders = 1_000;

    [Flags]
    private enum Fields
    {
        Ignored = 0,
        Besides = 1,
        Value = 2,
        Key = 4,
        Partition = 8,
        Headers = 16,
        Timestamp = 32,
    }

    /// <summary>Reads a record.</summary>
    /// <exception cref="ProblemException">422, with the field that is wrong and why.</exception>
    /// <param name="json">The object.</param>
    /// <param name="besides">A member that is not the record's own and is passed over, or null.</param>
    public static ParsedRecord Parse(JsonElement json, string? besides = null)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw ProblemException.WrongBody($"A record must be a JSON object, not {json.ValueKind}.");
        var record = new ParsedRecord(null, [], null, null, null);
        Fields given = 0;
        foreach (var member in json.EnumerateObject())
        {
            var field = FieldOf(member, besides);
            if ((given & field) != 0)
                throw JsonBody.Repeated(member.Name);
            given |= field;
            if (member.Value.ValueKind == JsonValueKind.Null)
                continue;
            record = field switch
            {
                Fields.Value => record with { Value = Part("value", member.Value) },
                Fields.Key => record with { Key = Part("key", member.Value) },
                Fields.Partition => record with { Partition = Partition(member.Value) },
                Fields.Headers => record with { Headers = Headers(member.Value) },
                Fields.Timestamp => record with { TimestampMs = Timestamp(member.Value) },
                _ => record,
            };
        }
        return record;
    }

    private static Fields FieldOf(in JsonProperty member, string? besides) =>
        member.NameEquals("value"u8) ? Fields.Value
        : member.NameEquals("key"u8) ? Fields.Key
        : member.NameEquals("partition_id"u8) ? Fields.Partition
        : member.NameEquals("headers"u8) ? Fields.Headers
        : member.NameEquals("timestamp"u8) ? Fields.Timestamp
        : besides is not null && member.NameEquals(besides) ? Fields.Besides
        : IsAssignedByBroker(member) ? Fields.Ignored
        : throw Unrecognized(member.Name);

    // A consumed record has these members too, and can be produced again unchanged.
    private static bool IsAssignedByBroker(in JsonProperty member) =>
        member.NameEquals("topic_name"u8) || member.NameEquals("offset"u8) || member.NameEquals("timestamp_type"u8);

    private static int Partition(JsonElement value) =>
        value.TryGetNumber(out var partition) && partition >= 0 ? partition
            : throw ProblemException.Invalid($"partition_id: {value.GetRawText()} is not a partition number.");

    private static long Timestamp(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.String && TimeText.TryParseTimestamp(value.GetString()!, out var time))
            return time.ToUnixTimeMilliseconds();
        throw ProblemException.Invalid($"timestamp: {value.GetRawText()} is not {TimeText.TimestampFormats}.");
    }

    private static RecordHeader[] Headers(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Array)
            throw ProblemException.Invalid("headers: an array is expected.");
        if (value.GetArrayLength() > MaxHeaders)
            throw ProblemException.Invalid($"headers: more than the limit of {MaxHeaders} for one record.");
        var headers = new RecordHeader[value.GetArrayLength()];
        var count = 0;
        foreach (var header in value.EnumerateArray())
            headers[count++] = Header(header);
        return headers;
    }

    private static RecordHeader Header(JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty("name", out var name)
            || name.ValueKind != JsonValueKind.String)
            throw ProblemException.Invalid("headers: each header must be an object with a \"name\" and a base64 \"value\".");
        foreach (var member in value.EnumerateObject())
        {
            if (!member.NameEquals("name"u8) && !member.NameEquals("value"u8))
                throw Unrecognized(member.Name);
        }
        var hasValue = value.TryGetProperty("value", out var data);
        if (value.GetPropertyCount() > (hasValue ? 2 : 1))
            throw ProblemException.Invalid("headers: a name or value is given twice.");
        var bytes = hasValue && data.ValueKind != JsonValueKind.Null ? Base64("headers", data) : null;
        return new RecordHeader(name.GetString()!, bytes);
    }

    private static RecordPart Part(string field, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Object)
            throw ProblemException.WrongBody($"{field}: an object with \"type\" and \"data\" is expected.");
        string? type = null;
        JsonElement data = default;
        SchemaChoice? choice = null;
        foreach (var member in value.EnumerateObject())
        {
            if (member.NameEquals("type"u8))
                type = type is null ? Type(field, member.Value) : throw JsonBody.Repeated(member.Name);
            else if (member.NameEquals("data"u8))
                data = data.ValueKind == JsonValueKind.Undefined ? member.Value : throw JsonBody.Repeated(member.Name);
            else if (member.Value.ValueKind == JsonValueKind.Null && (member.NameEquals("raw"u8) || member.NameEquals("error"u8)))
                continue;
            else if (!IsSchemaField(member.Name))
                return RawPart(field, value) ?? throw Unrecognized(member.Name);
            else if (member.Value.ValueKind != JsonValueKind.Null)
                (choice ??= new SchemaChoice(field)).Set(member.Name, member.Value);
        }
        var plain = type is "STRING" or "JSON" or "BINARY" ? type : type?.ToUpperInvariant();
        var isPlain = plain is "BINARY" or "STRING" or "JSON";
        if (isPlain && choice is not null)
            throw ProblemException.Invalid($"{field}: the type {type} has no schema; omit the schema fields.");
        return isPlain ? PlainData.Encode(field, plain!, data) : (choice ?? new SchemaChoice(field)).Pending(type, data);
    }

    // A consumed key or value has "raw" if its bytes cannot be restored from "data". Its other members only describe those bytes.
    private static RecordPart? RawPart(string field, JsonElement value)
    {
        if (!value.TryGetProperty("raw"u8, out var raw) || raw.ValueKind == JsonValueKind.Null)
            return null;
        foreach (var member in value.EnumerateObject())
        {
            if (member.NameEquals("data"u8) && member.Value.ValueKind != JsonValueKind.Null)
                throw ProblemException.Invalid($"{field}: data and raw are mutually exclusive. Remove raw to write data.");
            if (member.Name is not ("raw" or "data" or "error" or "type" or "schema_id" or "message"))
                throw Unrecognized(member.Name);
        }
        return PlainData.Encode($"{field}.raw", "BINARY", raw);
    }

    // Most records name one of these three, so that no text needs to be made for it.
    private static string? Type(string field, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.String)
        {
            if (value.ValueEquals("STRING"u8))
                return "STRING";
            if (value.ValueEquals("JSON"u8))
                return "JSON";
            if (value.ValueEquals("BINARY"u8))
                return "BINARY";
        }
        return value.ValueKind is JsonValueKind.String or JsonValueKind.Null ? value.GetString()
            : throw ProblemException.Invalid($"{field}.type: {value.GetRawText()} is not a string.");
    }

    private static byte[] Base64(string field, JsonElement data) =>
        Base64Text.TryDecode(data, out var bytes) ? bytes
            : throw ProblemException.Invalid($"{field}: binary data must be base64 text.");

    private static bool IsSchemaField(string name) =>
        name is "subject" or "subject_name_strategy" or "schema_id" or "schema_version" or "schema" or "message";

    private static ProblemException Unrecognized(string field) => ProblemException.WrongBody($"Unrecognized field: {field}");
}
