using Platform.Serialization.Protobuf;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Writes a value in Avro's binary encoding, whose integers and strings are built from the same parts as Protobuf's.</summary>
internal sealed class AvroWriter
{
    private readonly WireWriter _to = new();

    /// <summary>Bytes written for fields that were not set. Defaults of nested records can multiply.</summary>
    private long _defaultBytes;

    public static byte[] Write(DataType type, Value value)
    {
        var writer = new AvroWriter();
        writer.Write(type, value, depth: 0);
        return writer._to.ToArray();
    }

    /// <summary>Gets the content of a <c>bytes</c> or <c>fixed</c> value.</summary>
    public static ReadOnlySpan<byte> BytesOf(DataType type, Value value)
    {
        value = ScalarConversion.Convert(type, value);
        return type.Kind switch
        {
            DataKind.Decimal => DecimalBytes.Write(type, value.AsDecimal()),
            DataKind.Uuid => Guid.Parse(value.AsString()).ToByteArray(bigEndian: true),
            _ => value.AsBytes().Span,
        };
    }

    private void Write(DataType type, Value value, int depth)
    {
        switch (type.Kind)
        {
            case DataKind.Struct:
                WriteRecord(ValueConversion.ToStruct(type, value), depth);
                break;
            case DataKind.Array:
                WriteArray(type.Items, ValueConversion.ToItems(type, value), depth);
                break;
            case DataKind.Map:
                WriteMap(type, ValueConversion.ToEntries(type, value).Span, depth);
                break;
            case DataKind.Union:
                var branch = ValueConversion.ChooseBranch(type, value);
                _to.ZigZag(branch);
                Write(type.BranchArray[branch], value, depth);
                break;
            case DataKind.Bytes or DataKind.Decimal or DataKind.Uuid when type.Size is not null:
                _to.Raw(BytesOf(type, value));
                break;
            case DataKind.Bytes or DataKind.Decimal:
                var bytes = BytesOf(type, value);
                _to.ZigZag(bytes.Length);
                _to.Raw(bytes);
                break;
            default:
                WriteScalar(type, ScalarConversion.Convert(type, value));
                break;
        }
    }

    private void WriteScalar(DataType type, Value value)
    {
        switch (type.Kind)
        {
            case DataKind.Boolean:
                _to.Varint(value.AsBoolean() ? 1u : 0u);
                break;
            case DataKind.Int32 or DataKind.Int64:
                _to.ZigZag(value.AsInt64());
                break;
            case DataKind.Float:
                _to.Fixed32(BitConverter.SingleToUInt32Bits(value.AsFloat()));
                break;
            case DataKind.Double:
                _to.Fixed64(BitConverter.DoubleToUInt64Bits(value.AsDouble()));
                break;
            case DataKind.String or DataKind.Uuid:
                _to.Utf8(value.AsString(), hasZigZagLength: true);
                break;
            case DataKind.Enum:
                _to.ZigZag(type.IndexOf(value.AsString()));
                break;
            case DataKind.Date:
                _to.ZigZag(value.AsDays());
                break;
            case DataKind.Time or DataKind.Timestamp or DataKind.LocalTimestamp:
                var units = value.ToUnits(type.Unit);
                if (units < long.MinValue || units > long.MaxValue)
                    throw new DataMismatchException($"{value} is outside the range of 64-bit {type.Unit.ToString().ToLowerInvariant()} since 1970");
                _to.ZigZag((long)units);
                break;
        }
    }

    private void WriteRecord(StructValue record, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var fields = record.Type.FieldArray;
        for (var index = 0; index < fields.Length; index++)
        {
            var value = record[index];
            if (value.Kind == ValueKind.Absent && !fields[index].Type.IsNullable)
                throw ValueConversion.MissingField(fields[index]);
            var start = _to.Length;
            WritePart(fields[index].Name, fields[index].Type, value, depth);
            if (record.IsSet(index))
                continue;
            _defaultBytes += 1 + _to.Length - start;
            if (_defaultBytes > ValueLimits.MaxDefaultBytes)
                throw new DataMismatchException($"the default values of the record exceed the limit of {ValueLimits.MaxDefaultBytes} bytes");
        }
    }

    private void WriteArray(DataType itemType, ReadOnlySpan<Value> items, int depth)
    {
        ValueLimits.CheckDepth(depth);
        if (!items.IsEmpty)
            _to.ZigZag(items.Length);
        for (var index = 0; index < items.Length; index++)
            WritePart(index, itemType, items[index], depth);
        _to.ZigZag(0);
    }

    private void WriteMap(DataType type, ReadOnlySpan<KeyValuePair<Value, Value>> entries, int depth)
    {
        ValueLimits.CheckDepth(depth);
        if (!entries.IsEmpty)
            _to.ZigZag(entries.Length);
        foreach (var (key, value) in entries)
        {
            WritePart(key, type.Keys, key, depth);
            WritePart(key, type.Items, value, depth);
        }
        _to.ZigZag(0);
    }

    private void WritePart<TName>(TName name, DataType type, Value value, int depth)
    {
        try
        {
            Write(type, value, depth + 1);
        }
        catch (DataMismatchException error) when (error.PassesThrough(name))
        {
            throw;
        }
    }
}
