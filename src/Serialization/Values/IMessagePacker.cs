namespace Platform.Serialization.Values;

/// <summary>Converts the message in a <c>google.protobuf.Any</c> to and from bytes.</summary>
internal interface IMessagePacker
{
    /// <summary>Finds the type that a type URL names. Returns null if the schema does not define it.</summary>
    DataType? Resolve(string typeUrl);

    byte[] Pack(string typeUrl, Value message);

    Value Unpack(string typeUrl, ReadOnlySpan<byte> data);
}
