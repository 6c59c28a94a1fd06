using System.Buffers;
using Platform.Connect.Java;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Writes the payload of JsonConverter.</summary>
internal sealed class JsonDataWriter(JsonOutput output, NullDefaults defaults, bool writesDecimalsAsNumbers)
{
    private static readonly SearchValues<byte> QuotedNumber = SearchValues.Create("\"0123456789+eE"u8);

    /// <summary>Set when the base64 text of a decimal has only the characters of a number, such as "1234".</summary>
    public bool WroteAmbiguousDecimal { get; set; }

    /// <summary>Writes a value. Without a layout, the value is schemaless.</summary>
    public void Write(JsonLayout? layout, Value value)
    {
        if (layout is not null && value.Kind != layout.Kind)
            value = Conform(layout, value);
        switch (value.Kind)
        {
            case ValueKind.Absent or ValueKind.Null:
                output.Raw("null"u8);
                break;
            case ValueKind.String:
                output.String(value.AsString());
                break;
            case ValueKind.Integer:
                if (layout is not null && !SchemaRules.IsInRange(layout.Schema.Type, value.AsInt64()))
                    throw SchemaRules.Mismatch(layout.Schema, value, layout.Field);
                output.Number(value.AsInt64());
                break;
            case ValueKind.Boolean:
                output.Boolean(value.AsBoolean());
                break;
            case ValueKind.Float:
                output.Number(value.AsFloat());
                break;
            case ValueKind.Double:
                output.Number(value.AsDouble());
                break;
            case ValueKind.Bytes:
                output.Bytes(value.AsBytes().Span);
                break;
            case ValueKind.Array:
                WriteArray(layout?.Values, value.AsArray().Span);
                break;
            case ValueKind.Map:
                WriteMap(layout, value.AsMap().Span);
                break;
            default:
                WriteWithSchema(layout ?? throw new DataException($"JsonConverter cannot write a {value.Kind} value without a schema."), value);
                break;
        }
    }

    private Value Conform(JsonLayout layout, Value value)
    {
        value = defaults.Apply(layout.Schema, value, layout.Field);
        if (value.Kind == layout.Kind || (value.IsNull && layout.Schema.IsOptional))
            return value;
        throw SchemaRules.Mismatch(layout.Schema, value, layout.Field);
    }

    private void WriteWithSchema(JsonLayout layout, Value value)
    {
        if (value.Kind == ValueKind.Struct)
            WriteStruct(layout, value.AsStruct());
        else if (value.Kind != ValueKind.Decimal)
            output.Number(JavaDate.ToNumber(value));
        else if (writesDecimalsAsNumbers)
            output.Raw(JavaText.Of(value));
        else if (value.AsDecimal() is var number && (number.Scale == layout.Scale || number.Unscaled.IsZero))
            WriteDecimal(DecimalBytes.Write(layout.Schema.DataType, number));
        else
            throw new DataException($"Decimal value{SchemaRules.Where(layout.Field)} has mismatching scale for given Decimal schema. "
                + $"Schema has scale {layout.Scale}, value has scale {number.Scale}.");
    }

    private void WriteDecimal(ReadOnlySpan<byte> unscaled)
    {
        var start = output.Written.Length;
        output.Bytes(unscaled);
        WroteAmbiguousDecimal |= !output.Written.Span[start..].ContainsAnyExcept(QuotedNumber);
    }

    // All records of a snapshot share their source struct, which is about half of each record.
    private void WriteStruct(JsonLayout layout, StructValue value)
    {
        if (!layout.IsChangeSource)
        {
            WriteFields(layout, value);
            return;
        }
        var isRepeated = ReferenceEquals(layout.LastWritten.Value, value);
        if (isRepeated && layout.LastWritten.Json is { } json)
        {
            output.Raw(json);
            return;
        }
        var start = output.Written.Length;
        WriteFields(layout, value);
        layout.LastWritten = (value, isRepeated ? output.Written[start..].ToArray() : null);
    }

    private void WriteFields(JsonLayout layout, StructValue value)
    {
        var fields = layout.Fields;
        if (value.Type.FieldArray.Length != fields.Length)
            throw new DataException($"Mismatching schema: the struct{SchemaRules.Where(layout.Field)} does not have the fields of its schema.");
        output.Raw('{');
        for (var index = 0; index < fields.Length; index++)
        {
            output.Raw(fields[index].Label);
            Write(fields[index], value[index]);
            output.Raw(',');
        }
        output.Close('}');
    }

    private void WriteArray(JsonLayout? layout, ReadOnlySpan<Value> items)
    {
        output.Raw('[');
        foreach (var item in items)
        {
            Write(layout, item);
            output.Raw(',');
        }
        output.Close(']');
    }

    private void WriteMap(JsonLayout? layout, ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        var isObject = layout?.Keys is { } keys ? keys.Kind == ValueKind.String : HasStringKeys(entries);
        output.Raw(isObject ? '{' : '[');
        foreach (var (key, value) in entries)
        {
            if (!isObject)
                output.Raw('[');
            else if (key.IsNull)
                throw new DataException($"The map{SchemaRules.Where(layout?.Field)} has a null key, which a JSON object cannot hold.");
            Write(layout?.Keys, key);
            output.Raw(isObject ? ':' : ',');
            Write(layout?.Values, value);
            output.Raw(isObject ? ","u8 : "],"u8);
        }
        output.Close(isObject ? '}' : ']');
    }

    private static bool HasStringKeys(ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Key.Kind != ValueKind.String)
                return false;
        }
        return true;
    }
}
