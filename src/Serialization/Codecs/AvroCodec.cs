using Platform.Serialization.Avro;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Avro's binary encoding.</summary>
internal sealed class AvroCodec(AvroSchema schema) : SchemaCodec
{
    // Confluent's serializers write a schema that is only "bytes" without a length, because the record already has one.
    private readonly bool _isRawBytes = schema.Type == AvroType.Bytes;

    public override DataType Type { get; } = AvroDataTypes.Of(schema);

    public override JsonStyle NativeStyle => JsonStyle.Avro;

    public override byte[] Write(Value value) => _isRawBytes ? AvroWriter.BytesOf(Type, value).ToArray() : AvroWriter.Write(Type, value);

    private protected override Value Read(ReadOnlyMemory<byte> data, out DataType type)
    {
        type = Type;
        if (_isRawBytes)
            return type.Kind == DataKind.Decimal ? DecimalBytes.Read(type, data.Span) : data.ToArray();
        var reader = new AvroReader(data.Span);
        return reader.Read(type, depth: 0);
    }
}
