using System.Buffers;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Converts the binary form of MySQL's JSON type to the text that a query returns.</summary>
internal sealed class BinaryJson
{
    private const int MySqlDateTime = 12;
    private const int MySqlTimestamp = 7;
    private const int MySqlTime = 11;
    private const int MySqlVarString = 253;

    // The server allows 100 levels.
    private const int MaxDepth = 128;

    private static readonly SearchValues<char> Escaped =
        SearchValues.Create(['"', '\\', .. Enumerable.Range(0, ' ').Select(code => (char)code)]);

    private readonly StringBuilder _text = new();

    // The offsets in a corrupt document can refer to the same bytes many times.
    private readonly long _maxLength;
    private int _depth;

    private BinaryJson(int size) => _maxLength = Math.Min((8L * size) + 256, 1_000_000_000);

    private enum Kind : byte
    {
        SmallObject, LargeObject, SmallArray, LargeArray, Literal, Int16, UInt16, Int32, UInt32, Int64, UInt64, Double, String, Opaque = 15,
    }

    public static string ToText(ReadOnlyMemory<byte> document)
    {
        if (document.IsEmpty)
            return "null";
        var json = new BinaryJson(document.Length);
        json.Write((Kind)document.Span[0], document[1..]);
        return json._text.ToString();
    }

    private void Write(Kind kind, ReadOnlyMemory<byte> bytes)
    {
        if (_text.Length > _maxLength || _depth > MaxDepth)
            throw PacketReader.Corrupt("a JSON document is nested too deeply or repeats its own parts");
        var value = new PacketReader(bytes);
        switch (kind)
        {
            case <= Kind.LargeArray:
                var isLarge = kind is Kind.LargeObject or Kind.LargeArray;
                WriteContainer(bytes, isObject: kind <= Kind.LargeObject, size: isLarge ? 4 : 2);
                break;
            case Kind.Literal:
                _text.Append(value.Byte() switch { 1 => "true", 2 => "false", _ => "null" });
                break;
            case Kind.Int16 or Kind.Int32 or Kind.Int64:
                _text.Append(CultureInfo.InvariantCulture, $"{value.Signed(SizeOf(kind))}");
                break;
            case Kind.UInt16 or Kind.UInt32 or Kind.UInt64:
                _text.Append((ulong)value.Unsigned(SizeOf(kind)));
                break;
            case Kind.Double:
                _text.Append(DoubleText(BitConverter.Int64BitsToDouble(value.Signed(8))));
                break;
            case Kind.String:
                WriteString(value.Text(Length(value)));
                break;
            case not Kind.Opaque:
                throw PacketReader.Corrupt("a JSON value has an unknown type");
            default:
                WriteOpaque(value.Byte(), new PacketReader(value.Take(Length(value))));
                break;
        }
    }

    private static int SizeOf(Kind kind) => kind switch
    {
        Kind.Literal or Kind.Int16 or Kind.UInt16 => 2,
        Kind.Int32 or Kind.UInt32 => 4,
        _ => 8,
    };

    /// <summary>A container has its count and size, an entry for each key, and an entry for each value. A value that fits its entry is stored there.</summary>
    private void WriteContainer(ReadOnlyMemory<byte> container, bool isObject, int size)
    {
        var entries = new PacketReader(container);
        var count = entries.Unsigned(size);
        entries.Take(size);
        var keys = new PacketReader(entries.Take(isObject ? count * (size + 2) : 0));
        _text.Append(isObject ? '{' : '[');
        _depth++;
        for (var index = 0; index < count; index++)
        {
            _text.Append(index == 0 ? "" : ", ");
            if (isObject)
            {
                WriteString(At(container, keys.Unsigned(size)).Text(keys.Unsigned(2)));
                _text.Append(": ");
            }
            var kind = (Kind)entries.Byte();
            Write(kind, SizeOf(kind) <= size ? entries.Take(size) : At(container, entries.Unsigned(size)).Rest);
        }
        _depth--;
        _text.Append(isObject ? '}' : ']');
    }

    private static PacketReader At(ReadOnlyMemory<byte> container, long offset)
    {
        var reader = new PacketReader(container);
        reader.Take(offset);
        return reader;
    }

    // The server prints the shortest exact digits, with an exponent only for more than 15 places.
    private static string DoubleText(double number)
    {
        const int MaxPlaces = 15;
        if (!double.IsFinite(number))
            throw PacketReader.Corrupt("a JSON number is not finite");
        if (double.IsNegative(number))
            return $"-{DoubleText(-number)}";
        if (number == 0)
            return "0.0";
        var exact = BigDecimal.Parse(number.ToString(CultureInfo.InvariantCulture));
        var digits = exact.Unscaled.ToString(CultureInfo.InvariantCulture);
        var point = digits.Length - exact.Scale;
        digits = digits.TrimEnd('0');
        if (point <= -MaxPlaces || (point > MaxPlaces && digits.Length <= point))
            return string.Create(CultureInfo.InvariantCulture, $"{digits.Insert(1, ".").TrimEnd('.')}e{point - 1}");
        return point <= 0 ? $"0.{new string('0', -point)}{digits}" : digits.PadRight(point + 1, '0').Insert(point, ".");
    }

    private void WriteString(ReadOnlySpan<char> text)
    {
        _text.Append('"');
        while (text.IndexOfAny(Escaped) is var at and >= 0)
        {
            var known = "\"\\\b\f\n\r\t".IndexOf(text[at], StringComparison.Ordinal);
            _text.Append(text[..at]).Append('\\');
            _text.Append(known >= 0 ? "\"\\bfnrt".AsSpan(known, 1) : $"u{(int)text[at]:x4}");
            text = text[(at + 1)..];
        }
        _text.Append(text).Append('"');
    }

    private void WriteOpaque(int type, PacketReader value)
    {
        if (type == (int)BinlogType.Decimal)
        {
            _text.Append(BinlogValues.Decimal(value, precision: value.Byte(), scale: value.Byte()));
            return;
        }
        if (type is not ((int)BinlogType.Date or MySqlDateTime or MySqlTimestamp or MySqlTime))
        {
            var lines = Convert.ToBase64String(value.Rest.Span, Base64FormattingOptions.InsertLineBreaks);
            var binary = $"base64:type{type}:{lines.ReplaceLineEndings("\n")}";
            WriteString(type == MySqlVarString ? value.Text(value.Rest.Length) : binary);
            return;
        }
        var signed = Math.Max(value.Signed(8), -long.MaxValue);
        var (packed, micros) = (Math.Abs(signed) >> 24, Math.Abs(signed) & 0xff_ffff);
        var date = BinlogValues.PackedDateTime(packed, 0) is { IsNull: false } text ? text.AsString()[..10] : "0000-00-00";
        WriteString(type switch
        {
            (int)BinlogType.Date => date,
            MySqlTime => SqlTime.Time(Math.Sign(signed) * (BinlogValues.PackedTime(packed) + micros), SqlTime.MaxDigits),
            _ => $"{date} {SqlTime.Time(BinlogValues.PackedTime(packed & 0x1_ffff) + micros, SqlTime.MaxDigits)}",
        });
    }

    private static long Length(PacketReader value)
    {
        long length = 0;
        for (var shift = 0; ; shift += 7)
        {
            var part = value.Byte();
            length |= (long)(part & 0x7f) << shift;
            if (part < 0x80)
                return length;
        }
    }
}
