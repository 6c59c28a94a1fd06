using System.Net;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Decodes the rows of the binlog to the raw values that <see cref="MySqlValues.Read"/> returns in a snapshot.</summary>
internal static class BinlogValues
{
    private const int DigitsPerGroup = 9;

    // The bytes that 0 to 9 decimal digits take.
    private static readonly int[] GroupSizes = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];

    public static Value[] ReadRow(PacketReader body, List<BinlogColumn> columns)
    {
        var nulls = body.Take((columns.Count + 7) / 8);
        var row = new Value[columns.Count];
        for (var index = 0; index < row.Length; index++)
            row[index] = TableMap.IsSet(nulls.Span, index) ? Value.Null : Read(body, columns[index]);
        return row;
    }

    /// <summary>Reads a decimal: groups of nine digits, big-endian, with the first bit flipped, and all bits inverted if it is negative.</summary>
    public static string Decimal(PacketReader body, int precision, int scale)
    {
        static int SizeOf(int digits) => (digits / DigitsPerGroup * 4) + GroupSizes[digits % DigitsPerGroup];

        if (precision == 0 || scale > precision)
            throw PacketReader.Corrupt("a decimal has an invalid precision");
        var whole = precision - scale;
        var bytes = body.Take(SizeOf(whole) + SizeOf(scale)).ToArray();
        var isNegative = (bytes[0] & 0x80) == 0;
        bytes[0] ^= 0x80;
        for (var index = 0; isNegative && index < bytes.Length; index++)
            bytes[index] ^= 0xff;
        var groups = new PacketReader(bytes);
        var digits = new StringBuilder();
        void Append(int count) =>
            digits.Append(count == 0 ? "" : groups.BigEndian(GroupSizes[count]).ToString(CultureInfo.InvariantCulture).PadLeft(count, '0'));

        Append(whole % DigitsPerGroup);
        for (var group = 0; group < (whole / DigitsPerGroup) + (scale / DigitsPerGroup); group++)
            Append(DigitsPerGroup);
        Append(scale % DigitsPerGroup);
        var integer = digits.ToString(0, whole).TrimStart('0').PadLeft(1, '0');
        return $"{(isNegative ? "-" : "")}{integer}{(scale > 0 ? "." : "")}{digits.ToString(whole, scale)}";
    }

    /// <summary>Unpacks bit fields: year times 13 plus month, day, hour, minute and second.</summary>
    public static Value PackedDateTime(long packed, long micros) =>
        MySqlValues.DateTimeText((int)(packed >> 22) / 13, (int)(packed >> 22) % 13, (int)(packed >> 17) & 31, PackedTime(packed & 0x1_ffff) + micros);

    public static long PackedTime(long packed) => (((packed >> 12) * 3600) + (((packed >> 6) & 63) * 60) + (packed & 63)) * SqlTime.MicrosPerSecond;

    private static Value Read(PacketReader body, BinlogColumn stored) => stored.Type switch
    {
        BinlogType.Tiny => Integer(body, stored, 1),
        BinlogType.Short => Integer(body, stored, 2),
        BinlogType.Int24 => Integer(body, stored, 3),
        BinlogType.Long => Integer(body, stored, 4),
        BinlogType.LongLong => Integer(body, stored, 8),
        BinlogType.Float => (Value)BitConverter.Int32BitsToSingle((int)body.Signed(4)),
        BinlogType.Double => (Value)BitConverter.Int64BitsToDouble(body.Signed(8)),
        BinlogType.Decimal => Decimal(body, stored.Column.Length!.Value, stored.Column.Scale!.Value),
        BinlogType.Bit => Value.FromUInt64((ulong)body.BigEndian((stored.Column.Length!.Value + 7) / 8)),
        BinlogType.Year => (Value)(body.Byte() is var year and > 0 ? 1900 + year : 0),
        BinlogType.Date => Date((int)body.Unsigned(3)),
        BinlogType.DateTime => PackedDateTime(body.BigEndian(5) - 0x80_0000_0000, Fraction(body, stored.Size)),
        BinlogType.Timestamp => Timestamp((body.BigEndian(4) * SqlTime.MicrosPerSecond) + Fraction(body, stored.Size)),
        BinlogType.Time => Time(body, stored.Size),
        BinlogType.Enum => Label(body.Unsigned(stored.Size), stored.Column.Labels),
        BinlogType.Set => Set(body.Unsigned(stored.Size), stored.Column.Labels),
        BinlogType.Json => BinaryJson.ToText(body.Take(body.Unsigned(stored.Size))),
        BinlogType.String or BinlogType.Varchar => Text(body.Take(body.Unsigned(stored.Size > byte.MaxValue ? 2 : 1)).Span, stored),
        _ => Text(body.Take(body.Unsigned(stored.Size)).Span, stored),
    };

    private static Value Integer(PacketReader body, BinlogColumn stored, int size) =>
        stored.Column.IsUnsigned ? Value.FromUInt64((ulong)body.Unsigned(size)) : body.Signed(size);

    private static Value Date(int packed) => MySqlValues.DateTimeText(packed >> 9, (packed >> 5) & 15, packed & 31, microsOfDay: 0);

    private static Value Timestamp(long micros)
    {
        var time = DateTime.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond);
        var microsOfDay = micros % TimeSpan.MicrosecondsPerDay;
        return micros == 0 ? Value.Null : MySqlValues.DateTimeText(time.Year, time.Month, time.Day, microsOfDay);
    }

    private static string Label(long number, IReadOnlyList<string> labels)
    {
        if (number < 0 || number > labels.Count)
            throw PacketReader.Corrupt("an enum has an unknown value");
        return number == 0 ? "" : labels[(int)number - 1];
    }

    /// <summary>Prints an address as MariaDB does. Unlike .NET, it also shortens a single group of zeros.</summary>
    private static string Inet6(byte[] address)
    {
        string[] groups = [.. address.Chunk(2).Select(pair => $"{(pair[0] << 8) | pair[1]:x}")];
        var (start, zeros) = groups.Select((_, index) => groups.Skip(index).TakeWhile(group => group == "0").Count())
            .Index().MaxBy(run => run.Item);
        if (start == 0 && (zeros == 6 || (zeros == 5 && groups[5] == "ffff")))
            return $"::{(zeros == 5 ? "ffff:" : "")}{new IPAddress(address[12..])}";
        return zeros == 0
            ? string.Join(':', groups)
            : $"{string.Join(':', groups[..start])}::{string.Join(':', groups[(start + zeros)..])}";
    }

    // Each byte of a fraction holds two digits.
    private static long Fraction(PacketReader body, int digits) => body.BigEndian((digits + 1) / 2) * FractionUnit(digits);

    private static long FractionUnit(int digits) => digits switch { <= 2 => 10_000, <= 4 => 100, _ => 1 };

    private static string Time(PacketReader body, int digits)
    {
        var fractionBits = (digits + 1) / 2 * 8;
        var signed = body.BigEndian(3 + (fractionBits / 8)) - (0x80_0000L << fractionBits);
        var magnitude = Math.Abs(signed);
        var micros = PackedTime(magnitude >> fractionBits) + ((magnitude & ((1L << fractionBits) - 1)) * FractionUnit(digits));
        return SqlTime.Time(Math.Sign(signed) * micros);
    }

    private static string Set(long bits, IReadOnlyList<string> labels) => string.Join(',', labels.Where((_, index) => ((bits >> index) & 1) != 0));

    private static Value Text(ReadOnlySpan<byte> bytes, BinlogColumn stored)
    {
        if (stored.Decode is { } decode)
            return decode(bytes);
        if (stored.Type != BinlogType.String)
            return bytes.ToArray();
        // The binlog drops the trailing zeros of a fixed size.
        var padded = new byte[stored.Size];
        if (!bytes.TryCopyTo(padded))
            throw PacketReader.Corrupt("a value is longer than its column");
        return stored.Column.Type switch
        {
            "uuid" => new Guid(padded, bigEndian: true).ToString(),
            "inet6" => Inet6(padded),
            "inet4" => new IPAddress(padded).ToString(),
            _ => (Value)padded,
        };
    }
}
