using System.Text;
using Platform.Serialization.Languages;

namespace Platform.Connect.Java;

/// <summary>Prints values as Java's toString does.</summary>
internal static class JavaText
{
    /// <summary>Binary data is printed in base64, because Java prints only the identity of the array.</summary>
    public static string Of(Value value) => value.Kind switch
    {
        ValueKind.String => value.AsString(),
        ValueKind.Float => Of(value.AsFloat()),
        ValueKind.Double => Of(value.AsDouble()),
        ValueKind.Decimal => JavaNumber.PrintExact(value.AsDecimal().ToString()),
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => JavaDate.ToText(value),
        ValueKind.Array or ValueKind.Map or ValueKind.Struct => Append(new StringBuilder(), value).ToString(),
        _ => value.ToString(),
    };

    public static string Of(float value) => Of(Widen(value));

    public static string Of(double value) => FromShortest(value.ToString("R", CultureInfo.InvariantCulture), double.IsFinite(value));

    /// <summary>Whether Java prints the number without an exponent. .NET then prints the same digits, except for a final ".0".</summary>
    public static bool IsPlain(double value) => Math.Abs(value) is 0 or (>= 1e-3 and < 1e7);

    /// <summary>The double that has the same shortest digits as the float.</summary>
    public static double Widen(float value) => double.Parse(value.ToString("R", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

    private static string FromShortest(string shortest, bool isFinite)
    {
        if (!isFinite)
            return shortest;
        var number = BigDecimal.Parse(shortest);
        var exponent = number.Precision - 1 - number.Scale;
        if (number.Unscaled.IsZero || exponent is >= -3 and < 7)
            return number.Scale == 0 ? shortest + ".0" : shortest;
        var digits = number.Unscaled.ToString(CultureInfo.InvariantCulture).TrimEnd('0');
        var point = number.Unscaled.Sign < 0 ? 2 : 1;
        return string.Create(CultureInfo.InvariantCulture, $"{digits[..point]}.{(digits.Length > point ? digits[point..] : "0")}E{exponent}");
    }

    private static StringBuilder Append(StringBuilder text, Value value)
    {
        var separator = "";
        switch (value.Kind)
        {
            case ValueKind.Array:
                text.Append('[');
                foreach (var item in value.AsArray().Span)
                {
                    Append(text.Append(separator), item);
                    separator = ", ";
                }
                return text.Append(']');
            case ValueKind.Map:
                text.Append('{');
                foreach (var (key, item) in value.AsMap().Span)
                {
                    Append(Append(text.Append(separator), key).Append('='), item);
                    separator = ", ";
                }
                return text.Append('}');
            case ValueKind.Struct:
                text.Append("Struct{");
                foreach (var (name, item) in value.AsStruct().ToEntries().Where(field => !field.Value.IsNull))
                {
                    Append(text.Append(separator).Append(name.AsString()).Append('='), item);
                    separator = ",";
                }
                return text.Append('}');
            default:
                return text.Append(Of(value));
        }
    }
}
