using Platform.Serialization.Values;

namespace Platform.Serialization.Text;

/// <summary>Parses the text form of a scalar: a JSON string, a map key, a CSV cell or a command-line argument.</summary>
internal static class ValueText
{
    /// <summary>Returns null if the text is a value of the type, otherwise the reason why it is not.</summary>
    public static string? TryParse(DataType type, string text, out Value value)
    {
        value = type.Kind switch
        {
            DataKind.Any or DataKind.String or DataKind.Uuid => text,
            DataKind.Enum => ParseSymbol(type, text),
            DataKind.Boolean => bool.TryParse(text, out var flag) ? flag : Value.Absent,
            DataKind.Float or DataKind.Double => ParseFloatingPoint(type, text),
            >= DataKind.Int32 and <= DataKind.Decimal => BigDecimal.TryParse(text, out var number) ? number : Value.Absent,
            DataKind.Bytes => Base64Text.TryDecode(text, out var bytes) ? bytes : Value.Absent,
            DataKind.Date => TimeText.TryParseDate(text, out var date) ? date : Value.Absent,
            DataKind.Time => TimeText.TryParseTime(text, out var time) ? Value.FromTimeOfDay(time) : Value.Absent,
            DataKind.Timestamp or DataKind.LocalTimestamp => ParseTimestamp(type, text),
            DataKind.Duration => TimeText.TryParseDuration(text, out var duration) ? duration : Value.Absent,
            _ => Value.Absent,
        };
        if (value.Kind == ValueKind.Absent)
            return $"{Describe(type)} is expected, not \"{DataMismatchException.Excerpt(text)}\"";
        return type.Kind == DataKind.Any ? null : ScalarConversion.TryConvert(type, ref value);
    }

    /// <summary>Describes the accepted formats, as the subject of "is expected".</summary>
    public static string Describe(DataType type) => type.Kind switch
    {
        DataKind.Date => TimeText.DateFormats,
        DataKind.Time => TimeText.TimeFormats,
        DataKind.Timestamp => type.AssumesUtc ? TimeText.TimestampFormats : TimeText.ZonedFormats,
        DataKind.LocalTimestamp => TimeText.LocalFormats,
        DataKind.Duration => TimeText.DurationFormats,
        DataKind.Bytes => "base64 text",
        DataKind.Float or DataKind.Double => $"a number in the range of a {type}, such as 1234.5,",
        _ => ScalarConversion.Describe(type),
    };

    /// <summary>Rounds to the nearest floating-point number. A number that would become infinite or zero is out of range.</summary>
    public static Value ParseFloatingPoint(DataType type, string text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            return Value.Absent;
        // Parsed again, because rounding to a double first can give another float.
        var value = type.Kind == DataKind.Float ? (Value)float.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture) : (Value)number;
        if (value.AsDouble() != 0 && !double.IsInfinity(value.AsDouble()))
            return value;
        var exponentAt = text.AsSpan().IndexOfAny('e', 'E');
        return text.AsSpan(0, exponentAt < 0 ? text.Length : exponentAt).ContainsAnyInRange('1', '9') ? Value.Absent : value;
    }

    private static Value ParseSymbol(DataType type, string text) =>
        type.IsOpen && int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? (Value)(long)number : text;

    private static Value ParseTimestamp(DataType type, string text)
    {
        if (!TimeText.TryParseTimestamp(text, out var time, out var hasZone))
            return Value.Absent;
        if (type.Kind == DataKind.LocalTimestamp)
            return hasZone ? Value.Absent : Value.FromLocalTimestamp(time);
        return hasZone || type.AssumesUtc ? time : Value.Absent;
    }
}
