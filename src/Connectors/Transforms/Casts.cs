using System.Numerics;
using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Casts a value as Java does. Numbers narrow without an error, because the user asked for the type.</summary>
internal static class Casts
{
    public static Value To(SchemaType type, Value value, string? field)
    {
        if (value.IsNull)
            return Value.Null;
        if (value.Kind is ValueKind.Array or ValueKind.Map or ValueKind.Struct || (value.Kind == ValueKind.Bytes && type != SchemaType.String))
            throw new DataException($"Cannot cast the {value.Kind} value{SchemaRules.Where(field)} to {NameOf(type)}.");
        if (type == SchemaType.String)
            return SimpleHeaderConverter.TextOf(value);
        if (value.Kind == ValueKind.String)
            return Parse(type, value.AsString()) ?? throw new DataException($"The string{SchemaRules.Where(field)} is not a valid {NameOf(type)}.");
        if (value.Kind == ValueKind.Boolean)
            value = value.AsBoolean() ? 1 : 0;
        else if (JavaDate.IsTemporal(value))
            value = JavaDate.ToNumber(value);
        return FromNumber(type, value);
    }

    private static string NameOf(SchemaType type) => type.ToString().ToLowerInvariant();

    private static Value FromNumber(SchemaType type, Value number) => (type, number.Kind) switch
    {
        (SchemaType.Boolean, _) => ToInt64(number) != 0,
        (SchemaType.Int8, _) => (Value)(long)(sbyte)ToInt32(number),
        (SchemaType.Int16, _) => (Value)(long)(short)ToInt32(number),
        (SchemaType.Int32, _) => (Value)(long)ToInt32(number),
        (SchemaType.Int64, _) => (Value)ToInt64(number),
        (_, ValueKind.Decimal) => Parse(type, number.ToString())!.Value,
        (SchemaType.Float32, ValueKind.Integer) => (Value)(float)number.AsInt64(),
        (SchemaType.Float32, _) => (Value)(float)number.AsDouble(),
        (_, ValueKind.Integer) => (Value)(double)number.AsInt64(),
        _ => (Value)number.AsDouble(),
    };

    // Floating-point numbers saturate, and the others keep their low bits.
    private static int ToInt32(Value number) =>
        number.Kind is ValueKind.Float or ValueKind.Double ? int.CreateSaturating(number.AsDouble()) : (int)ToInt64(number);

    private static long ToInt64(Value number)
    {
        if (number.Kind != ValueKind.Decimal)
            return number.Kind == ValueKind.Integer ? number.AsInt64() : long.CreateSaturating(number.AsDouble());
        var exact = number.AsDecimal();
        var power = BigInteger.Pow(10, Math.Abs(exact.Scale));
        return long.CreateTruncating(exact.Scale < 0 ? exact.Unscaled * power : exact.Unscaled / power);
    }

    private static Value? Parse(SchemaType type, string text)
    {
        if (type == SchemaType.Boolean)
            return (Value)text.Equals("true", StringComparison.OrdinalIgnoreCase);
        if (type <= SchemaType.Int64)
        {
            var isValid = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer) && char.IsAsciiDigit(text[^1]);
            return isValid && SchemaRules.IsInRange(type, integer) ? (Value)integer : default(Value?);
        }
        var digits = text.AsSpan().Trim();
        if (digits is [.., (>= '0' and <= '9') or '.', 'f' or 'F' or 'd' or 'D'])
            digits = digits[..^1];
        var isWord = digits is [.., > '9'];
        if ((isWord && digits.TrimStart("+-") is not ("NaN" or "Infinity"))
            || !double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var real))
            return null;
        return type == SchemaType.Float32 ? (Value)float.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture) : (Value)real;
    }
}
