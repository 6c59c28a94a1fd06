using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>Scalars as options write them, from and to the encoding of Protobuf.</summary>
internal static class OptionScalars
{
    public static WireType TypeOf(string type) => type switch
    {
        "string" or "bytes" => WireType.Bytes,
        "fixed32" or "sfixed32" or "float" => WireType.Fixed32,
        "fixed64" or "sfixed64" or "double" => WireType.Fixed64,
        _ => WireType.Varint,
    };

    /// <summary>Writes a value without its tag.</summary>
    /// <exception cref="SchemaParseException">The type has no such value.</exception>
    public static void Write(WireWriter to, string type, ProtoValue value)
    {
        if (type is "string" or "bytes")
        {
            to.Bytes(ProtoText.Bytes(value is ProtoValue.Text text ? text.Value : throw Misfit(type)));
            return;
        }
        var word = value is ProtoValue.Word number ? number.Value : throw Misfit(type);
        if (type == "bool")
            to.Varint(word switch { "true" or "t" or "1" => 1, "false" or "f" or "0" => 0, _ => throw Misfit(type) });
        else if (type == "double")
            to.Fixed64(BitConverter.DoubleToUInt64Bits(Double(word) ?? throw Misfit(type)));
        else if (type == "float")
            to.Fixed32(BitConverter.SingleToUInt32Bits((float)(Double(word) ?? throw Misfit(type))));
        else
            WriteInteger(to, type, Integer(word) ?? throw Misfit(type));
    }

    private static void WriteInteger(WireWriter to, string type, Int128 value)
    {
        var isUnsigned = type is "uint32" or "uint64" or "fixed32" or "fixed64";
        var bits = type.EndsWith("32", StringComparison.Ordinal) ? 32 : 64;
        var most = (Int128.One << (isUnsigned ? bits : bits - 1)) - 1;
        if (value > most || value < (isUnsigned ? 0 : -most - 1))
            throw Misfit(type);
        if (TypeOf(type) == WireType.Fixed32)
            to.Fixed32((uint)(long)value);
        else if (TypeOf(type) == WireType.Fixed64)
            to.Fixed64((ulong)value);
        else
            to.Varint(type is "sint32" or "sint64" ? (ulong)((value << 1) ^ (value >> 64)) : (ulong)value);
    }

    public static ProtoValue Read(ref WireReader from, string type) => type switch
    {
        "string" or "bytes" => new ProtoValue.Text(ProtoText.Of(from.Bytes())),
        "bool" => new ProtoValue.Word(from.Varint() != 0 ? "true" : "false"),
        "double" => new ProtoValue.Word(Print(BitConverter.UInt64BitsToDouble(from.Fixed64()))),
        "float" => new ProtoValue.Word(Print(BitConverter.UInt32BitsToSingle(from.Fixed32()))),
        _ => new ProtoValue.Word(ReadInteger(ref from, type).ToString(CultureInfo.InvariantCulture)),
    };

    private static Int128 ReadInteger(ref WireReader from, string type) => type switch
    {
        "int32" => from.Int32(),
        "int64" => (long)from.Varint(),
        "uint32" => (uint)from.Varint(),
        "sint32" or "sint64" => ZigZag(from.Varint()),
        "fixed32" => from.Fixed32(),
        "sfixed32" => (int)from.Fixed32(),
        "fixed64" => from.Fixed64(),
        "sfixed64" => (long)from.Fixed64(),
        _ => from.Varint(),
    };

    private static long ZigZag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    /// <summary>The default of a field as descriptors have it: numbers in decimal, bytes with escapes.</summary>
    public static string Default(string type, ProtoValue value) => (type, value) switch
    {
        ("bytes", ProtoValue.Text text) => ProtoText.Escape(text.Value),
        (_, ProtoValue.Text text) => text.Value,
        ("double", ProtoValue.Word word) when Double(word.Value) is { } number => Print(number),
        ("float", ProtoValue.Word word) when Double(word.Value) is { } number => Print((float)number),
        (_, ProtoValue.Word word) when Integer(word.Value) is { } number => number.ToString(CultureInfo.InvariantCulture),
        (_, ProtoValue.Word word) => word.Value,
        _ => throw Misfit(type),
    };

    /// <summary>The integer that a word is, with its sign; null when it is none.</summary>
    public static Int128? Integer(string word)
    {
        var digits = word.TrimStart('-');
        return digits.Length > 0 && char.IsAsciiDigit(digits[0]) && ProtoNumbers.TryParseUnsigned(digits, out var value)
            ? word[0] == '-' ? -(Int128)value : value : null;
    }

    private static double? Double(string word)
    {
        var (sign, rest) = word.StartsWith('-') ? (-1, word[1..]) : (1, word);
        if (rest.ToUpperInvariant() is "INF" or "INFINITY")
            return sign * double.PositiveInfinity;
        if (rest.Equals("nan", StringComparison.OrdinalIgnoreCase))
            return double.NaN;
        return Integer(rest) is { } integer ? sign * (double)integer
            : double.TryParse(rest.TrimEnd('f', 'F'), NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
                CultureInfo.InvariantCulture, out var value) ? sign * value : null;
    }

    private static string Print(double value) => double.IsFinite(value)
        ? value.ToString(CultureInfo.InvariantCulture).Replace('E', 'e') : Special(value);

    private static string Print(float value) => float.IsFinite(value)
        ? value.ToString(CultureInfo.InvariantCulture).Replace('E', 'e') : Special(value);

    private static string Special(double value) => double.IsNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";

    private static SchemaParseException Misfit(string type) => new($"a value of the type {type} is expected");
}
