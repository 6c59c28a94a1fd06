using Platform.Connectors.Converters;

namespace Platform.Connectors.Jdbc;

/// <summary>The fields of a key or a value. Layouts are compared by reference, so that a record finds its plan without comparing names.</summary>
internal sealed class RecordLayout(string[] names, Schema?[] schemas)
{
    /// <summary>The layout of null.</summary>
    public static RecordLayout Empty { get; } = new([], []);

    /// <summary>The names. A key that has no fields has one empty name.</summary>
    public string[] Names { get; } = names;

    public Schema?[] Schemas { get; } = schemas;

    /// <summary>Whether it has a field that <c>ExtractNewRecordState</c> adds under its default name.</summary>
    public bool HasEventMetadata { get; } = Array.Exists(names, name =>
        name is "__deleted" or "__op" or "__table" or "__lsn" or "__ts_ms" or "__source_ts_ms");

    public bool IsPrimitive => Names is [""];

    /// <summary>Gets a field by its place in the layout.</summary>
    public static Value FieldOf(Value data, int index) => data.Kind switch
    {
        ValueKind.Struct => data.AsStruct()[index],
        ValueKind.Map => data.AsMap().Span[index].Value,
        _ => data,
    };

    /// <summary>Gets a field of a struct or a schemaless object. It is <see cref="Value.Absent"/> if there is none.</summary>
    public static SchemaAndValue FieldOf(SchemaAndValue data, string name)
    {
        if (data.Value.Kind == ValueKind.Struct && data.Schema?.IndexOf(name) is >= 0 and var index)
            return new(data.Schema.Fields[index].Schema, data.Value.AsStruct()[index]);
        foreach (var (key, value) in data.Value.Kind == ValueKind.Map ? data.Value.AsMap().Span : [])
        {
            if (key == name)
                return new(null, value);
        }
        return default;
    }
}

/// <summary>Finds the layouts of the keys or the values of a topic.</summary>
internal sealed class RecordLayouts
{
    private readonly SchemaCache<RecordLayout> _bySchema = new(schema => schema.Type == SchemaType.Struct
        ? new RecordLayout([.. schema.Fields.Select(field => field.Name)], [.. schema.Fields.Select(field => field.Schema)])
        : new RecordLayout([""], [schema]));

    private readonly RecordLayout _schemalessPrimitive = new([""], [null]);
    private readonly Dictionary<string, RecordLayout> _byNames = [];
    private RecordLayout _lastMap = RecordLayout.Empty;

    public RecordLayout Of(SchemaAndValue data)
    {
        if (data.Value.IsNull)
            return RecordLayout.Empty;
        if (data.Value.Kind != ValueKind.Map)
            return data.Schema is null ? _schemalessPrimitive : _bySchema[data.Schema];
        if (HasNames(data.Value.AsMap().Span, _lastMap.Names))
            return _lastMap;
        string[] names = [.. data.Value.AsMap().ToArray().Select(entry => entry.Key.ToString())];
        if (_byNames.Count >= SchemaCache<RecordLayout>.DefaultCapacity)
            _byNames.Clear();
        var joined = string.Join('\0', names);
        if (!_byNames.TryGetValue(joined, out var layout) || layout.Names.Length != names.Length)
            _byNames[joined] = layout = new RecordLayout(names, new Schema?[names.Length]);
        return _lastMap = layout;
    }

    private static bool HasNames(ReadOnlySpan<KeyValuePair<Value, Value>> entries, string[] names)
    {
        if (entries.Length != names.Length)
            return false;
        for (var index = 0; index < names.Length; index++)
        {
            if (entries[index].Key != names[index])
                return false;
        }
        return true;
    }
}
