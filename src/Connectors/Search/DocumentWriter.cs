using Platform.Connect.Java;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Search;

/// <summary>Writes values as documents, and schemas as the mappings that fit those documents.</summary>
internal sealed class DocumentWriter(JsonOutput output, bool compactsMaps)
{
    /// <summary>Writes the members of a document, each followed by a comma.</summary>
    /// <param name="value">A struct, or a map with string keys.</param>
    /// <param name="schema">The schema from which the mapping was derived, or null for a dynamic mapping.</param>
    /// <exception cref="DataException">The value is not an object.</exception>
    public void WriteMembers(Value value, Schema? schema)
    {
        if (value.Kind == ValueKind.Struct)
        {
            var members = value.AsStruct();
            for (var index = 0; index < members.Type.Fields.Count; index++)
                WriteMember(members.Type.Fields[index].Name, members[index], schema?.Fields[index].Schema);
            return;
        }
        if (value.Kind != ValueKind.Map || !HasStringKeys(value))
            throw new DataException("A document must be a JSON object. For JSON text, use JsonConverter with schemas.enable=false. Otherwise use HoistField.");
        foreach (var (key, member) in value.AsMap().Span)
            WriteMember(key.AsString(), member, schema?.ValueSchema);
    }

    public void WriteMember(string name, Value value, Schema? schema)
    {
        output.String(name);
        output.Raw(':');
        Write(value, schema);
        output.Raw(',');
    }

    public void WriteMapping(Schema schema) => WriteProperties(schema.Fields);

    private static bool HasStringKeys(Value map)
    {
        foreach (var entry in map.AsMap().Span)
        {
            if (entry.Key.Kind != ValueKind.String)
                return false;
        }
        return true;
    }

    private static string MappingOf(Schema schema) => (schema.Logical, schema.Type) switch
    {
        (LogicalKind.Decimal, _) or (_, SchemaType.Float64) => """{"type":"double"}""",
        (not LogicalKind.None, _) => """{"type":"date"}""",
        (_, SchemaType.Int8) => """{"type":"byte"}""",
        (_, SchemaType.Int16) => """{"type":"short"}""",
        (_, SchemaType.Int32) => """{"type":"integer"}""",
        (_, SchemaType.Int64) => """{"type":"long"}""",
        (_, SchemaType.Float32) => """{"type":"float"}""",
        (_, SchemaType.Boolean) => """{"type":"boolean"}""",
        (_, SchemaType.Bytes) => """{"type":"binary"}""",
        (_, SchemaType.String) => """{"type":"text","fields":{"keyword":{"type":"keyword","ignore_above":256}}}""",
        _ => """{"type":"object"}""",
    };

    private bool IsObject(Schema map) => compactsMaps && map.KeySchema?.Type == SchemaType.String;

    private void WriteProperties(IEnumerable<SchemaField> fields)
    {
        output.Raw("{\"properties\":{"u8);
        foreach (var field in fields)
        {
            // Any field can hold an array of its type.
            var schema = field.Schema;
            while (schema is { Type: SchemaType.Array, ValueSchema: { } items })
                schema = items;
            output.String(field.Name);
            output.Raw(':');
            if (schema.Type == SchemaType.Struct)
                WriteProperties(schema.Fields);
            else if (schema is { Type: SchemaType.Map, KeySchema: { } keys, ValueSchema: { } values } && !IsObject(schema))
                WriteProperties([new("key", keys), new("value", values)]);
            else
                output.Raw(MappingOf(schema));
            output.Raw(',');
        }
        output.Close('}');
        output.Raw('}');
    }

    private void Write(Value value, Schema? schema)
    {
        switch (value.Kind)
        {
            case ValueKind.Absent or ValueKind.Null:
                output.Raw("null"u8);
                break;
            case ValueKind.Boolean:
                output.Boolean(value.AsBoolean());
                break;
            case ValueKind.Integer:
                output.Number(value.AsInt64());
                break;
            case ValueKind.Float:
                output.Number(value.AsFloat());
                break;
            case ValueKind.Double:
                output.Number(value.AsDouble());
                break;
            case ValueKind.Decimal:
                output.Raw(value.AsDecimal().ToString());
                break;
            case ValueKind.String:
                output.String(value.AsString());
                break;
            case ValueKind.Bytes:
                output.Bytes(value.AsBytes().Span);
                break;
            case ValueKind.Date or ValueKind.Time or ValueKind.Timestamp:
                // A field of the type date reads a number as milliseconds, so a number of days would be in January 1970.
                output.Number(schema is null ? JavaDate.ToNumber(value) : JavaDate.ToMilliseconds(value));
                break;
            case ValueKind.Array:
                WriteArray(value, schema);
                break;
            case ValueKind.Map when schema is null ? !HasStringKeys(value) : !IsObject(schema):
                WriteEntries(value, schema);
                break;
            default:
                output.Raw('{');
                WriteMembers(value, schema);
                output.Close('}');
                break;
        }
    }

    private void WriteArray(Value array, Schema? schema)
    {
        output.Raw('[');
        foreach (var item in array.AsArray().Span)
        {
            Write(item, schema?.ValueSchema);
            output.Raw(',');
        }
        output.Close(']');
    }

    private void WriteEntries(Value map, Schema? schema)
    {
        output.Raw('[');
        foreach (var (key, value) in map.AsMap().Span)
        {
            output.Raw('{');
            WriteMember("key", key, schema?.KeySchema);
            WriteMember("value", value, schema?.ValueSchema);
            output.Close('}');
            output.Raw(',');
        }
        output.Close(']');
    }
}
