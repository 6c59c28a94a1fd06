using Snappier;

namespace Platform.Protocol.Compression;

/// <summary>
/// Snappy. Writes the stream framing of the Java library ("xerial": a header, then blocks with their length in
/// front), which every Kafka client reads, and reads that as well as the single bare block that C clients write.
/// </summary>
internal sealed class SnappyCodec : ICompressionCodec
{
    private const int BlockSize = 32 * 1024;
    private const int HeaderSize = 16;
    private const int StreamVersion = 1;

    private static ReadOnlySpan<byte> Magic =>
        [0x82, (byte)'S', (byte)'N', (byte)'A', (byte)'P', (byte)'P', (byte)'Y', 0];

    public string Name => "snappy";
    public int DefaultLevel => 0;
    public int MinLevel => 0;
    public int MaxLevel => 0;

    public void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int level)
    {
        this.CheckLevel(level);
        WriteHeader(destination);
        for (; source.Length > 0; source = source[Math.Min(BlockSize, source.Length)..])
            WriteBlock(source[..Math.Min(BlockSize, source.Length)], destination);
    }

    private static void WriteHeader(IBufferWriter<byte> destination)
    {
        var header = destination.GetSpan(HeaderSize);
        Magic.CopyTo(header);
        BinaryPrimitives.WriteInt32BigEndian(header[8..], StreamVersion);
        BinaryPrimitives.WriteInt32BigEndian(header[12..], StreamVersion);
        destination.Advance(HeaderSize);
    }

    private static void WriteBlock(ReadOnlySpan<byte> block, IBufferWriter<byte> destination)
    {
        var room = destination.GetSpan(sizeof(int) + Snappy.GetMaxCompressedLength(block.Length));
        var length = Snappy.Compress(block, room[sizeof(int)..]);
        BinaryPrimitives.WriteInt32BigEndian(room, length);
        destination.Advance(sizeof(int) + length);
    }

    public void Decompress(ReadOnlySpan<byte> source, PooledBuffer destination)
    {
        if (source.StartsWith(Magic))
            ReadStream(source, destination);
        else
            DecodeBlock(source, position: 0, destination);
    }

    // Streams may follow each other, so that a header can stand wherever a block can.
    private static void ReadStream(ReadOnlySpan<byte> source, PooledBuffer destination)
    {
        var position = 0;
        while (position < source.Length)
        {
            var rest = source[position..];
            if (rest.StartsWith(Magic) && rest.Length >= HeaderSize)
                position += HeaderSize;
            else
                position += sizeof(int) + ReadBlock(rest, position, destination);
        }
    }

    private static int ReadBlock(ReadOnlySpan<byte> rest, int position, PooledBuffer destination)
    {
        if (!BinaryPrimitives.TryReadInt32BigEndian(rest, out var length))
            throw CompressionException.Corrupt("snappy", "a block length is truncated", position);
        if ((uint)length > (uint)(rest.Length - sizeof(int)))
            throw CompressionException.Corrupt("snappy", $"a block declares {length} bytes, which is too large", position);
        DecodeBlock(rest.Slice(sizeof(int), length), position, destination);
        return length;
    }

    private static void DecodeBlock(ReadOnlySpan<byte> block, int position, PooledBuffer destination)
    {
        try
        {
            var length = Snappy.GetUncompressedLength(block);
            // Before memory is reserved for the claimed length.
            if (length < 0 || !SnappyBlockCheck.ProducesExactly(block, length))
                throw CompressionException.Corrupt("snappy", $"a block does not contain the {(uint)length} bytes that it declares", position);
            Snappy.Decompress(block, destination.Append(length));
        }
        catch (Exception error) when (error is InvalidDataException or InvalidOperationException or ArgumentException)
        {
            throw CompressionException.Corrupt("snappy", "a block is malformed", position);
        }
    }
}
