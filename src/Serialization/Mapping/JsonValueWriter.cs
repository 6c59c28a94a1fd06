using System.Buffers;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>Writes a value as JSON that <see cref="JsonValueReader"/> reads back as the same value.</summary>
internal readonly struct JsonValueWriter(Utf8JsonWriter to, JsonStyle style)
{
    public void Write(DataType type, Value value, int depth)
    {
        if (type.Kind == DataKind.Union)
            WriteUnion(type, value, depth);
        else if (value.Kind == ValueKind.Struct)
            WriteStruct(value.AsStruct(), depth);
        else if (value.Kind == ValueKind.Array)
            WriteArray(type, value, depth);
        else if (value.Kind == ValueKind.Map)
            WriteMap(type, value, depth);
        else
            JsonScalarWriter.Write(type, value, to, style);
    }

    private void WriteArray(DataType type, Value value, int depth)
    {
        ValueLimits.CheckDepth(depth);
        to.WriteStartArray();
        foreach (var item in value.AsArray().Span)
            Write(type.Items, item, depth + 1);
        to.WriteEndArray();
    }

    private void WriteMap(DataType type, Value value, int depth)
    {
        ValueLimits.CheckDepth(depth);
        to.WriteStartObject();
        foreach (var (key, item) in value.AsMap().Span)
        {
            to.WritePropertyName(key.ToString());
            Write(type.Items, item, depth + 1);
        }
        to.WriteEndObject();
    }

    private void WriteStruct(StructValue value, int depth)
    {
        ValueLimits.CheckDepth(depth);
        to.WriteStartObject();
        if (value.Type.Packer is not { } packer || !TryWritePacked(packer, value, depth))
            WriteFields(value, depth);
        to.WriteEndObject();
    }

    private void WriteFields(StructValue value, int depth)
    {
        var fields = value.Type.FieldArray;
        var count = style.RequiresAllFields ? fields.Length : value.Slots.Length;
        for (var position = 0; position < count; position++)
        {
            var field = fields[style.RequiresAllFields ? position : value.FieldOfSlot(position)];
            var item = style.RequiresAllFields ? value[position] : value.Slots[position];
            if (item.Kind == ValueKind.Absent)
                continue;
            to.WritePropertyName(style.UsesJsonNames ? field.Utf8JsonName : field.Utf8Name);
            Write(field.Type, item, depth + 1);
        }
        for (var index = 0; index < value.OtherFields.Count; index++)
        {
            to.WritePropertyName(value.OtherFields[index].Key);
            Write(DataType.Any, value.OtherFields[index].Value, depth + 1);
        }
    }

    private bool TryWritePacked(IMessagePacker packer, StructValue any, int depth)
    {
        var url = any[0].AsString();
        if (packer.Resolve(url) is not { } type)
            return false;
        var message = packer.Unpack(url, any[1].AsBytes().Span);
        to.WriteString(JsonValueReader.TypeMember, url);
        if (type is { Kind: DataKind.Struct, Packer: null })
        {
            WriteFields(message.AsStruct(), depth + 1);
            return true;
        }
        to.WritePropertyName(JsonValueReader.ValueMember);
        Write(type, message, depth + 1);
        return true;
    }

    private void WriteUnion(DataType union, Value value, int depth)
    {
        var index = ValueConversion.ChooseBranch(union, value);
        var branch = union.BranchArray[index];
        if (branch.Kind == DataKind.Null || (!style.NamesUnionBranches && !MayBeMisread(union, value)))
        {
            Write(branch, value, depth);
            return;
        }
        if (style.NamesUnionBranches)
        {
            to.WriteStartObject();
            to.WritePropertyName(branch.BranchName);
            Write(branch, value, depth);
            to.WriteEndObject();
            return;
        }
        WriteNamedIfMisread(union, index, value, depth);
    }

    // Another branch may accept the same JSON, and an object with one member may look like a wrapper.
    private static bool MayBeMisread(DataType union, Value value)
    {
        if (union.WithoutNull == union)
            return true;
        if (value.Kind == ValueKind.Map)
            return value.AsMap().Span is [var only] && union.IndexOf(only.Key.ToString()) >= 0;
        return value.Kind == ValueKind.Struct && Array.Exists(union.BranchArray, branch => value.AsStruct().Type.IndexOf(branch.BranchName) >= 0);
    }

    private void WriteNamedIfMisread(DataType union, int index, Value value, int depth)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var bare = new Utf8JsonWriter(buffer))
            new JsonValueWriter(bare, style).Write(union.BranchArray[index], value, depth);
        using var document = JsonDocument.Parse(buffer.WrittenMemory, JsonMapping.DeepJson);
        if (IsReadAs(union, index, document.RootElement))
        {
            document.RootElement.WriteTo(to);
            return;
        }
        to.WriteStartObject();
        to.WritePropertyName(union.BranchArray[index].BranchName);
        document.RootElement.WriteTo(to);
        to.WriteEndObject();
    }

    private bool IsReadAs(DataType union, int index, JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 1 && union.IndexOf(json.EnumerateObject().First().Name) >= 0)
            return false;
        try
        {
            return JsonMapping.Read(union, json, style).Branch == index;
        }
        catch (DataMismatchException)
        {
            // Stored data may violate its own schema, such as a decimal with too many digits.
            return false;
        }
    }
}
