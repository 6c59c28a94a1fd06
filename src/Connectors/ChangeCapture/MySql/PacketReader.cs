using System.Text;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads the fields of a packet or a binlog event. Numbers are little-endian unless a method says otherwise.</summary>
internal sealed class PacketReader(ReadOnlyMemory<byte> bytes)
{
    /// <summary>The server's largest <c>max_allowed_packet</c>, with room for the headers of an event.</summary>
    public const int MaxBytes = (1 << 30) + (1 << 20);

    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public bool IsEmpty => Rest.IsEmpty;

    public static ConnectException Corrupt(string reason) => new(
        $"A binlog event is corrupt: {reason}. Check the binlog with mysqlbinlog, or reset the connector's offsets.");

    public ReadOnlyMemory<byte> Take(long count)
    {
        if (count < 0 || count > Rest.Length)
            throw Corrupt("it is shorter than its content requires");
        var taken = Rest[..(int)count];
        Rest = Rest[(int)count..];
        return taken;
    }

    public byte Byte() => Take(1).Span[0];

    public long Unsigned(int size)
    {
        var field = Take(size).Span;
        long number = 0;
        for (var index = size - 1; index >= 0; index--)
            number = (number << 8) | field[index];
        return number;
    }

    public long Signed(int size) => Unsigned(size) << (64 - (8 * size)) >> (64 - (8 * size));

    public long BigEndian(int size)
    {
        long number = 0;
        foreach (var part in Take(size).Span)
            number = (number << 8) | part;
        return number;
    }

    /// <summary>Reads a length-encoded integer.</summary>
    public long PackedInt64() => Byte() switch
    {
        0xfc => Unsigned(2),
        0xfd => Unsigned(3),
        0xfe => Unsigned(8),
        var small => small,
    };

    /// <summary>Reads a length-encoded integer that must be below a limit.</summary>
    public int Packed(int limit = int.MaxValue) => PackedInt64() is var number and >= 0 && number < limit
        ? (int)number
        : throw Corrupt("a length or an index is out of range");

    /// <summary>Reads an integer of MySQL's newer events. Its trailing one bits count its further bytes.</summary>
    public long Varint()
    {
        var first = Byte();
        var further = int.TrailingZeroCount(~first);
        return further == 8 ? Unsigned(8) : ((Unsigned(further) << 8) | first) >>> (further + 1);
    }

    public string Text(long length) => Encoding.UTF8.GetString(Take(length).Span);

    /// <summary>Reads text up to a zero byte or the end.</summary>
    public string TerminatedText()
    {
        var text = Text(Rest.Span.IndexOf((byte)0) is var end and >= 0 ? end : Rest.Length);
        Take(Math.Min(Rest.Length, 1));
        return text;
    }
}
