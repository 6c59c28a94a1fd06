using Platform.Serialization.Protobuf;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Writes Protobuf messages. Every field that is set is written, even if it has its default value.</summary>
internal static class ProtobufWriter
{
    public static void WriteMessage(ProtoTypeLayout message, Value value, WireWriter to, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var type = message.RawType;
        var fields = message.WellKnown is { } wellKnown ? wellKnown.ToFields(type, value) : ValueConversion.ToStruct(type, value);
        Dictionary<string, Field>? oneofs = null;
        var required = 0;
        for (var slot = 0; slot < fields.Slots.Length; slot++)
        {
            var index = fields.FieldOfSlot(slot);
            var field = type.FieldArray[index];
            if (!IsWritten(field, fields.Slots[slot]))
                continue;
            if (field.Oneof is { } oneof && !(oneofs ??= []).TryAdd(oneof, field))
                throw ValueConversion.OneofConflict(oneofs[oneof], field);
            if (!field.IsOptional)
                required++;
            try
            {
                WriteField(message.Fields[index], field.Type, fields.Slots[slot], to, depth);
            }
            catch (DataMismatchException error) when (message.WellKnown is null && error.PassesThrough(field.Name))
            {
                throw;
            }
        }
        if (required < type.RequiredFields)
            throw ValueConversion.MissingField(type.FieldArray.Where((field, index) => !field.IsOptional && fields.IsNull(index)).First());
    }

    private static bool IsNull(this StructValue fields, int index) => !fields.IsSet(index) || fields[index].IsNull;

    private static bool IsWritten(Field field, Value value) => value.Kind != ValueKind.Absent && !(value.IsNull && field.IsUnsetByNull);

    private static void WriteField(ProtoFieldLayout field, DataType type, Value value, WireWriter to, int depth)
    {
        if (!field.IsRepeated)
            WriteTagged(field, value, to, depth);
        else if (type.Kind == DataKind.Map)
            WriteMap(field, ValueConversion.ToEntries(type, value).Span, to, depth);
        else
            WriteItems(field, ValueConversion.ToItems(type, value), to, depth);
    }

    private static void WriteItems(ProtoFieldLayout field, ReadOnlySpan<Value> items, WireWriter to, int depth)
    {
        if (items.IsEmpty)
            return;
        var start = field.IsPacked ? to.BeginBytes(field.Number) : 0;
        for (var index = 0; index < items.Length; index++)
        {
            try
            {
                if (field.IsPacked)
                    ProtobufScalars.Write(field.Item, items[index], to);
                else
                    WriteTagged(field, items[index], to, depth);
            }
            catch (DataMismatchException error) when (error.PassesThrough(index))
            {
                throw;
            }
        }
        if (field.IsPacked)
            to.EndBytes(start);
    }

    private static void WriteMap(ProtoFieldLayout field, ReadOnlySpan<KeyValuePair<Value, Value>> entries, WireWriter to, int depth)
    {
        foreach (var (key, value) in entries)
        {
            var start = to.BeginBytes(field.Number);
            try
            {
                WriteTagged(field.Item.Fields[0], key, to, depth);
                WriteTagged(field.Item.Fields[1], value, to, depth);
            }
            catch (DataMismatchException error) when (error.PassesThrough(key))
            {
                throw;
            }
            to.EndBytes(start);
        }
    }

    private static void WriteTagged(ProtoFieldLayout field, Value value, WireWriter to, int depth)
    {
        if (field.Item.Encoding != ProtoEncoding.Message)
        {
            to.Tag(field.Number, field.Item.WireType);
            ProtobufScalars.Write(field.Item, value, to);
        }
        else if (field.IsGroup)
        {
            to.Tag(field.Number, WireType.StartGroup);
            WriteMessage(field.Item, value, to, depth + 1);
            to.Tag(field.Number, WireType.EndGroup);
        }
        else
        {
            var start = to.BeginBytes(field.Number);
            WriteMessage(field.Item, value, to, depth + 1);
            to.EndBytes(start);
        }
    }
}
