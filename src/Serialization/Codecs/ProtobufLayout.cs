using Platform.Serialization.Protobuf;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>The wire encodings of Protobuf, named like the scalar types.</summary>
internal enum ProtoEncoding
{
    Int32,
    Int64,
    UInt32,
    UInt64,
    SInt32,
    SInt64,
    Bool,
    Enum,
    Fixed32,
    SFixed32,
    Float,
    Fixed64,
    SFixed64,
    Double,
    String,
    Bytes,
    Message,

    /// <summary>A type that a stored schema uses but does not define. Data that uses it is an error.</summary>
    Undefined,
}

/// <summary>A Protobuf type with the wire details that its <see cref="DataType"/> does not have.</summary>
/// <param name="encoding">The encoding of one value.</param>
/// <param name="rawType">The type as it is declared. A message is always a struct here.</param>
internal sealed class ProtoTypeLayout(ProtoEncoding encoding, DataType rawType)
{
    public ProtoEncoding Encoding { get; } = encoding;

    public DataType RawType { get; } = rawType;

    /// <summary>The conversion for a well-known message that stands for a scalar, a map or an array.</summary>
    public WellKnownMessage? WellKnown { get; init; }

    /// <summary>The type that users see.</summary>
    public DataType Type => WellKnown?.Type ?? RawType;

    /// <summary>The fields of a message, parallel to those of <see cref="RawType"/>.</summary>
    public ProtoFieldLayout[] Fields { get; set; } = [];

    /// <summary>The numbers of an enum, parallel to its symbols.</summary>
    public int[] EnumNumbers { get; init; } = [];

    /// <summary>The index of a field or enum symbol by its number.</summary>
    public Dictionary<int, int> IndexByNumber { get; } = [];

    public WireType WireType => Encoding switch
    {
        <= ProtoEncoding.Enum => WireType.Varint,
        <= ProtoEncoding.Float => WireType.Fixed32,
        <= ProtoEncoding.Double => WireType.Fixed64,
        _ => WireType.Bytes,
    };
}

/// <summary>The wire details of a field.</summary>
/// <param name="Number">The field number.</param>
/// <param name="Item">The type of the value, or of one item. The item of a map is its entry message.</param>
/// <param name="IsRepeated">Whether the field is repeated or a map.</param>
/// <param name="IsPacked">Whether writers put all items behind one tag. Readers accept both forms.</param>
/// <param name="IsGroup">Whether a message is written between two tags instead of after its length.</param>
internal sealed record ProtoFieldLayout(int Number, ProtoTypeLayout Item, bool IsRepeated, bool IsPacked, bool IsGroup);
