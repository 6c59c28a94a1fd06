using System.Buffers.Binary;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Reads a value from Avro's binary encoding. Every length is checked before memory is allocated for it.</summary>
internal ref struct AvroReader(ReadOnlySpan<byte> data)
{
    private readonly ReadOnlySpan<byte> _data = data;
    private int _position;

    /// <summary>Fields, items and entries that may still be read.</summary>
    private long _budget = ValueLimits.ValuesFor(data.Length);

    /// <summary>Reads the start of a long sequence of records, with a lower limit than its size would allow.</summary>
    public AvroReader(ReadOnlySpan<byte> data, long maxValues)
        : this(data) => _budget = Math.Min(_budget, maxValues);

    /// <summary>The number of bytes that were read.</summary>
    public readonly int Position => _position;

    public Value Read(DataType type, int depth) => type.Kind switch
    {
        DataKind.Null => Value.Null,
        DataKind.Boolean => Take(1)[0] != 0,
        DataKind.Int32 => (long)ReadInt(),
        DataKind.Int64 => ReadLong(),
        DataKind.Float => BinaryPrimitives.ReadSingleLittleEndian(Take(sizeof(float))),
        DataKind.Double => (Value)BinaryPrimitives.ReadDoubleLittleEndian(Take(sizeof(double))),
        DataKind.Uuid when type.Size is { } size => new Guid(Take(size), bigEndian: true).ToString(),
        DataKind.String or DataKind.Uuid => StrictUtf8.Decode(ReadBytes(size: null)),
        DataKind.Bytes => ReadBytes(type.Size).ToArray(),
        DataKind.Decimal => DecimalBytes.Read(type, ReadBytes(type.Size)),
        DataKind.Enum => type.SymbolArray[ReadIndex(type.SymbolArray.Length)],
        DataKind.Date => Value.FromDays(ReadInt()),
        DataKind.Time => Value.FromUnits(ValueKind.Time, ReadLong(), type.Unit),
        DataKind.Timestamp => Value.FromUnits(ValueKind.Timestamp, ReadLong(), type.Unit),
        DataKind.LocalTimestamp => Value.FromUnits(ValueKind.LocalTimestamp, ReadLong(), type.Unit),
        DataKind.Array => ReadArray(type.Items, depth),
        DataKind.Map => ReadMap(type.Items, depth),
        DataKind.Union => ReadUnion(type.BranchArray, depth),
        _ => ReadRecord(type, depth),
    };

    private Value ReadRecord(DataType type, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var fields = type.FieldArray;
        Spend(fields.Length);
        var values = new Value[fields.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = Read(fields[i].Type, depth + 1);
        return new StructValue(type, values, null);
    }

    private Value ReadUnion(DataType[] branches, int depth)
    {
        var index = ReadIndex(branches.Length);
        return Read(branches[index], depth).InBranch(index);
    }

    private Value ReadArray(DataType itemType, int depth)
    {
        ValueLimits.CheckDepth(depth);
        Value[] items = [];
        var count = 0;
        while (ReadBlockLength() is var block and > 0)
        {
            Reserve(ref items, count + block);
            for (var end = count + block; count < end; count++)
                items[count] = Read(itemType, depth + 1);
        }
        Array.Resize(ref items, count);
        return Value.FromArray(items);
    }

    private Value ReadMap(DataType valueType, int depth)
    {
        ValueLimits.CheckDepth(depth);
        KeyValuePair<Value, Value>[] entries = [];
        var count = 0;
        while (ReadBlockLength() is var block and > 0)
        {
            Reserve(ref entries, count + block);
            for (var end = count + block; count < end; count++)
                entries[count] = new(StrictUtf8.Decode(ReadBytes(size: null)), Read(valueType, depth + 1));
        }
        Array.Resize(ref entries, count);
        return Value.FromMap(entries);
    }

    // Most writers use one block, which then gets an array of the exact size. Doubling keeps many small blocks linear.
    private static void Reserve<T>(ref T[] array, int length)
    {
        if (length > array.Length)
            Array.Resize(ref array, Math.Max(length, 2 * array.Length));
    }

    /// <summary>Reads the number of items in the next block, which is 0 after the last one.</summary>
    private int ReadBlockLength()
    {
        long count = ReadInt();
        if (count < 0)
        {
            // A negative count is followed by the size of the block in bytes.
            count = -count;
            ReadLong();
        }
        Spend(count);
        return (int)count;
    }

    private void Spend(long values)
    {
        _budget -= values;
        if (_budget < 0)
            throw TooManyValues();
    }

    private int ReadIndex(int count)
    {
        var index = ReadLong();
        return (ulong)index < (ulong)count ? (int)index : throw IndexOutOfRange(index, count);
    }

    private ReadOnlySpan<byte> ReadBytes(int? size) => Take(size ?? ReadLong());

    private int ReadInt()
    {
        var number = ReadLong();
        return number == (int)number ? (int)number : throw new DataMismatchException("the data contains an int of more than 32 bits");
    }

    private long ReadLong()
    {
        ulong zigzag = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if ((uint)_position >= (uint)_data.Length)
                throw Truncated();
            var next = _data[_position++];
            zigzag |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
                return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
        }
        throw new DataMismatchException("the data contains a number of more than ten bytes");
    }

    private ReadOnlySpan<byte> Take(long length)
    {
        if ((ulong)length > (ulong)(_data.Length - _position))
            throw Truncated();
        var taken = _data.Slice(_position, (int)length);
        _position += (int)length;
        return taken;
    }

    private static DataMismatchException Truncated() => new("the data ends too early");

    private static DataMismatchException IndexOutOfRange(long index, int count) => new(
        $"the data refers to branch or symbol {index}, but there are only {count}");

    private static DataMismatchException TooManyValues() =>
        new($"the record exceeds the limit of {ValueLimits.BaseValues} values plus {ValueLimits.ValuesPerByte} for each byte");
}
