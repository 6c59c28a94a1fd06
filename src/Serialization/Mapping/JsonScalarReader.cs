using System.Text;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>Reads scalars from JSON. A mismatch is returned instead of thrown, because unions try one branch after another.</summary>
internal static class JsonScalarReader
{
    private const int UuidBytes = 16;

    /// <summary>Returns null if the JSON is a value of the type, otherwise the reason why it is not.</summary>
    public static string? TryRead(DataType type, JsonElement json, JsonStyle style, out Value value)
    {
        value = Value.Null;
        switch (json.ValueKind)
        {
            case JsonValueKind.String:
                return TryReadString(type, json, style, out value);
            case JsonValueKind.Number:
                return TryReadNumber(type, json, out value);
            case JsonValueKind.True or JsonValueKind.False when type.Kind is DataKind.Boolean or DataKind.Any:
                value = json.GetBoolean();
                return null;
            case JsonValueKind.Null when type.Kind is DataKind.Null or DataKind.Any:
                return null;
            default:
                return Mismatch(type, json);
        }
    }

    public static string Mismatch(DataType type, JsonElement json) => $"{ValueText.Describe(type)} is expected, not {Show(json)}";

    public static string Show(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        JsonValueKind.Undefined => "a missing value",
        _ => DataMismatchException.Excerpt(json.GetRawText()),
    };

    /// <summary>Gets the bytes of a string with one character for each byte, or null if a character is above U+00FF.</summary>
    public static byte[]? Latin1Bytes(string text) => text.AsSpan().ContainsAnyExceptInRange('\0', '\xff') ? null : Encoding.Latin1.GetBytes(text);

    private static string? TryReadString(DataType type, JsonElement json, JsonStyle style, out Value value)
    {
        var text = json.GetString()!;
        value = text;
        switch (type.Kind)
        {
            case DataKind.String or DataKind.Any:
                return null;
            case DataKind.Decimal when style.DecimalsAsBytes:
                return DecimalAsBytes.TryRead(type, text, style.IsLiteral, out value);
            case DataKind.Bytes when style.BytesAsLatin1:
                value = Latin1Bytes(text);
                return value.IsNull ? $"text of characters up to \\u00ff is expected, not {Show(json)}" : ScalarConversion.TryConvert(type, ref value);
            case DataKind.Uuid when style.BytesAsLatin1 && type.Size == UuidBytes && Latin1Bytes(text) is { Length: UuidBytes } bytes:
                value = new Guid(bytes, bigEndian: true).ToString();
                return null;
            case DataKind.Uuid when style.IsLiteral && type.Size is null:
                return null;
            case DataKind.Boolean:
            case >= DataKind.Int32 and <= DataKind.Decimal when !MayBeQuoted(type, text, style):
                return Mismatch(type, json);
            default:
                return ValueText.TryParse(type, text, out value);
        }
    }

    // Avro's encoding quotes only the numbers that JSON cannot express.
    private static bool MayBeQuoted(DataType type, string text, JsonStyle style)
    {
        if (type.Kind is DataKind.Float or DataKind.Double && text is "NaN" or "Infinity" or "-Infinity")
            return true;
        return !style.IsLiteral && !style.NamesUnionBranches;
    }

    private static string? TryReadNumber(DataType type, JsonElement json, out Value value)
    {
        if (type.Kind is DataKind.Float or DataKind.Double)
        {
            value = ReadFloatingPoint(type, json);
            return value.IsNull ? Mismatch(type, json) : null;
        }
        value = Value.Null;
        if (json.TryGetInt64(out var integer))
            value = integer;
        else if (BigDecimal.TryParse(json.GetRawText(), out var number))
            value = number;
        else
            return $"the number {Show(json)} exceeds the limit of {BigDecimal.MaxDigits} digits";
        if (type.Kind == DataKind.Any)
            return null;
        if (value.Kind == ValueKind.Integer && type.IsCounted)
            value = TimeFromNumber(type, integer);
        else if (type.Kind is >= DataKind.Date and <= DataKind.Duration)
            return Mismatch(type, json);
        return ScalarConversion.TryConvert(type, ref value);
    }

    private static Value ReadFloatingPoint(DataType type, JsonElement json)
    {
        if (type.Kind == DataKind.Double && json.TryGetDouble(out var number) && double.IsNormal(number))
            return number;
        if (type.Kind == DataKind.Float && json.TryGetSingle(out var single) && float.IsNormal(single))
            return single;
        return ValueText.ParseFloatingPoint(type, json.GetRawText());
    }

    private static Value TimeFromNumber(DataType type, long count) => type.Kind switch
    {
        DataKind.Date => count is >= int.MinValue and <= int.MaxValue ? Value.FromDays((int)count) : count,
        DataKind.Time => Value.FromUnits(ValueKind.Time, count, type.Unit),
        DataKind.Timestamp => Value.FromUnits(ValueKind.Timestamp, count, type.Unit),
        _ => Value.FromUnits(ValueKind.LocalTimestamp, count, type.Unit),
    };
}
