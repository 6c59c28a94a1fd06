using System.Text;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads the fields of a packet or a binlog event. Numbers are little-endian unless a method says otherwise.</summary>
internal sealed class PacketReader(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public bool IsEmpty => Rest.IsEmpty;

    public ReadOnlyMemory<byte> Take(long count)
    {
        if (count < 0 || count > Rest.Length)
            throw new ConnectException("A message from the server is shorter than its content requires. Check the binlog with mysqlbinlog.");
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
    public int Packed() => checked((int)(Byte() switch
    {
        0xfc => Unsigned(2),
        0xfd => Unsigned(3),
        0xfe => Unsigned(8),
        var small => small,
    }));

    public string Text(long length) => Encoding.UTF8.GetString(Take(length).Span);

    /// <summary>Reads text up to a zero byte or the end.</summary>
    public string TerminatedText()
    {
        var text = Text(Rest.Span.IndexOf((byte)0) is var end and >= 0 ? end : Rest.Length);
        Take(Math.Min(Rest.Length, 1));
        return text;
    }
}
