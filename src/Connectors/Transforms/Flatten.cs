using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Replaces nested structs or maps with fields whose names are joined by a delimiter.</summary>
public abstract class Flatten : PartTransformation
{
    private const string Purpose = "flattening";

    private static readonly ConfigKey<string> Delimiter = ConfigKey.String("delimiter", "The text between the names of the levels.", ".");

    private readonly SchemaCache<Schema> _schemas;
    private readonly List<KeyValuePair<Value, Value>> _entries = [];
    private readonly List<Value> _values = [];
    private string _delimiter = "";

    private protected Flatten(bool isKey)
        : base(isKey) => _schemas = new(schema => schema.WithFields(Leaves(schema, "", schema.IsOptional, schema.Default)));

    private protected override void ReadConfig(PluginContext context) => _delimiter = context.Config.Get(Delimiter);

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Value.IsNull)
            return data;
        if (data.Schema is null)
        {
            _entries.Clear();
            AddEntries(Members.RequireMap(data.Value, Purpose), "");
            return new(null, MapBuilder.Build(_entries));
        }
        var value = Members.RequireStruct(data.Value, Purpose);
        var flat = _schemas[data.Schema];
        _values.Clear();
        AddValues(data.Schema, value);
        return new(flat, flat.NewStruct([.. _values]));
    }

    private string Join(string prefix, string name) => prefix.Length == 0 ? name : prefix + _delimiter + name;

    private void AddEntries(ReadOnlySpan<KeyValuePair<Value, Value>> map, string prefix)
    {
        foreach (var (key, value) in map)
        {
            var name = Join(prefix, key.ToString());
            if (value.Kind == ValueKind.Map)
                AddEntries(value.AsMap().Span, name);
            else
                _entries.Add(new(name, value));
        }
    }

    private void AddValues(Schema schema, StructValue? parent)
    {
        for (var index = 0; index < schema.Fields.Count; index++)
        {
            var value = parent is null ? Value.Null : Defaults.Get(schema, parent, index);
            if (schema.Fields[index].Schema is { Type: SchemaType.Struct } nested)
                AddValues(nested, value.IsNull ? null : Members.RequireStruct(value, Purpose));
            else
                _values.Add(value);
        }
    }

    private IEnumerable<SchemaField> Leaves(Schema parent, string prefix, bool isOptional, Value parentDefault) => parent.Fields.SelectMany((field, index) =>
    {
        var name = Join(prefix, field.Name);
        var schema = field.Schema with
        {
            IsOptional = isOptional || field.Schema.IsOptional,
            Default = field.Schema.Default.IsNull && !parentDefault.IsNull ? parentDefault.AsStruct()[index] : field.Schema.Default,
        };
        return schema.Type switch
        {
            SchemaType.Struct => Leaves(schema, name, schema.IsOptional, schema.Default),
            SchemaType.Map => throw new DataException($"Flatten does not support the map in the field '{name}'. Remove it with ReplaceField first."),
            _ => [new SchemaField(name, schema)],
        };
    });
}

/// <summary>Applies <see cref="Flatten"/> to the key.</summary>
[Plugin(Package + "Flatten$Key")]
public sealed class FlattenKey() : Flatten(isKey: true);

/// <summary>Applies <see cref="Flatten"/> to the value.</summary>
[Plugin(Package + "Flatten$Value")]
public sealed class FlattenValue() : Flatten(isKey: false);
