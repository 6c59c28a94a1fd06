using System.Buffers.Binary;
using System.Text;
using Platform.Serialization.Text;

namespace Platform.Serialization.Protobuf;

/// <summary>Writes the encoding of Protobuf.</summary>
internal sealed class WireWriter
{
    private const int MaxVarintBytes = 10;

    private byte[] _bytes = new byte[256];

    public int Length { get; private set; }

    public byte[] ToArray() => _bytes[..Length];

    public void Tag(int number, WireType type) => Varint(((ulong)(uint)number << 3) | (uint)type);

    public void Varint(ulong value) => Length += WriteVarint(value, Reserve(MaxVarintBytes));

    public void ZigZag(long value) => Varint((ulong)((value << 1) ^ (value >> 63)));

    public void Fixed32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Append(sizeof(uint)), value);

    public void Fixed64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Append(sizeof(ulong)), value);

    public void Bytes(ReadOnlySpan<byte> value)
    {
        Varint((ulong)value.Length);
        Raw(value);
    }

    public void Raw(ReadOnlySpan<byte> value) => value.CopyTo(Append(value.Length));

    /// <summary>Writes a string after its length. Avro writes the length as a signed number.</summary>
    public void Utf8(string value, bool hasZigZagLength)
    {
        var length = StrictUtf8.ByteCount(value);
        Varint(hasZigZagLength ? (ulong)length << 1 : (ulong)length);
        Encoding.UTF8.GetBytes(value, Append(length));
    }

    /// <summary>Starts a field whose length is not known yet. Pass the result to <see cref="EndBytes"/>.</summary>
    public int BeginBytes(int number)
    {
        Tag(number, WireType.Bytes);
        Append(1);
        return Length;
    }

    /// <summary>Writes the length of a field. Content of 128 bytes or more is moved to make room for it.</summary>
    public void EndBytes(int start)
    {
        var length = Length - start;
        Span<byte> prefix = stackalloc byte[MaxVarintBytes];
        prefix = prefix[..WriteVarint((ulong)length, prefix)];
        if (prefix.Length > 1)
        {
            Append(prefix.Length - 1);
            _bytes.AsSpan(start, length).CopyTo(_bytes.AsSpan(start + prefix.Length - 1));
        }
        prefix.CopyTo(_bytes.AsSpan(start - 1));
    }

    /// <summary>A whole field: nothing is written for null.</summary>
    public void Text(int number, string? value)
    {
        if (value is null)
            return;
        Tag(number, WireType.Bytes);
        Bytes(Encoding.UTF8.GetBytes(value));
    }

    /// <summary>A whole field; negative numbers take ten bytes, as the encoding wants it.</summary>
    public void Int(int number, int? value)
    {
        if (value is not { } given)
            return;
        Tag(number, WireType.Varint);
        Varint((ulong)(long)given);
    }

    public void Bool(int number, bool value)
    {
        if (value)
            Int(number, 1);
    }

    /// <summary>A whole field with what <paramref name="write"/> writes in it.</summary>
    public void Message(int number, Action<WireWriter> write, bool evenIfEmpty = true)
    {
        var inner = new WireWriter();
        write(inner);
        if (inner.Length == 0 && !evenIfEmpty)
            return;
        Tag(number, WireType.Bytes);
        Bytes(inner.ToArray());
    }

    private static int WriteVarint(ulong value, Span<byte> to)
    {
        var length = 0;
        for (; value >= 0x80; value >>= 7)
            to[length++] = (byte)(value | 0x80);
        to[length] = (byte)value;
        return length + 1;
    }

    private Span<byte> Append(int length)
    {
        var space = Reserve(length);
        Length += length;
        return space;
    }

    private Span<byte> Reserve(int length)
    {
        if (_bytes.Length - Length < length)
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, Length + length));
        return _bytes.AsSpan(Length, length);
    }
}
