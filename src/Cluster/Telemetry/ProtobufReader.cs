using System.Buffers.Binary;

namespace Platform.Cluster.Telemetry;

/// <summary>Fields of one message of Protocol Buffers, in their order.</summary>
/// <param name="message">The message without its length.</param>
internal ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private const int WireBits = 3;
    private const int MaxVarintBits = 64;
    private ReadOnlySpan<byte> _left = message;

    /// <summary>Number of the field.</summary>
    public int Field { get; private set; }

    /// <summary>The value of a number, as its bits.</summary>
    public ulong Number { get; private set; }

    /// <summary>The bytes of a text or a message.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <summary>Goes to the next field; false at the end.</summary>
    /// <exception cref="InvalidDataException">The message is cut off or none.</exception>
    public bool Next()
    {
        if (_left.IsEmpty)
            return false;
        var tag = Varint();
        Field = (int)(tag >> WireBits);
        Number = 0;
        Bytes = default;
        switch (tag & ((1 << WireBits) - 1))
        {
            case 0: Number = Varint(); break;
            case 1: Number = BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong))); break;
            case 2: Bytes = Take(Varint()); break;
            case 5: Number = BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint))); break;
            default: throw new InvalidDataException($"field {Field} has an invalid Protobuf wire type");
        }
        return true;
    }

    private ulong Varint()
    {
        var value = 0UL;
        for (var shift = 0; shift < MaxVarintBits; shift += 7)
        {
            var next = Take(1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }
        throw new InvalidDataException("a varint is longer than 10 bytes");
    }

    private ReadOnlySpan<byte> Take(ulong count)
    {
        if (count > (ulong)_left.Length)
            throw new InvalidDataException($"expected {count} bytes, but only {_left.Length} remain");
        var taken = _left[..(int)count];
        _left = _left[(int)count..];
        return taken;
    }
}
