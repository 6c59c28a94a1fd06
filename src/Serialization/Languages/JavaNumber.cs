using System.Numerics;
using System.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Languages;

/// <summary>Numbers as Java prints them. Schemas, source offsets and records must have the same text in both.</summary>
internal static class JavaNumber
{
    /// <summary>The most bytes that <see cref="Write"/> writes.</summary>
    public const int MaxLength = 32;

    /// <summary>Reads what Java's Double.valueOf reads: numbers, NaN, Infinity.</summary>
    public static bool TryParse(string text, out double value) =>
        double.TryParse(text.Trim(), NumberStyles.Float, CultureInfo.InvariantCulture, out value);

    /// <summary>Prints a JSON number: whole numbers as they were written, others as Java's Double.toString.</summary>
    public static string Print(string json) =>
        IsWhole(json) ? json : Print(double.Parse(json, CultureInfo.InvariantCulture));

    /// <summary>Prints a JSON number as versions up to 0.2.0 did, to find the schemas that they stored.
    /// They took the exponent from 17 digits, which made 1.0E-7 of 0.000001.</summary>
    public static string PrintLegacy(string json)
    {
        var value = double.Parse(json, CultureInfo.InvariantCulture);
        if (IsWhole(json) || IsPlain(value) || !double.IsFinite(value))
            return Print(json);
        return Scientific(value < 0, Decompose(value, "R").Digits, Decompose(value, "E16").Exponent);
    }

    /// <summary>Prints a JSON number as Java's BigDecimal does, with all its digits.</summary>
    public static string PrintExact(string json)
    {
        var at = json.AsSpan().IndexOfAny('e', 'E');
        var mantissa = at < 0 ? json : json[..at];
        var exponent = 0;
        if (at < 0 ? !mantissa.Contains('.', StringComparison.Ordinal) : !int.TryParse(
            json.AsSpan(at + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent))
            return json;
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        var scale = (point < 0 ? 0L : mantissa.Length - point - 1) - exponent;
        var digits = mantissa.Replace(".", "", StringComparison.Ordinal).TrimStart('-').TrimStart('0');
        digits = digits.Length == 0 ? "0" : digits;
        var sign = json[0] == '-' && digits != "0" ? "-" : "";
        return sign + (scale == 0 ? digits : WithScale(digits, scale));
    }

    private static string WithScale(string digits, long scale)
    {
        var exponent = digits.Length - 1 - scale;
        if (scale < 0 || exponent < -6)
            return string.Create(CultureInfo.InvariantCulture,
                $"{digits[0]}{(digits.Length > 1 ? "." : "")}{digits[1..]}E{(exponent < 0 ? "" : "+")}{exponent}");
        var padded = digits.PadLeft((int)scale + 1, '0');
        return $"{padded[..^(int)scale]}.{padded[^(int)scale..]}";
    }

    /// <summary>Prints as Double.toString and Float.toString do since Java 19.</summary>
    public static string Print<T>(T value) where T : IBinaryFloatingPointIeee754<T>
    {
        if (IsPlain(value) || !T.IsFinite(value))
            return value.ToString("R", CultureInfo.InvariantCulture) + (T.IsInteger(value) ? ".0" : "");
        var (digits, exponent) = Decompose(value, "R");
        // Java prints the two nearest digits at least, so the smallest double is 4.9E-324 and not 5.0E-324.
        if (digits.Length == 1)
            (digits, exponent) = Decompose(value, "E1");
        var text = Scientific(T.IsNegative(value), digits, exponent);
        if (!T.IsPow2(T.Abs(value)) || T.Parse(text, CultureInfo.InvariantCulture) == value)
            return text;
        // For a few powers of two, such as 2^-25, .NET's shortest digits are those of the next lower double.
        return Scientific(T.IsNegative(value), Decompose(value, "E16").Digits, exponent);
    }

    /// <summary>Prints in UTF-8 and returns the length. A number without an exponent allocates nothing.</summary>
    public static int Write<T>(T value, Span<byte> destination) where T : IBinaryFloatingPointIeee754<T>
    {
        if (!IsPlain(value))
            return Encoding.UTF8.GetBytes(Print(value), destination);
        value.TryFormat(destination, out var length, default, CultureInfo.InvariantCulture);
        if (!T.IsInteger(value))
            return length;
        ".0"u8.CopyTo(destination[length..]);
        return length + 2;
    }

    private static bool IsWhole(string json) => !json.AsSpan().ContainsAny('.', 'e', 'E');

    // Neither Java nor .NET prints an exponent in this range.
    private static bool IsPlain<T>(T value) where T : INumber<T> =>
        Math.Abs(double.CreateTruncating(value)) is 0 or (>= 1e-3 and < 1e7);

    // 123.4 is the digits 1234 with exponent 2.
    private static (string Digits, int Exponent) Decompose<T>(T value, string format) where T : INumber<T>
    {
        var number = BigDecimal.Parse(T.Abs(value).ToString(format, CultureInfo.InvariantCulture));
        var digits = number.Unscaled.ToString(CultureInfo.InvariantCulture);
        return (digits.TrimEnd('0'), digits.Length - 1 - number.Scale);
    }

    private static string Scientific(bool isNegative, string digits, int exponent) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(isNegative ? "-" : "")}{digits[0]}.{digits[1..].PadRight(1, '0')}E{exponent}");
}
