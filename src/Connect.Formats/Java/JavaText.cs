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
        ValueKind.Float => JavaNumber.Print(value.AsFloat()),
        ValueKind.Double => JavaNumber.Print(value.AsDouble()),
        ValueKind.Decimal => JavaNumber.PrintExact(value.AsDecimal().ToString()),
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => JavaDate.ToText(value),
        ValueKind.Array or ValueKind.Map or ValueKind.Struct => Append(new StringBuilder(), value).ToString(),
        _ => value.ToString(),
    };

    /// <summary>The double that has the same shortest digits as the float.</summary>
    public static double Widen(float value) => double.Parse(value.ToString("R", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);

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
