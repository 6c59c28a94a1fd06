using System.Buffers.Binary;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Converts one number or boolean in the big-endian format of Kafka's serializers.</summary>
public abstract class PrimitiveConverter : LocalConverter
{
    private readonly byte[] _buffer = new byte[sizeof(long)];
    private readonly Schema _schema;
    private readonly int _size;

    private protected PrimitiveConverter(Schema schema, int size)
    {
        _schema = schema.Optional();
        _size = size;
    }

    /// <inheritdoc/>
    public override ReadOnlyMemory<byte>? Serialize(SchemaAndValue data)
    {
        var value = data.Value;
        if (value.IsNull)
            return null;
        if (value.Kind != SchemaRules.KindOf(_schema) || (value.Kind == ValueKind.Integer && !SchemaRules.IsInRange(_schema.Type, value.AsInt64())))
            throw new DataException($"{GetType().Name} cannot write this {value.Kind} value as {SchemaRules.NameOf(_schema)}. Use another converter.");
        BinaryPrimitives.WriteInt64BigEndian(_buffer, value.Kind switch
        {
            ValueKind.Boolean => value.AsBoolean() ? 1 : 0,
            ValueKind.Float => BitConverter.SingleToInt32Bits(value.AsFloat()),
            ValueKind.Double => BitConverter.DoubleToInt64Bits(value.AsDouble()),
            _ => value.AsInt64(),
        });
        return _buffer.AsMemory(sizeof(long) - _size);
    }

    /// <inheritdoc/>
    public override SchemaAndValue Deserialize(ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is not { } present)
            return new(_schema, Value.Null);
        var span = present.Span;
        if (span.Length != _size)
            throw new DataException($"{GetType().Name} expects data of size {_size}, but the size is {span.Length}. Check the format of the topic.");
        return _schema.Type switch
        {
            SchemaType.Boolean when span[0] > 1 => throw new DataException($"BooleanConverter expects the byte 0 or 1, but got {span[0]}."),
            SchemaType.Boolean => new(_schema, span[0] == 1),
            SchemaType.Int16 => new(_schema, (long)BinaryPrimitives.ReadInt16BigEndian(span)),
            SchemaType.Int32 => new(_schema, (long)BinaryPrimitives.ReadInt32BigEndian(span)),
            SchemaType.Int64 => new(_schema, BinaryPrimitives.ReadInt64BigEndian(span)),
            SchemaType.Float32 => new(_schema, BinaryPrimitives.ReadSingleBigEndian(span)),
            _ => new(_schema, BinaryPrimitives.ReadDoubleBigEndian(span)),
        };
    }
}

/// <summary>Converts a boolean.</summary>
[Plugin("org.apache.kafka.connect.converters.BooleanConverter")]
public sealed class BooleanConverter() : PrimitiveConverter(Schema.Boolean, sizeof(bool));

/// <summary>Converts a 16-bit integer.</summary>
[Plugin("org.apache.kafka.connect.converters.ShortConverter")]
public sealed class ShortConverter() : PrimitiveConverter(Schema.Int16, sizeof(short));

/// <summary>Converts a 32-bit integer.</summary>
[Plugin("org.apache.kafka.connect.converters.IntegerConverter")]
public sealed class IntegerConverter() : PrimitiveConverter(Schema.Int32, sizeof(int));

/// <summary>Converts a 64-bit integer.</summary>
[Plugin("org.apache.kafka.connect.converters.LongConverter")]
public sealed class LongConverter() : PrimitiveConverter(Schema.Int64, sizeof(long));

/// <summary>Converts a 32-bit floating-point number.</summary>
[Plugin("org.apache.kafka.connect.converters.FloatConverter")]
public sealed class FloatConverter() : PrimitiveConverter(Schema.Float32, sizeof(float));

/// <summary>Converts a 64-bit floating-point number.</summary>
[Plugin("org.apache.kafka.connect.converters.DoubleConverter")]
public sealed class DoubleConverter() : PrimitiveConverter(Schema.Float64, sizeof(double));
