using System.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Languages;

/// <summary>
/// Numbers as Java prints them, because the stored text of a schema must equal that of other registries.
/// </summary>
internal static class JavaNumber
{
    /// <summary>Reads what Java's Double.valueOf reads: numbers, NaN, Infinity.</summary>
    public static bool TryParse(string text, out double value) =>
        double.TryParse(text.Trim(), NumberStyles.Float, CultureInfo.InvariantCulture, out value);

    /// <summary>Prints a JSON number: whole numbers as they were written, others as Java's Double.toString.</summary>
    public static string Print(string json) =>
        json.AsSpan().IndexOfAny('.', 'e', 'E') < 0 ? json : Print(double.Parse(json, CultureInfo.InvariantCulture));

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

    /// <summary>
    /// Java's form: plain between 0.001 and ten million, otherwise d.dddEn; always with a decimal point.
    /// </summary>
    public static string Print(double value)
    {
        if (value == 0)
            return double.IsNegative(value) ? "-0.0" : "0.0";
        if (!double.IsFinite(value))
            return value.ToString(CultureInfo.InvariantCulture);
        var (digits, exponent) = Decompose(Math.Abs(value));
        var text = new StringBuilder();
        if (value < 0)
            text.Append('-');
        if (exponent is < -3 or >= 7)
            return AppendWithPoint(text, digits, 1).Append('E').Append(exponent).ToString();
        if (exponent >= 0)
            return AppendWithPoint(text, digits, exponent + 1).ToString();
        return text.Append("0.").Append('0', -exponent - 1).Append(digits).ToString();
    }

    // 123.4 is the digits 1234 with exponent 2.
    private static (string Digits, int Exponent) Decompose(double value)
    {
        var shortest = BigDecimal.Parse(value.ToString("R", CultureInfo.InvariantCulture));
        var digits = shortest.Unscaled.ToString(CultureInfo.InvariantCulture);
        return (digits.TrimEnd('0'), digits.Length - 1 - shortest.Scale);
    }

    private static StringBuilder AppendWithPoint(StringBuilder text, string digits, int whole)
    {
        if (digits.Length <= whole)
            return text.Append(digits).Append('0', whole - digits.Length).Append(".0");
        return text.Append(digits, 0, whole).Append('.').Append(digits, whole, digits.Length - whole);
    }
}
