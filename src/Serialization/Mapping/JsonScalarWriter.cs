using System.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>Writes scalars as JSON.</summary>
internal static class JsonScalarWriter
{
    public static void Write(DataType type, Value value, Utf8JsonWriter to, JsonStyle style)
    {
        switch (value.Kind)
        {
            case ValueKind.Absent or ValueKind.Null:
                to.WriteNullValue();
                break;
            case ValueKind.Boolean:
                to.WriteBooleanValue(value.AsBoolean());
                break;
            case ValueKind.Integer or ValueKind.Decimal when type.Kind == DataKind.Decimal:
                WriteDecimal(type, value.AsDecimal(), to, style);
                break;
            case ValueKind.Integer or ValueKind.Decimal when style.QuotesInt64 && type.Kind is DataKind.Int64 or DataKind.UInt64:
                to.WriteStringValue(value.ToString());
                break;
            case ValueKind.Integer:
                to.WriteNumberValue(value.AsInt64());
                break;
            case ValueKind.Decimal:
                to.WriteRawValue(value.ToString(), skipInputValidation: true);
                break;
            case ValueKind.Float when float.IsFinite(value.AsFloat()):
                to.WriteNumberValue(value.AsFloat());
                break;
            case ValueKind.Double when double.IsFinite(value.AsDouble()):
                to.WriteNumberValue(value.AsDouble());
                break;
            case ValueKind.String when style.BytesAsLatin1 && type is { Kind: DataKind.Uuid, Size: not null }:
                to.WriteStringValue(Encoding.Latin1.GetString(Guid.Parse(value.AsString()).ToByteArray(bigEndian: true)));
                break;
            case ValueKind.String:
                to.WriteStringValue(value.AsString());
                break;
            case ValueKind.Bytes when style.BytesAsLatin1:
                to.WriteStringValue(Encoding.Latin1.GetString(value.AsBytes().Span));
                break;
            case ValueKind.Bytes:
                to.WriteBase64StringValue(value.AsBytes().Span);
                break;
            case >= ValueKind.Date and <= ValueKind.LocalTimestamp when type.IsCounted && (style.TimesAsNumbers || !value.IsInCalendar):
                to.WriteNumberValue(value.Kind == ValueKind.Date ? value.AsDays() : (long)value.ToUnits(type.Unit));
                break;
            default:
                to.WriteStringValue(value.ToString());
                break;
        }
    }

    private static void WriteDecimal(DataType type, BigDecimal value, Utf8JsonWriter to, JsonStyle style)
    {
        if (style.DecimalsAsBytes && type.Scale is { } scale && value.TryRescale(scale, out var stored))
            DecimalAsBytes.Write(type, stored, to);
        else if (style.QuotesDecimals)
            to.WriteStringValue(value.ToString());
        else
            to.WriteRawValue(value.ToString(), skipInputValidation: true);
    }
}
