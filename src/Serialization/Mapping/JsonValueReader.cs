using System.Runtime.InteropServices;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>Reads one JSON document as a value of a type.</summary>
internal sealed partial class JsonValueReader(JsonStyle style, JsonElement root)
{
    /// <summary>The member that names the message in a <c>google.protobuf.Any</c>.</summary>
    public const string TypeMember = "@type";

    /// <summary>The member that holds a packed message whose JSON form is not an object.</summary>
    public const string ValueMember = "value";

    /// <summary>Values that may still be read. Only failed attempts at union branches can use this up.</summary>
    private long _budget = ValueLimits.ValuesFor(root.ValueKind == JsonValueKind.Undefined ? 0 : JsonMarshal.GetRawUtf8Value(root).Length);

    public Value Read(DataType type, JsonElement json, int depth)
    {
        _budget--;
        switch (type.Kind, json.ValueKind)
        {
            case (DataKind.Union, _):
                return ReadUnion(type, json, depth);
            case (DataKind.Struct, JsonValueKind.Object) when type.Packer is not null && json.TryGetProperty(TypeMember, out var typeUrl):
                return ReadPacked(type, typeUrl, json, depth);
            case (DataKind.Struct, JsonValueKind.Object):
                return ReadStruct(type, json, depth, ignoredMember: null);
            case (DataKind.Array or DataKind.Any, JsonValueKind.Array):
                return ReadArray(type, json, depth);
            case (DataKind.Map or DataKind.Any, JsonValueKind.Object):
                return ReadMap(type, json, depth);
            default:
                return JsonScalarReader.TryRead(type, json, style, out var value) is { } problem ? throw new DataMismatchException(problem) : value;
        }
    }

    private Value ReadArray(DataType type, JsonElement json, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var items = new Value[json.GetArrayLength()];
        var index = 0;
        try
        {
            foreach (var item in json.EnumerateArray())
            {
                items[index] = Read(type.Items, item, depth + 1);
                index++;
            }
        }
        catch (DataMismatchException error) when (error.PassesThrough(index))
        {
            throw;
        }
        return Value.FromArray(items);
    }

    private Value ReadMap(DataType type, JsonElement json, int depth)
    {
        ValueLimits.CheckDepth(depth);
        var entries = new KeyValuePair<Value, Value>[json.GetPropertyCount()];
        var keys = new HashSet<Value>(entries.Length);
        foreach (var member in json.EnumerateObject())
        {
            try
            {
                if (ValueText.TryParse(type.Keys, member.Name, out var key) is { } problem)
                    throw new DataMismatchException($"the key is invalid: {problem}");
                if (!keys.Add(key))
                    throw new DataMismatchException("the key is given twice");
                entries[keys.Count - 1] = new(key, Read(type.Items, member.Value, depth + 1));
            }
            catch (DataMismatchException error) when (error.PassesThrough(member.Name))
            {
                throw;
            }
        }
        return Value.FromMap(entries);
    }

    private StructValue ReadStruct(DataType type, JsonElement json, int depth, string? ignoredMember)
    {
        ValueLimits.CheckDepth(depth);
        var fields = type.FieldArray;
        var values = new StructBuilder(type, json.GetPropertyCount());
        List<KeyValuePair<string, Value>>? others = null;
        Dictionary<string, Field>? oneofs = null;
        var mandatory = 0;
        var index = -1;
        foreach (var member in json.EnumerateObject())
        {
            // Members usually follow the order of the schema, and that comparison allocates nothing.
            index = index + 1 < fields.Length && member.NameEquals(fields[index + 1].Utf8Name) ? index + 1 : type.IndexOf(member.Name);
            if (index < 0)
            {
                if (type.IsOpen)
                    (others ??= []).Add(new(member.Name, ReadMember(DataType.Any, member, depth)));
                else if (member.Name != ignoredMember)
                    throw ValueConversion.UnknownField(type, member.Name);
                continue;
            }
            var field = fields[index];
            if (values[index].Kind != ValueKind.Absent)
                throw new DataMismatchException($"the field '{field.Name}' is given twice") { Path = "/" + member.Name };
            if (field.IsUnsetByNull && member.Value.ValueKind == JsonValueKind.Null)
                continue;
            if (field.Oneof is { } oneof && !(oneofs ??= []).TryAdd(oneof, field))
                throw ValueConversion.OneofConflict(oneofs[oneof], field);
            values[index] = ReadMember(field.Type, member, depth);
            if (IsMandatory(field))
                mandatory++;
        }
        if (mandatory < (style.RequiresAllFields ? fields.Length : type.RequiredFields))
            SetMissingFields(type, values);
        return values.Build(others);
    }

    private bool IsMandatory(Field field) => style.RequiresAllFields || !field.IsOptional;

    // Generated clients and spreadsheets leave out null fields.
    private void SetMissingFields(DataType type, StructBuilder values)
    {
        Spend(type.FieldArray.Length);
        foreach (var (index, field) in type.FieldArray.Index())
        {
            if (!IsMandatory(field) || values[index].Kind != ValueKind.Absent)
                continue;
            if (style.RequiresAllFields || !field.Type.IsNullable)
                throw ValueConversion.MissingField(field);
            values[index] = Value.Null;
        }
    }

    private Value ReadMember(DataType type, JsonProperty member, int depth)
    {
        try
        {
            return Read(type, member.Value, depth + 1);
        }
        catch (DataMismatchException error) when (error.PassesThrough(member.Name))
        {
            throw;
        }
    }

    private StructValue ReadPacked(DataType type, JsonElement typeUrl, JsonElement json, int depth)
    {
        var url = typeUrl.ValueKind == JsonValueKind.String ? typeUrl.GetString()! : "";
        var packed = type.Packer!.Resolve(url) ?? throw new DataMismatchException(
            $"the schema does not define the message {JsonScalarReader.Show(typeUrl)}; import it, or write \"typeUrl\" and \"value\" in base64");
        Value message;
        if (packed is { Kind: DataKind.Struct, Packer: null })
            message = ReadStruct(packed, json, depth + 1, ignoredMember: TypeMember);
        else if (json.GetPropertyCount() == 2 && json.TryGetProperty(ValueMember, out var value))
            message = Read(packed, value, depth + 1);
        else
            throw new DataMismatchException($"exactly the members \"{TypeMember}\" and \"{ValueMember}\" are expected for {url}");
        return new StructValue(type, url, type.Packer.Pack(url, message));
    }

    private void Spend(int values)
    {
        _budget -= values;
        if (_budget < 0)
            throw new DataMismatchException($"reading the JSON exceeds the limit of {ValueLimits.BaseValues} values plus {ValueLimits.ValuesPerByte} "
                + "for each byte; write all fields, and name the branches of unions, as in {\"com.example.Order\": {…}}");
    }
}
