using System.Buffers.Binary;
using System.Text;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>One column in the encoding of Kafka's own serializers.</summary>
internal sealed class KafkaRows(SqlType type) : LocalRows("KAFKA")
{
    private readonly int _size = type.Kind == SqlKind.Integer ? sizeof(int) : sizeof(long);

    public override byte[]? Write(Value[] row)
    {
        var value = row[0];
        if (value.IsNull)
            return null;
        if (type.Kind == SqlKind.String)
            return Encoding.UTF8.GetBytes(value.AsString());
        if (type.Kind == SqlKind.Bytes)
            return value.AsBytes().ToArray();
        var bytes = new byte[_size];
        if (type.Kind == SqlKind.Integer)
            BinaryPrimitives.WriteInt32BigEndian(bytes, (int)value.AsInt64());
        else if (type.Kind == SqlKind.BigInt)
            BinaryPrimitives.WriteInt64BigEndian(bytes, value.AsInt64());
        else
            BinaryPrimitives.WriteDoubleBigEndian(bytes, value.AsDouble());
        return bytes;
    }

    public override Value[] Read(ReadOnlySpan<byte> bytes) => type.Kind switch
    {
        SqlKind.String => [Encoding.UTF8.GetString(bytes)],
        SqlKind.Bytes => [bytes.ToArray()],
        _ when bytes.Length != _size => throw new DataMismatchException(
            $"{type} needs {_size} bytes, but there are {bytes.Length}. If the producer writes numbers as text, use the format DELIMITED or JSON"),
        SqlKind.Integer => [(long)BinaryPrimitives.ReadInt32BigEndian(bytes)],
        SqlKind.BigInt => [BinaryPrimitives.ReadInt64BigEndian(bytes)],
        _ => [BinaryPrimitives.ReadDoubleBigEndian(bytes)],
    };
}
