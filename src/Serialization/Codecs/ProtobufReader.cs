using System.Buffers;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Reads one Protobuf message. Fields that the schema does not declare are skipped.</summary>
/// <remarks>Fields may occur in any order and more than once: the last scalar wins, items are appended, and the occurrences of a
/// message are merged. Merging equals reading the concatenated bytes, so nested messages are read after the last tag.</remarks>
internal ref struct ProtobufReader
{
    private const int TypicalFieldBytes = 4;

    private readonly ProtoTypeLayout _message;
    private readonly ReadOnlySpan<byte> _data;
    private readonly int _depth;
    private readonly StructBuilder _values;
    private WireReader _from;

    /// <summary>The items of repeated fields, by field index.</summary>
    private Dictionary<int, List<Value>>? _items;

    /// <summary>The concatenated bytes of message fields that occurred more than once, by field index.</summary>
    private Dictionary<int, ArrayBufferWriter<byte>>? _merged;

    /// <summary>The index of the field that each oneof has set.</summary>
    private Dictionary<string, int>? _oneofs;

    private ProtobufReader(ProtoTypeLayout message, ReadOnlySpan<byte> data, int depth)
    {
        _message = message;
        _data = data;
        _depth = depth;
        _values = new StructBuilder(message.RawType, data.Length / TypicalFieldBytes);
        _from = new WireReader(data);
    }

    public static Value Read(ProtoTypeLayout message, ReadOnlySpan<byte> data)
    {
        try
        {
            return ReadMessage(message, data, depth: 0);
        }
        catch (SchemaParseException error)
        {
            throw new DataMismatchException(error.Message);
        }
    }

    private static Value ReadMessage(ProtoTypeLayout message, ReadOnlySpan<byte> data, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var reader = new ProtobufReader(message, data, depth);
        while (!reader._from.AtEnd)
            reader.ReadField();
        var fields = reader.Finish();
        return message.WellKnown is { } wellKnown ? wellKnown.FromFields(fields) : fields;
    }

    private void ReadField()
    {
        var (number, wireType) = _from.Tag();
        if (!_message.IndexByNumber.TryGetValue(number, out var index) || !Accepts(_message.Fields[index], wireType))
        {
            _from.Skip(wireType, number);
            return;
        }
        var field = _message.Fields[index];
        if (_message.RawType.FieldArray[index].Oneof is { } oneof)
            ClearOtherMember(oneof, index);
        if (field.IsRepeated)
            ReadItems(field, index, wireType);
        else if (field.Item.Encoding == ProtoEncoding.Message)
            DeferMessage(index, ReadMessageBytes(field, wireType));
        else
            _values[index] = ProtobufScalars.Read(field.Item, ref _from);
    }

    // Protobuf's own parsers treat a field with another wire type as unknown.
    private static bool Accepts(ProtoFieldLayout field, WireType wireType) => wireType == field.Item.WireType
        || (wireType == WireType.Bytes && field.IsRepeated)
        || (wireType == WireType.StartGroup && field.Item.Encoding == ProtoEncoding.Message);

    private void ClearOtherMember(string oneof, int index)
    {
        if ((_oneofs ??= []).TryGetValue(oneof, out var previous) && previous != index)
        {
            _values[previous] = Value.Absent;
            _merged?.Remove(previous);
        }
        _oneofs[oneof] = index;
    }

    private void ReadItems(ProtoFieldLayout field, int index, WireType wireType)
    {
        if (!(_items ??= []).TryGetValue(index, out var items))
            _items[index] = items = [];
        if (field.Item.Encoding == ProtoEncoding.Message)
        {
            // A map entry does not count as a level of nesting.
            var isMap = _message.RawType.FieldArray[index].Type.Kind == DataKind.Map;
            items.Add(ReadMessage(field.Item, ReadMessageBytes(field, wireType), isMap ? _depth : _depth + 1));
        }
        else if (wireType == field.Item.WireType)
        {
            items.Add(ProtobufScalars.Read(field.Item, ref _from));
        }
        else
        {
            var packed = new WireReader(_from.Bytes());
            while (!packed.AtEnd)
                items.Add(ProtobufScalars.Read(field.Item, ref packed));
        }
    }

    private ReadOnlySpan<byte> ReadMessageBytes(ProtoFieldLayout field, WireType wireType) =>
        wireType == WireType.StartGroup ? _from.Group(field.Number) : _from.Bytes();

    // Until Finish, the field's slot holds the offset and length of its first occurrence.
    private void DeferMessage(int index, ReadOnlySpan<byte> bytes)
    {
        if (_values[index].Kind == ValueKind.Absent)
        {
            _data.Overlaps(bytes, out var offset);
            _values[index] = ((long)offset << 32) | (uint)bytes.Length;
            return;
        }
        if (!(_merged ??= []).TryGetValue(index, out var merged))
        {
            _merged[index] = merged = new ArrayBufferWriter<byte>();
            merged.Write(DeferredBytes(_values[index]));
        }
        merged.Write(bytes);
    }

    private readonly ReadOnlySpan<byte> DeferredBytes(Value location) => _data.Slice((int)(location.AsInt64() >> 32), (int)location.AsInt64());

    private readonly StructValue Finish()
    {
        if (_items is not null)
        {
            foreach (var (index, items) in _items)
                _values[index] = _message.RawType.FieldArray[index].Type.Kind == DataKind.Map ? ToMap(index, items) : Value.FromArray([.. items]);
        }
        var message = _values.Build();
        for (var slot = 0; slot < message.Slots.Length; slot++)
        {
            var index = message.FieldOfSlot(slot);
            var field = _message.Fields[index];
            if (field.IsRepeated || field.Item.Encoding != ProtoEncoding.Message || message.Slots[slot].Kind == ValueKind.Absent)
                continue;
            var bytes = _merged?.GetValueOrDefault(index) is { } merged ? merged.WrittenSpan : DeferredBytes(message.Slots[slot]);
            message.Slots[slot] = ReadMessage(field.Item, bytes, _depth + 1);
        }
        return message;
    }

    private readonly Value ToMap(int index, List<Value> entries)
    {
        var parts = _message.Fields[index].Item.Fields;
        var map = new OrderedDictionary<Value, Value>(entries.Count);
        foreach (var entry in entries)
            map[OrEmpty(entry.AsStruct()[0], parts[0].Item)] = OrEmpty(entry.AsStruct()[1], parts[1].Item);
        return Value.FromMap([.. map]);
    }

    private readonly Value OrEmpty(Value value, ProtoTypeLayout type)
    {
        if (value.Kind != ValueKind.Absent)
            return value;
        return type.Encoding == ProtoEncoding.Message ? ReadMessage(type, [], _depth + 1) : ProtobufScalars.Zero(type);
    }
}
