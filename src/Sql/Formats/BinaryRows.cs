using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace Platform.Sql.Formats;

/// <summary>
/// The format of state stores and repartition topics. Each value is a tag and its content, so reading needs no schema, and equal rows have equal bytes.
/// Changelog topics outlive upgrades: tags may be added, but never changed.
/// </summary>
internal sealed class BinaryRows() : LocalRows("an internal row")
{
    private const int MaxVarintBytes = 10;
    private const int MaxKeptBufferBytes = 1024 * 1024;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _buffer;

    private enum Tag : byte
    {
        Null = 0,
        False = 1,
        True = 2,
        Integer = 3,
        Double = 4,
        Decimal = 5,
        String = 6,
        Bytes = 7,
        Date = 8,
        Time = 9,
        Timestamp = 10,
        Array = 11,
        Map = 12,
    }

    public static BinaryRows Instance { get; } = new();

    public override byte[] Write(Value[] row)
    {
        var buffer = _buffer ??= new ArrayBufferWriter<byte>();
        buffer.ResetWrittenCount();
        WriteNumber(buffer, row.Length);
        foreach (var value in row)
            WriteValue(buffer, value);
        if (buffer.Capacity > MaxKeptBufferBytes)
            _buffer = null;
        return buffer.WrittenSpan.ToArray();
    }

    public override Value[] Read(ReadOnlySpan<byte> bytes)
    {
        var row = ReadValues(ref bytes, depth: 0);
        return bytes.IsEmpty ? row : throw Corrupt();
    }

    private static DataMismatchException Corrupt() => new("the bytes are corrupt, or another application wrote them");

    private static void WriteValue(ArrayBufferWriter<byte> to, Value value)
    {
        switch (value.Kind)
        {
            case ValueKind.Absent or ValueKind.Null:
                WriteTag(to, Tag.Null);
                break;
            case ValueKind.Boolean:
                WriteTag(to, value.AsBoolean() ? Tag.True : Tag.False);
                break;
            case ValueKind.Integer:
                WriteTagged(to, Tag.Integer, value.AsInt64());
                break;
            case ValueKind.Double:
                WriteTag(to, Tag.Double);
                BinaryPrimitives.WriteDoubleBigEndian(to.GetSpan(sizeof(double)), double.IsNaN(value.AsDouble()) ? double.NaN : value.AsDouble());
                to.Advance(sizeof(double));
                break;
            case ValueKind.Decimal:
                WriteDecimal(to, value.AsDecimal());
                break;
            case ValueKind.String:
                var length = Encoding.UTF8.GetByteCount(value.AsString());
                WriteTagged(to, Tag.String, length);
                to.Advance(Encoding.UTF8.GetBytes(value.AsString(), to.GetSpan(length)));
                break;
            case ValueKind.Bytes:
                WriteTagged(to, Tag.Bytes, value.AsBytes().Length);
                to.Write(value.AsBytes().Span);
                break;
            case ValueKind.Date:
                WriteTagged(to, Tag.Date, value.AsDays());
                break;
            case ValueKind.Time or ValueKind.Timestamp:
                WriteTagged(to, value.Kind == ValueKind.Time ? Tag.Time : Tag.Timestamp, (long)value.ToUnits(TimeUnit.Milliseconds));
                break;
            case ValueKind.Array:
                WriteTagged(to, Tag.Array, value.AsArray().Length);
                foreach (var item in value.AsArray().Span)
                    WriteValue(to, item);
                break;
            case ValueKind.Map:
                WriteMap(to, value.AsMap().Span);
                break;
            default:
                throw new DataMismatchException($"no SQL type has values of the kind {value.Kind}");
        }
    }

    private static void WriteDecimal(ArrayBufferWriter<byte> to, BigDecimal number)
    {
        var length = number.Unscaled.GetByteCount();
        WriteTagged(to, Tag.Decimal, number.Scale);
        WriteNumber(to, length);
        number.Unscaled.TryWriteBytes(to.GetSpan(length), out _);
        to.Advance(length);
    }

    private static void WriteMap(ArrayBufferWriter<byte> to, ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        WriteTagged(to, Tag.Map, entries.Length);
        foreach (var (key, item) in entries)
        {
            WriteValue(to, key);
            WriteValue(to, item);
        }
    }

    private static void WriteTag(ArrayBufferWriter<byte> to, Tag tag)
    {
        to.GetSpan(1)[0] = (byte)tag;
        to.Advance(1);
    }

    private static void WriteTagged(ArrayBufferWriter<byte> to, Tag tag, long number)
    {
        WriteTag(to, tag);
        WriteNumber(to, number);
    }

    // A zigzag varint, as in Kafka's records.
    private static void WriteNumber(ArrayBufferWriter<byte> to, long number)
    {
        var span = to.GetSpan(MaxVarintBytes);
        var length = 0;
        var rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest >= 0x80; rest >>= 7)
            span[length++] = (byte)(rest | 0x80);
        span[length++] = (byte)rest;
        to.Advance(length);
    }

    private static Value ReadValue(ref ReadOnlySpan<byte> from, int depth) => (Tag)Take(ref from, 1)[0] switch
    {
        Tag.Null => Value.Null,
        Tag.False => false,
        Tag.True => true,
        Tag.Integer => ReadNumber(ref from),
        Tag.Double => (Value)BinaryPrimitives.ReadDoubleBigEndian(Take(ref from, sizeof(double))),
        Tag.Decimal => ReadDecimal(ref from),
        Tag.String => Encoding.UTF8.GetString(ReadSized(ref from)),
        Tag.Bytes => ReadSized(ref from).ToArray(),
        Tag.Date => Value.FromDays((int)ReadNumber(ref from)),
        Tag.Time => Value.FromUnits(ValueKind.Time, ReadNumber(ref from), TimeUnit.Milliseconds),
        Tag.Timestamp => Value.FromUnits(ValueKind.Timestamp, ReadNumber(ref from), TimeUnit.Milliseconds),
        Tag.Array => Value.FromArray(ReadValues(ref from, depth + 1)),
        Tag.Map => ReadMap(ref from, depth + 1),
        _ => throw Corrupt(),
    };

    private static Value[] ReadValues(ref ReadOnlySpan<byte> from, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var values = new Value[ReadCount(ref from)];
        for (var index = 0; index < values.Length; index++)
            values[index] = ReadValue(ref from, depth);
        return values;
    }

    private static Value ReadMap(ref ReadOnlySpan<byte> from, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var entries = new KeyValuePair<Value, Value>[ReadCount(ref from)];
        for (var index = 0; index < entries.Length; index++)
            entries[index] = KeyValuePair.Create(ReadValue(ref from, depth), ReadValue(ref from, depth));
        return Value.FromMap(entries);
    }

    private static Value ReadDecimal(ref ReadOnlySpan<byte> from)
    {
        var scale = ReadNumber(ref from);
        if (scale is < -BigDecimal.MaxDigits or > BigDecimal.MaxDigits)
            throw Corrupt();
        return new BigDecimal(new BigInteger(ReadSized(ref from)), (int)scale);
    }

    private static ReadOnlySpan<byte> ReadSized(scoped ref ReadOnlySpan<byte> from)
    {
        var length = ReadCount(ref from);
        return Take(ref from, length);
    }

    // Every item takes at least one byte, which bounds the allocation.
    private static int ReadCount(ref ReadOnlySpan<byte> from)
    {
        var count = ReadNumber(ref from);
        return count >= 0 && count <= from.Length ? (int)count : throw Corrupt();
    }

    private static long ReadNumber(ref ReadOnlySpan<byte> from)
    {
        var bits = 0UL;
        for (var index = 0; index < Math.Min(from.Length, MaxVarintBytes); index++)
        {
            bits |= (ulong)(from[index] & 0x7F) << (7 * index);
            if (from[index] >= 0x80)
                continue;
            from = from[(index + 1)..];
            return (long)(bits >> 1) ^ -(long)(bits & 1);
        }
        throw Corrupt();
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> from, int length)
    {
        if (length > from.Length)
            throw Corrupt();
        var taken = from[..length];
        from = from[length..];
        return taken;
    }
}
