using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.InteropServices;
using ZstdSharp;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Decompresses MySQL's transactions and MariaDB's events.</summary>
internal static class BinlogCompression
{
    private const int InitialBytes = 64 << 10;
    private const int AlgorithmField = 2;
    private const int SizeField = 3;
    private const int NoCompression = 255;

    /// <summary>Reads the rest of a MariaDB event: the size of a length, that length, and zlib data.</summary>
    public static PacketReader Inflate(PacketReader body)
    {
        var length = body.BigEndian(body.Byte() & 7);
        using var content = new ZLibStream(AsStream(body.Rest), CompressionMode.Decompress);
        return new PacketReader(Read(content, length));
    }

    /// <summary>Decompresses one event at a time, because a whole transaction need not fit into memory.</summary>
    public static IEnumerable<BinlogEvent> Unpack(BinlogEvent payload)
    {
        var body = new PacketReader(payload.Body);
        var isCompressed = true;
        long? declared = null;
        while (body.Packed() is var field and not 0)
        {
            var value = new PacketReader(body.Take(body.Packed()));
            if (field == AlgorithmField)
                isCompressed = value.Packed() != NoCompression;
            else if (field == SizeField)
                declared = value.PackedInt64();
        }
        using Stream content = isCompressed ? new DecompressionStream(AsStream(body.Rest)) : AsStream(body.Rest);
        var remaining = declared ?? body.Rest.Length;
        for (var index = 0; remaining > 0; index++)
        {
            var (seconds, type, originId, size, _) = EventParser.ReadHeader(Read(content, BinlogEvent.HeaderSize));
            remaining -= size;
            if (remaining < 0 || type == EventType.CompressedTransaction)
                throw PacketReader.Corrupt("a compressed transaction has an invalid event");
            var inner = new BinlogEvent(type, seconds, originId, Read(content, size - BinlogEvent.HeaderSize));
            yield return inner with { Position = payload.Position, End = payload.End, Index = index };
        }
    }

    private static MemoryStream AsStream(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out var array)
        ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
        : throw new UnreachableException("Events are read into arrays.");

    // The array grows with the data, so a corrupt length allocates little.
    private static byte[] Read(Stream content, long length)
    {
        if (length is < 0 or > PacketReader.MaxBytes)
            throw PacketReader.Corrupt("compressed data has an invalid length");
        byte[] bytes = [];
        try
        {
            while (bytes.Length < length)
            {
                var filled = bytes.Length;
                Array.Resize(ref bytes, (int)Math.Min(length, Math.Max(InitialBytes, filled * 4L)));
                content.ReadExactly(bytes.AsSpan(filled));
            }
        }
        catch (Exception error) when (error is IOException or InvalidDataException or ZstdException)
        {
            throw PacketReader.Corrupt("its compressed data is invalid");
        }
        return bytes;
    }
}
