using System.Buffers;
using System.Text;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>
/// A decimal in Avro's JSON encoding is a string of bytes, but people write the number: "100" is both the number 100 and the bytes of
/// 3223600. The reader rejects a string that could be either, and the writer never produces one.
/// </summary>
internal static class DecimalAsBytes
{
    /// <summary>The characters of numbers as people format them. <c>\u00a0</c> is the no-break space that groups digits.</summary>
    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.,+-eE'_ \u00a0%$£¥()");

    public static string? TryRead(DataType type, string text, bool isAlwaysBytes, out Value value)
    {
        var bytes = JsonScalarReader.Latin1Bytes(text);
        value = bytes is { Length: > 0 } && bytes.Length == (type.Size ?? bytes.Length) ? DecimalBytes.Read(type, bytes) : Value.Absent;
        var bytesProblem = value.IsNull ? $"a number, or the {type.Size?.ToString(CultureInfo.InvariantCulture) ?? "Avro"} bytes of a decimal, is expected"
            : ScalarConversion.TryConvert(type, ref value);
        if (isAlwaysBytes || !LooksLikeNumber(text))
            return bytesProblem is null ? null : $"\"{DataMismatchException.Excerpt(text)}\" is not a number, and read as bytes: {bytesProblem}";
        if (bytesProblem is not null || HasDecimalPoint(text))
            return ValueText.TryParse(type, text, out value);
        return $"\"{DataMismatchException.Excerpt(text)}\" could be a number, or Avro's bytes for {value}. Write a number without quotes or "
            + "with a decimal point, such as 100 or \"100.0\"";
    }

    public static void Write(DataType type, BigDecimal value, Utf8JsonWriter to)
    {
        var text = Encoding.Latin1.GetString(DecimalBytes.Write(type, value));
        if (!LooksLikeNumber(text))
            to.WriteStringValue(text);
        else if (type.Size is null)
            to.WriteStringValue((value.Unscaled.Sign < 0 ? '\xff' : '\0') + text); // Sign extension does not change the number.
        else
            to.WriteRawValue(value.ToString());
    }

    private static bool LooksLikeNumber(ReadOnlySpan<char> text) => text.ContainsAnyInRange('0', '9') && !text.ContainsAnyExcept(NumberCharacters);

    private static bool HasDecimalPoint(ReadOnlySpan<char> text)
    {
        var digits = text.StartsWith('-') ? text[1..] : text;
        var point = digits.IndexOf('.');
        return point > 0 && point < digits.Length - 1
            && !digits[..point].ContainsAnyExceptInRange('0', '9') && !digits[(point + 1)..].ContainsAnyExceptInRange('0', '9');
    }
}
