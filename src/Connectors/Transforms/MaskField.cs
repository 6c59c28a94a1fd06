using Platform.Connect.Java;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Transforms;

/// <summary>Replaces fields with the empty value of their type, or with a fixed value.</summary>
public abstract class MaskField : PartTransformation
{
    private const string Purpose = "mask fields";

    private static readonly ConfigKey<IReadOnlyList<string>> FieldNames = ConfigKey.List("fields", "The fields to mask.", null);

    private static readonly ConfigKey<string?> Replacement = new("replacement", ConfigType.String,
        "The value for masked numbers and strings. The default is 0, false or an empty value.",
        text => text is "" ? throw new FormatException("String must be non-empty") : text);

    private HashSet<string> _fields = [];
    private string? _replacement;
    private BigDecimal? _number;

    private protected MaskField(bool isKey)
        : base(isKey)
    {
    }

    private protected override void ReadConfig(PluginContext context)
    {
        _fields = [.. context.Config.Get(FieldNames)];
        _replacement = context.Config.Get(Replacement);
        _number = BigDecimal.TryParse(_replacement ?? "0", out var number) ? number : null;
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Schema is not { } schema)
        {
            var entries = Members.RequireMap(data.Value, Purpose).ToArray();
            foreach (var name in _fields)
                entries = Members.With(entries, name, Mask(null, Members.Get(entries, name), name));
            return new(null, Value.FromMap(entries));
        }
        var values = Defaults.Copy(schema, Members.RequireStruct(data.Value, Purpose));
        foreach (var name in _fields)
        {
            if (schema.IndexOf(name) is var index and >= 0)
                values[index] = Mask(schema.Fields[index].Schema, values[index], name);
        }
        return new(schema, schema.NewStruct(values));
    }

    private Value Mask(Schema? schema, Value value, string field) => value.Kind switch
    {
        ValueKind.Absent or ValueKind.Null => Value.Null,
        ValueKind.String => _replacement ?? "",
        ValueKind.Integer when _number is { } number => Casts.To(schema?.Type ?? SchemaType.Int64, number, field),
        ValueKind.Float when _number is { } number => Casts.To(SchemaType.Float32, number, field),
        ValueKind.Double when _number is { } number => Casts.To(SchemaType.Float64, number, field),
        ValueKind.Decimal when _replacement is null => default(BigDecimal),
        // Converters reject a decimal that does not have the scale of its schema.
        ValueKind.Decimal when _number is { } number => number.TryRescale(schema?.Scale ?? number.Scale, out var scaled) ? scaled : number,
        _ when _replacement is not null => throw new DataException($"Cannot mask the {value.Kind} value{SchemaRules.Where(field)} with this replacement."),
        ValueKind.Boolean => false,
        ValueKind.Date => Value.FromDays(0),
        ValueKind.Time => JavaDate.Time(0),
        ValueKind.Timestamp => JavaDate.Timestamp(0),
        ValueKind.Array => Value.FromArray(),
        ValueKind.Map => Value.FromMap(),
        _ => throw new DataException($"Cannot mask the {value.Kind} value{SchemaRules.Where(field)}. Remove the field with ReplaceField instead."),
    };
}

/// <summary>Applies <see cref="MaskField"/> to the key.</summary>
[Plugin(Package + "MaskField$Key")]
public sealed class MaskFieldKey() : MaskField(isKey: true);

/// <summary>Applies <see cref="MaskField"/> to the value.</summary>
[Plugin(Package + "MaskField$Value")]
public sealed class MaskFieldValue() : MaskField(isKey: false);
