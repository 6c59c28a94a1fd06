using Platform.Connect.Mappings;

namespace Platform.Connectors.Transforms;

/// <summary>Reads and changes the fields of structs and the entries of schemaless maps.</summary>
internal static class Members
{
    public static StructValue RequireStruct(Value value, string purpose) => value.Kind == ValueKind.Struct
        ? value.AsStruct()
        : throw new DataException($"Only Struct objects supported for [{purpose}], found: {Describe(value)}");

    public static ReadOnlySpan<KeyValuePair<Value, Value>> RequireMap(Value value, string purpose) => value.Kind == ValueKind.Map
        ? value.AsMap().Span
        : throw new DataException($"Only Map objects supported in absence of schema for [{purpose}], found: {Describe(value)}");

    public static int RequireField(Schema schema, string name) => schema.IndexOf(name) is var index and >= 0
        ? index
        : throw new DataException($"Unknown field: {name}. The schema has: "
            + DataMismatchException.Excerpt(string.Join(", ", schema.Fields.Select(field => field.Name))));

    /// <summary>Gets an entry, or null.</summary>
    public static Value Get(ReadOnlySpan<KeyValuePair<Value, Value>> map, string name) =>
        IndexOf(map, name) is var index and >= 0 ? map[index].Value : Value.Null;

    /// <summary>Returns a copy of a map in which an entry is replaced or added.</summary>
    public static KeyValuePair<Value, Value>[] With(ReadOnlySpan<KeyValuePair<Value, Value>> map, string name, Value value)
    {
        var index = IndexOf(map, name);
        return index < 0 ? [.. map, new(name, value)] : [.. map[..index], new(name, value), .. map[(index + 1)..]];
    }

    public static Value Get(this NullDefaults defaults, Schema schema, StructValue value, int index)
    {
        var member = value[index];
        return member.IsNull ? defaults.Apply(schema.Fields[index].Schema, member, schema.Fields[index].Name) : member;
    }

    /// <summary>Copies all fields into an array that has room for <paramref name="extra"/> more.</summary>
    public static Value[] Copy(this NullDefaults defaults, Schema schema, StructValue value, int extra = 0)
    {
        var count = schema.Fields.Count;
        var values = new Value[count + extra];
        for (var index = 0; index < count; index++)
            values[index] = defaults.Get(schema, value, index);
        return values;
    }

    /// <summary>Creates a required struct schema with other fields, and the name, version, documentation and parameters of the original.</summary>
    public static Schema WithFields(this Schema original, IEnumerable<SchemaField> fields) =>
        Schema.Struct(original.Name, fields) with { Version = original.Version, Doc = original.Doc, Parameters = original.Parameters };

    private static int IndexOf(ReadOnlySpan<KeyValuePair<Value, Value>> map, string name)
    {
        for (var index = 0; index < map.Length; index++)
        {
            if (map[index].Key is { Kind: ValueKind.String } key && key.AsString() == name)
                return index;
        }
        return -1;
    }

    private static string Describe(Value value) => value.IsNull
        ? "null. Skip tombstones with the predicate RecordIsTombstone."
        : $"{value.Kind}. Use a converter that reads fields, or wrap the value with HoistField.";
}

/// <summary>A struct schema whose fields are taken from another struct.</summary>
/// <param name="Schema">The new schema.</param>
/// <param name="Sources">For each of its fields, the index in the original.</param>
internal sealed record Projection(Schema Schema, int[] Sources)
{
    public static Projection Where(Schema original, Func<string, bool> keeps, Func<string, string>? rename = null)
    {
        var kept = original.Fields.Index().Where(field => keeps(field.Item.Name)).ToArray();
        var fields = kept.Select(field => field.Item with { Name = rename?.Invoke(field.Item.Name) ?? field.Item.Name });
        return new Projection(original.WithFields(fields), [.. kept.Select(field => field.Index)]);
    }

    public SchemaAndValue Apply(Schema original, StructValue value, NullDefaults defaults)
    {
        var values = new Value[Sources.Length];
        for (var index = 0; index < values.Length; index++)
            values[index] = defaults.Get(original, value, Sources[index]);
        return new(Schema, Schema.NewStruct(values));
    }
}
