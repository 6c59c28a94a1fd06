using System.Collections.Frozen;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Reads and writes one Protobuf scalar or enum value, without its tag.</summary>
internal static class ProtobufScalars
{
    /// <summary>The scalar types by their names in a schema.</summary>
    public static readonly FrozenDictionary<string, ProtoTypeLayout> Layouts = Enum.GetValues<ProtoEncoding>()
        .Where(encoding => encoding is not (ProtoEncoding.Enum or ProtoEncoding.Message or ProtoEncoding.Undefined))
        .ToFrozenDictionary(encoding => encoding.ToString().ToLowerInvariant(), encoding => new ProtoTypeLayout(encoding, DataType.Of(KindOf(encoding))));

    /// <summary>The value of a field without presence that is not on the wire.</summary>
    public static Value Zero(ProtoTypeLayout layout)
    {
        if (layout.Encoding == ProtoEncoding.Undefined)
            return Value.Absent;
        var zeros = new WireReader(stackalloc byte[sizeof(long)]);
        return Read(layout, ref zeros);
    }

    public static Value Read(ProtoTypeLayout layout, ref WireReader from) => layout.Encoding switch
    {
        ProtoEncoding.Int32 => (long)from.Int32(),
        ProtoEncoding.Int64 => (long)from.Varint(),
        ProtoEncoding.UInt32 => (long)(uint)from.Varint(),
        ProtoEncoding.UInt64 => Value.FromUInt64(from.Varint()),
        ProtoEncoding.SInt32 => (long)(int)from.ZigZag(),
        ProtoEncoding.SInt64 => from.ZigZag(),
        ProtoEncoding.Bool => from.Varint() != 0,
        ProtoEncoding.Enum => SymbolOf(layout, from.Int32()),
        ProtoEncoding.Fixed32 => (long)from.Fixed32(),
        ProtoEncoding.SFixed32 => (long)(int)from.Fixed32(),
        ProtoEncoding.Float => BitConverter.UInt32BitsToSingle(from.Fixed32()),
        ProtoEncoding.Fixed64 => Value.FromUInt64(from.Fixed64()),
        ProtoEncoding.SFixed64 => (long)from.Fixed64(),
        ProtoEncoding.Double => BitConverter.UInt64BitsToDouble(from.Fixed64()),
        ProtoEncoding.String => StrictUtf8.Decode(from.Bytes()),
        ProtoEncoding.Bytes => from.Bytes().ToArray(),
        _ => throw Undefined(layout),
    };

    public static void Write(ProtoTypeLayout layout, Value value, WireWriter to)
    {
        if (layout.Encoding == ProtoEncoding.Undefined)
            throw Undefined(layout);
        value = ScalarConversion.Convert(layout.Type, value);
        switch (layout.Encoding)
        {
            case ProtoEncoding.String:
                to.Utf8(value.AsString(), hasZigZagLength: false);
                break;
            case ProtoEncoding.Bytes:
                to.Bytes(value.AsBytes().Span);
                break;
            case ProtoEncoding.SInt32 or ProtoEncoding.SInt64:
                to.ZigZag(value.AsInt64());
                break;
            case <= ProtoEncoding.Enum:
                to.Varint(BitsOf(layout, value));
                break;
            case <= ProtoEncoding.Float:
                to.Fixed32((uint)BitsOf(layout, value));
                break;
            default:
                to.Fixed64(BitsOf(layout, value));
                break;
        }
    }

    private static ulong BitsOf(ProtoTypeLayout layout, Value value) => value.Kind switch
    {
        ValueKind.Boolean => value.AsBoolean() ? 1u : 0u,
        ValueKind.Integer => (ulong)value.AsInt64(),
        ValueKind.Decimal => (ulong)value.AsDecimal().Unscaled,
        ValueKind.Float => BitConverter.SingleToUInt32Bits(value.AsFloat()),
        ValueKind.Double => BitConverter.DoubleToUInt64Bits(value.AsDouble()),
        ValueKind.String => (ulong)(long)layout.EnumNumbers[layout.Type.IndexOf(value.AsString())],
        _ => 0,
    };

    private static Value SymbolOf(ProtoTypeLayout layout, int number)
    {
        if (layout.Type.Kind == DataKind.Null)
            return Value.Null;
        // A newer writer may know symbols that this schema lacks.
        return layout.IndexByNumber.TryGetValue(number, out var index) ? layout.Type.SymbolArray[index] : (Value)(long)number;
    }

    private static DataKind KindOf(ProtoEncoding encoding) => encoding switch
    {
        ProtoEncoding.Int32 or ProtoEncoding.SInt32 or ProtoEncoding.SFixed32 => DataKind.Int32,
        ProtoEncoding.Int64 or ProtoEncoding.SInt64 or ProtoEncoding.SFixed64 => DataKind.Int64,
        ProtoEncoding.UInt32 or ProtoEncoding.Fixed32 => DataKind.UInt32,
        ProtoEncoding.UInt64 or ProtoEncoding.Fixed64 => DataKind.UInt64,
        ProtoEncoding.Bool => DataKind.Boolean,
        ProtoEncoding.Float => DataKind.Float,
        ProtoEncoding.Double => DataKind.Double,
        ProtoEncoding.String => DataKind.String,
        _ => DataKind.Bytes,
    };

    private static DataMismatchException Undefined(ProtoTypeLayout layout) => new($"the schema does not define the type {layout.Type}");
}
