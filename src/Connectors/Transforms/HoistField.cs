using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Wraps the key or value in a struct or map with one field.</summary>
public abstract class HoistField : PartTransformation
{
    private static readonly ConfigKey<string> FieldName = ConfigKey.String("field", "The name of the field.");

    private readonly SchemaCache<Schema> _schemas;
    private string _field = "";

    private protected HoistField(bool isKey)
        : base(isKey) => _schemas = new(schema => Schema.Struct(null, new SchemaField(_field, schema)));

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [FieldName];

    private protected override void ReadConfig(PluginContext context) => _field = context.Config.Get(FieldName);

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Schema is null)
            return new(null, Value.FromMap(new KeyValuePair<Value, Value>(_field, data.Value)));
        if (data.Value.IsNull && !data.Schema.IsOptional)
            throw SchemaRules.Mismatch(data.Schema, data.Value, _field);
        var schema = _schemas[data.Schema];
        return new(schema, schema.NewStruct(data.Value));
    }
}

/// <summary>Applies <see cref="HoistField"/> to the key.</summary>
[Plugin(Package + "HoistField$Key")]
public sealed class HoistFieldKey() : HoistField(isKey: true);

/// <summary>Applies <see cref="HoistField"/> to the value.</summary>
[Plugin(Package + "HoistField$Value")]
public sealed class HoistFieldValue() : HoistField(isKey: false);
