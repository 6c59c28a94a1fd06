using System.Buffers.Binary;
using System.Text;
using Platform.Connect.Herding;

namespace Platform.Connect.Storage;

/// <summary>The offsets of a standalone worker. The file is a serialized Java <c>HashMap</c> of byte arrays, so that Apache Kafka's
/// worker and ours can continue from each other's file.</summary>
internal sealed class OffsetFile(string path) : MemoryLog
{
    private const byte NullTag = 0x70;
    private const byte EndTag = 0x78;
    private const int MinBuckets = 16;

    // The stream header and the class description of HashMap, up to its load factor of 0.75.
    private static readonly byte[] MapHeader =
    [
        .. Hex("ACED000573720011"), .. "java.util.HashMap"u8, .. Hex("0507DAC1C31660D103000246000A"), .. "loadFactor"u8,
        .. Hex("490009"), .. "threshold"u8, .. Hex("78703F400000"),
    ];

    private static readonly byte[] BlockOfTwoIntegers = Hex("7708");
    private static readonly byte[] FirstArrayHeader = [.. Hex("75720002"), .. "[B"u8, .. Hex("ACF317F8060854E00200007870")];
    private static readonly byte[] LaterArrayHeader = Hex("7571007E0002");

    private Dictionary<string, string> _offsets = new(StringComparer.Ordinal);

    protected override IReadOnlyList<StateEntry> Load()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        if (File.Exists(path) && File.ReadAllBytes(path) is { Length: > 0 } content)
            _offsets = Parse(content);
        return [.. _offsets.Select(offset => new StateEntry(offset.Key, offset.Value))];
    }

    protected override void Save(IReadOnlyList<StateEntry> entries)
    {
        var offsets = new Dictionary<string, string>(_offsets, StringComparer.Ordinal);
        foreach (var (key, value, _) in entries)
        {
            if (value is null)
                offsets.Remove(key);
            else
                offsets[key] = value;
        }
        // A crash must leave either the old file or the new one.
        var temporary = $"{path}.tmp";
        using (var file = File.Create(temporary))
        {
            Write(file, offsets);
            file.Flush(flushToDisk: true);
        }
        File.Move(temporary, path, overwrite: true);
        _offsets = offsets;
    }

    private static byte[] Hex(string digits) => Convert.FromHexString(digits);

    private static void Write(Stream file, Dictionary<string, string> offsets)
    {
        void WriteInt32(int value) => file.Write([(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value]);

        file.Write(MapHeader);
        // Java computes the threshold and the number of buckets again when it reads the map.
        WriteInt32(MinBuckets / 4 * 3);
        file.Write(BlockOfTwoIntegers);
        WriteInt32(MinBuckets);
        WriteInt32(offsets.Count);
        foreach (var (index, text) in offsets.SelectMany(offset => (string[])[offset.Key, offset.Value]).Index())
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            file.Write(index == 0 ? FirstArrayHeader : LaterArrayHeader);
            WriteInt32(bytes.Length);
            file.Write(bytes);
        }
        file.WriteByte(EndTag);
    }

    private Dictionary<string, string> Parse(ReadOnlySpan<byte> rest)
    {
        if (!rest.StartsWith(MapHeader))
            throw Corrupt();
        Take(ref rest, MapHeader.Length + sizeof(int) + BlockOfTwoIntegers.Length + sizeof(int));
        var offsets = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var count = BinaryPrimitives.ReadInt32BigEndian(Take(ref rest, sizeof(int))); count > 0; count--)
        {
            var key = ReadArray(ref rest);
            if (ReadArray(ref rest) is { } value && key is not null)
                offsets[key] = value;
        }
        return rest is [EndTag] ? offsets : throw Corrupt();
    }

    private string? ReadArray(ref ReadOnlySpan<byte> rest)
    {
        if (rest.StartsWith(NullTag))
        {
            Take(ref rest, 1);
            return null;
        }
        var header = rest.StartsWith(FirstArrayHeader) ? FirstArrayHeader : LaterArrayHeader;
        if (!Take(ref rest, header.Length).SequenceEqual(header))
            throw Corrupt();
        return Encoding.UTF8.GetString(Take(ref rest, BinaryPrimitives.ReadInt32BigEndian(Take(ref rest, sizeof(int)))));
    }

    private ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int length)
    {
        if (length < 0 || length > rest.Length)
            throw Corrupt();
        var taken = rest[..length];
        rest = rest[length..];
        return taken;
    }

    private ConnectException Corrupt() =>
        new($"{path} is corrupt, or is not a Kafka Connect offset file. Restore it, or delete it to start every source from the beginning.");
}
