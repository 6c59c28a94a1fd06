using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Replaces the key with fields of the value.</summary>
[Plugin(Package + "ValueToKey")]
public sealed class ValueToKey : PartTransformation
{
    private const string Purpose = "copying fields from value to key";

    private static readonly ConfigKey<IReadOnlyList<string>> FieldNames = ConfigKey.List("fields", "The fields of the value that form the key.", null);

    private readonly SchemaCache<Projection> _keys;
    private string[] _fields = [];

    /// <summary>Creates the transformation.</summary>
    public ValueToKey()
        : base(isKey: true) => _keys = new(KeyOf);

    private protected override void ReadConfig(PluginContext context) => _fields = [.. context.Config.Get(FieldNames).Distinct()];

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        var (schema, value) = record.Value;
        if (schema is null)
        {
            var entries = _fields.Select(name => new KeyValuePair<Value, Value>(name, Members.Get(Members.RequireMap(value, Purpose), name)));
            return new(null, Value.FromMap([.. entries]));
        }
        var fields = Members.RequireStruct(value, Purpose);
        return _keys[schema].Apply(schema, fields, Defaults);
    }

    private Projection KeyOf(Schema schema)
    {
        int[] sources = [.. _fields.Select(name => Members.RequireField(schema, name))];
        return new Projection(Schema.Struct(null, sources.Select(index => schema.Fields[index])), sources);
    }
}
