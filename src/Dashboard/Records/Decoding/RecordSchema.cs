using Platform.Protocol.Records;
using Platform.Serialization.Codecs;
using Platform.Serialization.Registry;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>The schema that a key or value was serialized with.</summary>
/// <param name="Registered">The schema and its codec.</param>
/// <param name="Tag">The id or GUID in the record.</param>
/// <param name="IsInHeader">Whether the tag is in a header instead of in front of the data.</param>
/// <param name="Message">The Protobuf message, unless it is the first of the schema.</param>
internal readonly record struct RecordSchema(RegisteredCodec Registered, SchemaTag Tag, bool IsInHeader, string? Message)
{
    private const byte GuidMagic = 1;

    public DataType Type => Message is null ? Registered.Codec.Type : Registered.Codec.FindMessage(Message)!;

    /// <summary>The bytes in front of the data.</summary>
    public byte[] Prefix()
    {
        if (IsInHeader)
            return [];
        return Tag.Id is { } id ? SchemaCodec.WithSchemaId(id, []) : [GuidMagic, .. Tag.Guid!.Value.ToByteArray(bigEndian: true)];
    }
}
