using Platform.Connect;
using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>Reads the two members of <c>{"schema":…,"payload":…}</c>, which Connect's JsonConverter writes.</summary>
internal static class EmbeddedSchema
{
    /// <summary>A missing value is NULL, so defaults are not read.</summary>
    private static readonly EnvelopeSchemaReader Reader = new(static (_, _) => Value.Null);

    /// <summary>Returns null unless the record has only a payload and the schema of a struct.</summary>
    public static Schema? TryRead(ReadOnlySpan<byte> record)
    {
        if (record.IndexOf("\"payload\""u8) < 0)
            return null;
        try
        {
            return SchemaOf(Split(record).Schema) is { Fields.Count: > 0 } schema ? schema : null;
        }
        catch (Exception error) when (IsMalformed(error) || LocalRows.IsDataError(error))
        {
            return null;
        }
    }

    /// <summary>Whether the error is one that <see cref="JsonElement"/> throws for unexpected JSON.</summary>
    public static bool IsMalformed(Exception error) =>
        error is JsonException or InvalidOperationException or KeyNotFoundException or FormatException;

    public static (JsonElement Schema, JsonElement Payload) Split(ReadOnlySpan<byte> record)
    {
        var envelope = JsonElement.Parse(record, new() { MaxDepth = ValueLimits.MaxDepth });
        if (envelope.GetPropertyCount() != 2)
            throw new DataMismatchException("the record does not consist of a schema and a payload");
        return (envelope.GetProperty("schema"), envelope.GetProperty("payload"));
    }

    public static Schema SchemaOf(JsonElement json) =>
        Reader.Read(json) ?? throw new DataMismatchException("the embedded schema is null");

    public static Value ValueOf(JsonElement json, Schema schema)
    {
        if (json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined)
            return Value.Null;
        return SchemaRules.KindOf(schema) switch
        {
            ValueKind.Struct => schema.NewStruct([.. schema.Fields.Select(field => MemberOf(json, field))]),
            ValueKind.Array =>
                Value.FromArray([.. json.EnumerateArray().Select(one => ValueOf(one, schema.ValueSchema!))]),
            ValueKind.Map => Value.FromMap([.. EntriesOf(json, schema)]),
            ValueKind.Decimal => DecimalOf(json, schema),
            ValueKind.Date or ValueKind.Time or ValueKind.Timestamp =>
                JavaDate.FromNumber(schema.Logical, json.GetInt64()),
            ValueKind.Integer => (Value)json.GetInt64(),
            // NaN and the infinities are strings.
            ValueKind.Float or ValueKind.Double => Scalars.FromText(SqlType.Double, json.ToString()),
            ValueKind.Boolean => (Value)json.GetBoolean(),
            ValueKind.Bytes => (Value)json.GetBytesFromBase64(),
            _ => (Value)json.GetString(),
        };
    }

    private static Value MemberOf(JsonElement json, SchemaField field) =>
        json.TryGetProperty(field.Name, out var member) ? ValueOf(member, field.Schema) : Value.Null;

    // A map whose keys are not strings is an array of pairs.
    private static IEnumerable<KeyValuePair<Value, Value>> EntriesOf(JsonElement json, Schema schema)
    {
        if (json.ValueKind == JsonValueKind.Object)
            return json.EnumerateObject().Select(entry => EntryOf(entry.Name, entry.Value));
        return json.EnumerateArray().Select(pair => pair.GetArrayLength() == 2
            ? EntryOf(ValueOf(pair[0], schema.KeySchema!), pair[1])
            : throw new DataMismatchException("an entry of a map is not a pair"));

        KeyValuePair<Value, Value> EntryOf(Value key, JsonElement item) => new(key, ValueOf(item, schema.ValueSchema!));
    }

    // With decimal.format=NUMERIC, a decimal is a number. Otherwise it is the unscaled value in Base64.
    private static Value DecimalOf(JsonElement json, Schema schema)
    {
        if (json.ValueKind == JsonValueKind.Number && Scalars.TryParseDecimal(json.GetRawText(), out var number))
            return number;
        SchemaRules.ScaleOf(schema);
        return json.GetBytesFromBase64() is { Length: > 0 and <= BigDecimal.MaxDigits / 2 } bytes
            ? DecimalBytes.Read(schema.DataType, bytes)
            : throw new DataMismatchException("a decimal is empty or too long");
    }
}
