using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Converts the binary form of MySQL's JSON type to text.</summary>
internal static class BinaryJson
{
    private const int MySqlDateTime = 12;
    private const int MySqlTimestamp = 7;
    private const int MySqlTime = 11;

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private enum Kind : byte
    {
        SmallObject, LargeObject, SmallArray, LargeArray, Literal, Int16, UInt16, Int32, UInt32, Int64, UInt64, Double, String, Opaque = 15,
    }

    public static string ToText(ReadOnlyMemory<byte> document)
    {
        if (document.IsEmpty)
            return "null";
        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, Options))
            Write(writer, (Kind)document.Span[0], document[1..]);
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter writer, Kind kind, ReadOnlyMemory<byte> bytes)
    {
        var value = new PacketReader(bytes);
        switch (kind)
        {
            case <= Kind.LargeArray:
                WriteContainer(writer, bytes, isObject: kind <= Kind.LargeObject, size: kind is Kind.LargeObject or Kind.LargeArray ? 4 : 2);
                break;
            case Kind.Literal:
                writer.WriteRawValue(value.Byte() switch { 1 => "true", 2 => "false", _ => "null" });
                break;
            case Kind.Int16 or Kind.Int32 or Kind.Int64:
                writer.WriteNumberValue(value.Signed(SizeOf(kind)));
                break;
            case Kind.UInt16 or Kind.UInt32 or Kind.UInt64:
                writer.WriteNumberValue((ulong)value.Unsigned(SizeOf(kind)));
                break;
            case Kind.Double:
                var number = BitConverter.Int64BitsToDouble(value.Signed(8)).ToString(CultureInfo.InvariantCulture);
                writer.WriteRawValue(number.AsSpan().ContainsAny('.', 'E') ? number : number + ".0");
                break;
            case Kind.String:
                writer.WriteStringValue(value.Take(Length(value)).Span);
                break;
            default:
                WriteOpaque(writer, value.Byte(), new PacketReader(value.Take(Length(value))));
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
    private static void WriteContainer(Utf8JsonWriter writer, ReadOnlyMemory<byte> container, bool isObject, int size)
    {
        var entries = new PacketReader(container);
        var count = entries.Unsigned(size);
        entries.Take(size);
        var keys = new PacketReader(entries.Take(isObject ? count * (size + 2) : 0));
        if (isObject)
            writer.WriteStartObject();
        else
            writer.WriteStartArray();
        for (var index = 0; index < count; index++)
        {
            if (isObject)
                writer.WritePropertyName(container.Slice((int)keys.Unsigned(size), (int)keys.Unsigned(2)).Span);
            var kind = (Kind)entries.Byte();
            Write(writer, kind, SizeOf(kind) <= size ? entries.Take(size) : container[(int)entries.Unsigned(size)..]);
        }
        if (isObject)
            writer.WriteEndObject();
        else
            writer.WriteEndArray();
    }

    private static void WriteOpaque(Utf8JsonWriter writer, int type, PacketReader value)
    {
        if (type == (int)BinlogType.Decimal)
        {
            writer.WriteRawValue(BinlogValues.Decimal(value, precision: value.Byte(), scale: value.Byte()));
            return;
        }
        if (type is not ((int)BinlogType.Date or MySqlDateTime or MySqlTimestamp or MySqlTime))
        {
            writer.WriteStringValue($"base64:type{type}:{Convert.ToBase64String(value.Rest.Span)}");
            return;
        }
        var signed = value.Signed(8);
        var (packed, micros) = (Math.Abs(signed) >> 24, Math.Abs(signed) & 0xff_ffff);
        var date = BinlogValues.PackedDateTime(packed, 0) is { IsNull: false } text ? text.AsString()[..10] : "0000-00-00";
        writer.WriteStringValue(type switch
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
