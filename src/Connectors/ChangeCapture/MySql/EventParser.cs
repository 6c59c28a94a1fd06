using System.Buffers.Binary;
using System.IO.Hashing;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Parses the headers of consecutive events, verifies their checksums, and follows their position.</summary>
/// <param name="start">The position of the first event.</param>
/// <param name="hasChecksums">The server's setting, which applies until a file describes its own format.</param>
internal sealed class EventParser(BinlogCoordinates start, bool hasChecksums)
{
    private const int ChecksumSize = 4;

    private bool _hasChecksums = hasChecksums;

    /// <summary>The position of the next event.</summary>
    public long Next { get; private set; } = start.Position;

    /// <summary>The file of the next event.</summary>
    public string File { get; private set; } = start.File;

    public static (long Seconds, EventType Type, long OriginId, long Size, long End) ReadHeader(
        ReadOnlyMemory<byte> bytes)
    {
        var header = new PacketReader(bytes);
        return (header.Unsigned(4), (EventType)header.Byte(), header.Unsigned(4), header.Unsigned(4),
            header.Unsigned(4));
    }

    public BinlogEvent Parse(ReadOnlyMemory<byte> bytes)
    {
        var (seconds, type, originId, size, end) = ReadHeader(bytes);
        var content = new PacketReader(RemoveChecksum(bytes, type));
        content.Take(BinlogEvent.HeaderSize);
        var parsed = new BinlogEvent(type, seconds, originId, content.Rest) { Position = end - size, End = end };
        // Recent MariaDB versions do not record the positions of events within a transaction.
        if (end == 0 && parsed.ContinuesTransaction)
            parsed = parsed with { Position = Next, End = Next + size };
        if (parsed.End > 0 && type is not (EventType.Heartbeat or EventType.HeartbeatV2))
            Next = parsed.End;
        if (type == EventType.Rotate)
        {
            Next = content.Unsigned(8);
            File = content.TerminatedText();
        }
        return parsed;
    }

    private ReadOnlyMemory<byte> RemoveChecksum(ReadOnlyMemory<byte> bytes, EventType type)
    {
        if (type == EventType.FormatDescription)
        {
            _hasChecksums = bytes.Span[^(ChecksumSize + 1)] == 1;
            return bytes;
        }
        if (!_hasChecksums)
            return bytes;
        var content = bytes[..^ChecksumSize];
        if (Crc32.HashToUInt32(content.Span) != BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[^ChecksumSize..]))
            throw PacketReader.Corrupt($"the checksum at {File}:{Next} is wrong");
        return content;
    }
}
