using System.Numerics;

namespace Platform.Serialization.Values;

/// <summary>Converts a scalar to the form that a type stores. A conversion is exact, or it fails.</summary>
internal static class ScalarConversion
{
    private const int MaxIntegerDigits = 20;

    /// <exception cref="DataMismatchException">The value does not fit the type.</exception>
    public static Value Convert(DataType type, Value value) =>
        TryConvert(type, ref value) is { } problem ? throw new DataMismatchException(problem) : value;

    /// <summary>Returns null if the value was converted, otherwise the reason why it does not fit.</summary>
    public static string? TryConvert(DataType type, ref Value value) => (type.Kind, value.Kind) switch
    {
        (DataKind.Null, ValueKind.Null or ValueKind.Absent) => null,
        (DataKind.Boolean, ValueKind.Boolean) or (DataKind.String, ValueKind.String) or (DataKind.Int64, ValueKind.Integer) => null,
        (DataKind.Float, ValueKind.Float) or (DataKind.Double, ValueKind.Double) => null,
        (DataKind.Date, ValueKind.Date) or (DataKind.Duration, ValueKind.Duration) => null,
        (DataKind.Int32 or DataKind.Int64 or DataKind.UInt32 or DataKind.UInt64, ValueKind.Integer or ValueKind.Decimal) => ToInteger(type, ref value),
        (DataKind.Float or DataKind.Double, >= ValueKind.Integer and <= ValueKind.Decimal) => ToFloatingPoint(type, ref value),
        (DataKind.Decimal, ValueKind.Integer or ValueKind.Decimal) => ToDecimal(type, ref value),
        (DataKind.Bytes, ValueKind.Bytes) => CheckSize(type, value),
        (DataKind.Enum, ValueKind.String) when type.IndexOf(value.AsString()) >= 0 => null,
        (DataKind.Enum, ValueKind.Integer) when type.IsOpen && value.AsInt64() is >= int.MinValue and <= int.MaxValue => null,
        (DataKind.Uuid, ValueKind.String) when Guid.TryParse(value.AsString(), out _) => null,
        (DataKind.Time, ValueKind.Time) when value.IsInCalendar => CheckUnit(type, value),
        (DataKind.Timestamp, ValueKind.Timestamp) or (DataKind.LocalTimestamp, ValueKind.LocalTimestamp) => CheckUnit(type, value),
        _ => Mismatch(type, value),
    };

    public static string Mismatch(DataType type, Value value) => $"{Describe(type)} is expected, not {Show(value)}";

    /// <summary>Describes the values of a type, as the subject of "is expected".</summary>
    public static string Describe(DataType type) => type.Kind switch
    {
        DataKind.Null => "null",
        DataKind.Boolean => "true or false",
        DataKind.Int32 => "a 32-bit integer",
        DataKind.Int64 => "a 64-bit integer",
        DataKind.UInt32 => "an unsigned 32-bit integer",
        DataKind.UInt64 => "an unsigned 64-bit integer",
        DataKind.Float or DataKind.Double or DataKind.Decimal => "a number such as 1234.5",
        DataKind.Bytes => "binary data",
        DataKind.Enum => $"a symbol of {type} ({DataMismatchException.Excerpt(string.Join(", ", type.Symbols.Take(20)))})",
        DataKind.Uuid => "a UUID such as 123e4567-e89b-12d3-a456-426614174000",
        DataKind.Time => "a time of day",
        DataKind.LocalTimestamp => "a timestamp without a time zone",
        DataKind.Array => "an array",
        DataKind.Map => "an object",
        DataKind.Struct => $"an object with the fields of {type}",
        DataKind.Union => DataMismatchException.Excerpt(type.ToString()),
        _ => $"a {type}",
    };

    private static string Show(Value value) => value.Kind switch
    {
        ValueKind.Array => "an array",
        ValueKind.Map or ValueKind.Struct => "an object",
        ValueKind.Bytes => "binary data",
        ValueKind.String => $"\"{DataMismatchException.Excerpt(value.AsString())}\"",
        _ => DataMismatchException.Excerpt(value.ToString()),
    };

    private static string? ToInteger(DataType type, ref Value value)
    {
        Int128 number;
        if (value.Kind == ValueKind.Integer)
            number = value.AsInt64();
        else if (IntegerDigits(value.AsDecimal()) <= MaxIntegerDigits && value.AsDecimal().TryRescale(0, out var whole))
            number = (Int128)whole.Unscaled;
        else
            return Mismatch(type, value);
        var fits = type.Kind switch
        {
            DataKind.Int32 => number >= int.MinValue && number <= int.MaxValue,
            DataKind.UInt32 => number >= 0 && number <= uint.MaxValue,
            DataKind.UInt64 => number >= 0 && number <= ulong.MaxValue,
            _ => number >= long.MinValue && number <= long.MaxValue,
        };
        if (!fits)
            return Mismatch(type, value);
        value = number < 0 ? (Value)(long)number : Value.FromUInt64((ulong)number);
        return null;
    }

    private static string? ToFloatingPoint(DataType type, ref Value value)
    {
        var isBinary = value.Kind is ValueKind.Float or ValueKind.Double;
        var number = isBinary ? value.AsDouble() : double.Parse(value.ToString(), CultureInfo.InvariantCulture);
        var converted = type.Kind == DataKind.Float ? (Value)(float)number : (Value)number;
        // A decimal such as 0.1 has no exact binary form. It fits if readers will print the same digits.
        var isExact = isBinary
            ? converted.AsDouble().Equals(number)
            : BigDecimal.TryParse(converted.ToString(), out var printed) && printed == value.AsDecimal();
        if (!isExact)
            return $"a {type} cannot hold {Show(value)} exactly";
        value = converted;
        return null;
    }

    private static string? ToDecimal(DataType type, ref Value value)
    {
        var number = value.AsDecimal();
        if (type.Scale is not { } scale)
        {
            value = number;
            return null;
        }
        // Checked before rescaling, which would take long for a number such as 1e100000.
        var precision = type.Precision ?? BigDecimal.MaxDigits;
        if (!number.Unscaled.IsZero && IntegerDigits(number) + scale > precision)
            return $"{Show(value)} has more than the {precision} digits of the schema, of which {scale} follow the decimal point";
        if (!number.TryRescale(scale, out number))
            return $"{Show(value)} has more than the {scale} decimals of the schema";
        if (number.Unscaled.GetByteCount() > type.Size)
            return $"{Show(value)} needs more than the {type.Size} bytes of the schema";
        value = number;
        return null;
    }

    private static int IntegerDigits(BigDecimal number) => number.Unscaled == BigInteger.Zero ? 0 : number.Precision - number.Scale;

    private static string? CheckSize(DataType type, Value value) =>
        type.Size is { } size && value.AsBytes().Length != size ? $"{size} bytes are expected, not {value.AsBytes().Length}" : null;

    private static string? CheckUnit(DataType type, Value value) => value.IsMultipleOf(type.Unit)
        ? null
        : $"{value} is more precise than the {type.Unit.ToString().ToLowerInvariant()} that the schema stores; round it first";
}
