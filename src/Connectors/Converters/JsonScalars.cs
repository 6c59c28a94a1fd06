using System.Text;
using System.Text.Json;
using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Platform.Serialization.Text;

namespace Platform.Connectors.Converters;

/// <summary>Reads numbers, booleans, binary data and logical types from JSON.</summary>
internal static class JsonScalars
{
    // Bounds the cost of testing whether a number such as 1.0 or 1e3 is whole.
    private const int MaxIntegerDigits = 40;

    public static Value Read(JsonLayout layout, ref Utf8JsonReader reader)
    {
        var value = reader.TokenType switch
        {
            JsonTokenType.Number => ReadNumber(layout, ref reader),
            JsonTokenType.String => ReadString(layout, ref reader),
            JsonTokenType.True or JsonTokenType.False when layout.Kind == ValueKind.Boolean => reader.GetBoolean(),
            _ => Value.Absent,
        };
        if (value.Kind != ValueKind.Absent)
            return value;
        var found = reader.TokenType.ToString().Replace("Start", "", StringComparison.Ordinal).ToLowerInvariant();
        throw new DataException($"The JSON {found}{SchemaRules.Where(layout.Field)} is not a valid {SchemaRules.NameOf(layout.Schema)}. "
            + "Correct the record or its schema.");
    }

    public static Value ReadSchemalessNumber(ref Utf8JsonReader reader)
    {
        if (reader.TryGetInt64(out var integer))
            return integer;
        if (reader.ValueSpan.IndexOfAny(".eE"u8) >= 0 && reader.TryGetDouble(out var real) && double.IsFinite(real))
            return real;
        throw new DataException("A JSON number is out of range for INT64 or FLOAT64. Write it as a string, or use a schema with a Decimal.");
    }

    private static Value ReadNumber(JsonLayout layout, ref Utf8JsonReader reader) => layout.Kind switch
    {
        ValueKind.Integer when TryReadInteger(ref reader, out var integer) && SchemaRules.IsInRange(layout.Schema.Type, integer) => (Value)integer,
        ValueKind.Double when reader.TryGetDouble(out var real) && double.IsFinite(real) => (Value)real,
        ValueKind.Float when reader.TryGetSingle(out var real) && float.IsFinite(real) => (Value)real,
        ValueKind.Decimal when BigDecimal.TryParse(Encoding.UTF8.GetString(reader.ValueSpan), out var number) => number,
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp when reader.TryGetInt64(out var count) => JavaDate.FromNumber(layout.Schema.Logical, count),
        _ => Value.Absent,
    };

    private static bool TryReadInteger(ref Utf8JsonReader reader, out long integer)
    {
        if (reader.TryGetInt64(out integer))
            return true;
        if (reader.ValueSpan.Length > MaxIntegerDigits || !BigDecimal.TryParse(Encoding.UTF8.GetString(reader.ValueSpan), out var number))
            return false;
        if (number.Scale < -MaxIntegerDigits || !number.TryRescale(0, out var whole) || whole.Unscaled.GetBitLength() >= 64)
            return false;
        integer = (long)whole.Unscaled;
        return true;
    }

    private static Value ReadString(JsonLayout layout, ref Utf8JsonReader reader)
    {
        if (layout.Kind is ValueKind.Float or ValueKind.Double && reader.GetString() is ("NaN" or "Infinity" or "-Infinity") and var text)
        {
            var real = double.Parse(text, CultureInfo.InvariantCulture);
            return layout.Kind == ValueKind.Float ? (Value)(float)real : (Value)real;
        }
        if (layout.Kind is not (ValueKind.Bytes or ValueKind.Decimal))
            return Value.Absent;
        if (!reader.TryGetBytesFromBase64(out var bytes) && !Base64Text.TryDecode(reader.GetString()!, out bytes))
            return Value.Absent;
        if (layout.Kind == ValueKind.Bytes)
            return bytes;
        return bytes.Length is 0 or > BigDecimal.MaxDigits / 2 ? Value.Absent : DecimalBytes.Read(layout.Schema.DataType, bytes);
    }
}
