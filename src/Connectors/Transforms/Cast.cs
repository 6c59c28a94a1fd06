using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Casts fields, or the whole key or value, to another type.</summary>
public abstract class Cast : PartTransformation
{
    private const string Purpose = "cast types";

    private static readonly ConfigKey<(SchemaType? Whole, Dictionary<string, SchemaType> Fields)> Spec = ConfigKey.List("spec",
        "Pairs of field:type, or one type for the whole value. The types are int8, int16, int32, int64, float32, float64, boolean and string.", null)
        .Select(ParseSpec);

    private readonly SchemaCache<(Schema Schema, SchemaType?[] Targets)> _plans;
    private SchemaType? _whole;
    private Dictionary<string, SchemaType> _fields = [];

    private protected Cast(bool isKey)
        : base(isKey) => _plans = new(Plan);

    private protected override void ReadConfig(PluginContext context) => (_whole, _fields) = context.Config.Get(Spec);

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Value.IsNull)
            return data;
        if (data.Schema is not { } schema)
            return new(null, CastSchemaless(data.Value));
        var (updated, targets) = _plans[schema];
        if (_whole is { } type)
            return new(updated, Casts.To(type, data.Value, null));
        var values = Defaults.Copy(schema, Members.RequireStruct(data.Value, Purpose));
        for (var index = 0; index < values.Length; index++)
        {
            if (targets[index] is { } target)
                values[index] = Casts.To(target, values[index], schema.Fields[index].Name);
        }
        return new(updated, updated.NewStruct(values));
    }

    private static (SchemaType? Whole, Dictionary<string, SchemaType> Fields) ParseSpec(IReadOnlyList<string> items)
    {
        if (items is [var only] && !only.Contains(':', StringComparison.Ordinal))
            return (ParseType(only), []);
        var fields = new Dictionary<string, SchemaType>();
        foreach (var item in items)
        {
            if (item.Split(':', StringSplitOptions.TrimEntries) is not [var field, var type])
                throw new FormatException("Specify either pairs of field:type, or one type for the whole value");
            fields[field] = ParseType(type);
        }
        return fields.Count > 0 ? (null, fields) : throw new FormatException("Must specify at least one field to cast");
    }

    private static SchemaType ParseType(string name) =>
        name is [> '9', ..] && Enum.TryParse<SchemaType>(name, ignoreCase: true, out var type) && type <= SchemaType.String
            ? type
            : throw new FormatException($"Cannot cast to '{name}'. Use int8, int16, int32, int64, float32, float64, boolean or string");

    private static Schema CastSchema(Schema original, SchemaType type, string? field) =>
        new(type) { IsOptional = original.IsOptional, Default = Casts.To(type, original.Default, field) };

    private Value CastSchemaless(Value value)
    {
        if (_whole is { } whole)
            return Casts.To(whole, value, null);
        var map = Members.RequireMap(value, Purpose);
        foreach (var (field, type) in _fields)
        {
            value = Value.FromMap(Members.With(map, field, Casts.To(type, Members.Get(map, field), field)));
            map = value.AsMap().Span;
        }
        return value;
    }

    private (Schema, SchemaType?[]) Plan(Schema schema)
    {
        if (_whole is { } whole)
        {
            // The name of a logical type would contradict the new type.
            var basics = schema.Logical == LogicalKind.None ? schema : Schema.String;
            var cast = CastSchema(schema, whole, null);
            return (cast with { Name = basics.Name, Version = basics.Version, Doc = schema.Doc, Parameters = basics.Parameters }, []);
        }
        SchemaType?[] targets = [.. schema.Fields.Select(field => _fields.TryGetValue(field.Name, out var type) ? type : (SchemaType?)null)];
        var fields = schema.Fields.Zip(targets, (field, target) =>
            target is { } type ? field with { Schema = CastSchema(field.Schema, type, field.Name) } : field);
        return (schema.WithFields(fields) with { IsOptional = schema.IsOptional }, targets);
    }
}

/// <summary>Applies <see cref="Cast"/> to the key.</summary>
[Plugin(Package + "Cast$Key")]
public sealed class CastKey() : Cast(isKey: true);

/// <summary>Applies <see cref="Cast"/> to the value.</summary>
[Plugin(Package + "Cast$Value")]
public sealed class CastValue() : Cast(isKey: false);
