using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Platform.Protocol.Records;

namespace Platform.Dashboard.History;

/// <summary>
/// The points of one shard's series in one block, which is the value of one record. After a version byte, each series
/// has the length of its name (uint16), its number of curves (uint8), its UTF-8 name, and then the float32 points of
/// each curve, in which NaN is a gap. Numbers are little-endian.
/// </summary>
internal readonly record struct HistoryPage(HistoryLevel Level, long StartMs, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The shard of the <see cref="Ranking"/> entries.</summary>
    public const int RankingShard = 0;

    /// <summary>Below the default of <c>max.message.bytes</c>.</summary>
    public const int MaxBytes = 900_000;

    private const byte Version = 1;
    private const int EntryHeaderBytes = 3;

    /// <summary>The bytes of a page without series.</summary>
    public static ReadOnlyMemory<byte> NoSeries { get; } = new[] { Version };

    public static int ShardOf(string series) => Ranking.IsEntry(series)
        ? RankingShard
        : 1 + (int)(Crc32C.Compute(Encoding.UTF8.GetBytes(series)) % (HistoryLevel.Shards - 1));

    /// <summary>Encodes a page. If it is full, the series with the lowest peaks are left out.</summary>
    public static byte[] Encode(IEnumerable<SeriesPoints> all)
    {
        var page = new ArrayBufferWriter<byte>();
        page.Write(NoSeries.Span);
        foreach (var series in all.OrderByDescending(static series => series.Peak))
        {
            var nameBytes = Encoding.UTF8.GetByteCount(series.Name);
            var size = EntryHeaderBytes + nameBytes + series.Curves * series.Count * sizeof(float);
            if (page.WrittenCount + size > MaxBytes)
                break;
            var entry = page.GetSpan(size);
            BinaryPrimitives.WriteUInt16LittleEndian(entry, checked((ushort)nameBytes));
            entry[sizeof(ushort)] = checked((byte)series.Curves);
            Encoding.UTF8.GetBytes(series.Name, entry[EntryHeaderBytes..]);
            var points = entry[(EntryHeaderBytes + nameBytes)..];
            for (var index = 0; index < series.Curves * series.Count; index++)
            {
                var value = series[index / series.Count, index % series.Count];
                BinaryPrimitives.WriteSingleLittleEndian(points[(index * sizeof(float))..], value);
            }
            page.Advance(size);
        }
        return page.WrittenSpan.ToArray();
    }

    /// <summary>Whether the bytes are a whole page of a known version.</summary>
    public bool IsValid()
    {
        if (Bytes.Span is not [Version, .. var rest])
            return false;
        while (rest.Length >= EntryHeaderBytes && rest[sizeof(ushort)] > 0 && EntryBytes(rest) <= rest.Length)
            rest = rest[EntryBytes(rest)..];
        return rest.IsEmpty;
    }

    /// <summary>Adds the series whose names have the prefix. The page must be valid.</summary>
    public void AddTo(HistoryGrid grid, ReadOnlySpan<byte> prefix)
    {
        for (var rest = Bytes.Span[1..]; !rest.IsEmpty; rest = rest[EntryBytes(rest)..])
        {
            var name = rest.Slice(EntryHeaderBytes, BinaryPrimitives.ReadUInt16LittleEndian(rest));
            if (!name.StartsWith(prefix))
                continue;
            var curves = rest[sizeof(ushort)];
            var series = grid.SeriesOf(Encoding.UTF8.GetString(name), curves);
            var points = rest[(EntryHeaderBytes + name.Length)..];
            for (var index = 0; index < curves * Level.PointsPerBlock; index++)
            {
                var (curve, point) = Math.DivRem(index, Level.PointsPerBlock);
                var value = BinaryPrimitives.ReadSingleLittleEndian(points[(index * sizeof(float))..]);
                if (grid.PointAt(StartMs + point * Level.StepMs) is { } target)
                    series.Add(curve, target, value, Level.StepMs);
            }
        }
    }

    private int EntryBytes(ReadOnlySpan<byte> entry) => EntryHeaderBytes
        + BinaryPrimitives.ReadUInt16LittleEndian(entry)
        + entry[sizeof(ushort)] * Level.PointsPerBlock * sizeof(float);
}
