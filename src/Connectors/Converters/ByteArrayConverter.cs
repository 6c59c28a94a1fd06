using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Passes binary data through unchanged.</summary>
[Plugin("org.apache.kafka.connect.converters.ByteArrayConverter")]
public sealed class ByteArrayConverter : LocalConverter
{
    private static readonly Schema OptionalBytes = Schema.Bytes.Optional();

    /// <inheritdoc/>
    public override ReadOnlyMemory<byte>? Serialize(SchemaAndValue data)
    {
        if (data.Schema is { Type: not SchemaType.Bytes } schema)
            throw new DataException($"Invalid schema type for ByteArrayConverter: {SchemaRules.NameOf(schema)}. Use a converter for that type.");
        if (data.Value.IsNull)
            return null;
        if (data.Value.Kind != ValueKind.Bytes)
            throw new DataException($"ByteArrayConverter is not compatible with values of type {data.Value.Kind}. Use a converter for that type.");
        return data.Value.AsBytes();
    }

    /// <inheritdoc/>
    public override SchemaAndValue Deserialize(ReadOnlyMemory<byte>? bytes) => new(OptionalBytes, bytes?.ToArray());
}
