using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Moves or copies fields to headers.</summary>
public abstract class HeaderFrom : PartTransformation
{
    private const string Purpose = "header from field";

    private static readonly ConfigKey<IReadOnlyList<string>> FieldNames = ConfigKey.List("fields", "The fields to move or copy.", null);
    private static readonly ConfigKey<IReadOnlyList<string>> HeaderNames = ConfigKey.List("headers", "The header for each field, in the same order.", null);
    private static readonly ConfigKey<string> Operation = ConfigKey.Choice("operation", "Whether the fields are moved or copied.", null, "move", "copy");

    private readonly SchemaCache<Projection> _remaining;
    private IReadOnlyList<string> _fields = [];
    private IReadOnlyList<string> _headers = [];
    private bool _moves;

    private protected HeaderFrom(bool isKey)
        : base(isKey) => _remaining = new(schema => Projection.Where(schema, name => !_fields.Contains(name)));

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        var (schema, value) = PartOf(record);
        List<ConnectHeader> headers = [.. record.Headers];
        for (var position = 0; position < _fields.Count; position++)
            headers.Add(new(_headers[position], FieldOf(schema, value, _fields[position])));
        return base.Apply(record with { Headers = headers });
    }

    private protected override void ReadConfig(PluginContext context)
    {
        _fields = context.Config.Get(FieldNames);
        _headers = context.Config.Get(HeaderNames);
        _moves = context.Config.Get(Operation) == "move";
        if (_fields.Count != _headers.Count)
            throw HeaderNames.Invalid(string.Join(',', _headers), $"It must have the same number of elements as '{FieldNames.Name}'");
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (!_moves)
            return data;
        if (data.Schema is { } schema)
            return _remaining[schema].Apply(schema, data.Value.AsStruct(), Defaults);
        return new(null, Value.FromMap([.. data.Value.AsMap().ToArray().Where(entry => !_fields.Contains(entry.Key.ToString()))]));
    }

    private SchemaAndValue FieldOf(Schema? schema, Value value, string name)
    {
        if (schema is null)
            return new(null, Members.Get(Members.RequireMap(value, Purpose), name));
        var parent = Members.RequireStruct(value, Purpose);
        var index = Members.RequireField(schema, name);
        return new(schema.Fields[index].Schema, Defaults.Get(schema, parent, index));
    }
}

/// <summary>Applies <see cref="HeaderFrom"/> to the key.</summary>
[Plugin(Package + "HeaderFrom$Key")]
public sealed class HeaderFromKey() : HeaderFrom(isKey: true);

/// <summary>Applies <see cref="HeaderFrom"/> to the value.</summary>
[Plugin(Package + "HeaderFrom$Value")]
public sealed class HeaderFromValue() : HeaderFrom(isKey: false);
