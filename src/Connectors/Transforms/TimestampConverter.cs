using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Converts between text, Unix time and the logical types Date, Time and Timestamp.</summary>
public abstract class TimestampConverter : PartTransformation
{
    private const string Purpose = "converting timestamp formats";

    private static readonly ConfigKey<string?> FieldName = ConfigKey.OptionalString("field", "The field to convert. The default is the whole key or value.");

    private static readonly ConfigKey<Schema> Target =
        ConfigKey.Choice("target.type", "The type of the result.", null, "string", "unix", "Date", "Time", "Timestamp")
        .Select(word => word switch { "string" => Schema.String, "unix" => Schema.Int64, "Date" => Schema.Date, "Time" => Schema.Time, _ => Schema.Timestamp });

    private static readonly ConfigKey<SimpleDateFormat?> Format = ConfigKey.OptionalString("format",
        "The SimpleDateFormat pattern of a string input or result, in UTC.").Select(pattern => pattern is null ? null : new SimpleDateFormat(pattern));

    private static readonly ConfigKey<long> UnitsPerSecond = ConfigKey.Choice("unix.precision", "The unit of a Unix time input or result.",
        "milliseconds", "seconds", "milliseconds", "microseconds", "nanoseconds")
        .Select(word => word == "seconds" ? 1 : (long)Enum.Parse<TimeUnit>(word, true));

    private readonly SchemaCache<Schema> _schemas;
    private string? _field;
    private Schema _target = Schema.Timestamp;
    private SimpleDateFormat? _format;
    private long _unitsPerSecond;
    private int _currentYear;

    private protected TimestampConverter(bool isKey)
        : base(isKey) => _schemas = new(ConvertSchema);

    private protected override void ReadConfig(PluginContext context)
    {
        _field = context.Config.Get(FieldName);
        _target = context.Config.Get(Target);
        _format = context.Config.Get(Format);
        _unitsPerSecond = context.Config.Get(UnitsPerSecond);
        _currentYear = context.Time.GetUtcNow().Year;
        if (_target.Type == SchemaType.String && _format is null)
            throw new ConfigException(Format.Name, $"TimestampConverter requires {Format.Name} when {Target.Name} is string.");
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        var (schema, value) = data;
        var updated = schema is null ? null : _schemas[schema];
        if (_field is null || value.IsNull)
            return new(updated, Convert(value));
        if (schema is not null)
            return new(updated, ConvertStruct(schema, updated!, value));
        var map = Members.RequireMap(value, Purpose);
        return new(null, Value.FromMap(Members.With(map, _field, Convert(Members.Get(map, _field)))));
    }

    private Schema ConvertSchema(Schema schema)
    {
        if (_field is null)
            return TargetFor(schema);
        var fields = schema.Fields.Select(field => field.Name == _field ? field with { Schema = TargetFor(field.Schema) } : field);
        var updated = schema.WithFields(fields) with { IsOptional = schema.IsOptional };
        return schema.Default.IsNull ? updated : updated with { Default = ConvertStruct(schema, updated, schema.Default) };
    }

    private Schema TargetFor(Schema source) => source.Type is SchemaType.String or SchemaType.Int64 || source.Logical is LogicalKind.Date or LogicalKind.Time
        ? _target with { IsOptional = source.IsOptional }
        : throw NoTimestamp(SchemaRules.NameOf(source));

    private DataException NoTimestamp(string type) =>
        new($"The {type} value{SchemaRules.Where(_field)} is not a timestamp. TimestampConverter reads INT64, STRING, Date, Time and Timestamp.");

    private StructValue ConvertStruct(Schema schema, Schema updated, Value value)
    {
        var values = Defaults.Copy(schema, Members.RequireStruct(value, Purpose));
        if (schema.IndexOf(_field!) is var index and >= 0)
            values[index] = Convert(values[index]);
        return updated.NewStruct(values);
    }

    private Value Convert(Value value)
    {
        if (value.IsNull)
            return Value.Null;
        var milliseconds = value.Kind switch
        {
            ValueKind.Integer => Rescale(value.AsInt64(), _unitsPerSecond, TimeSpan.MillisecondsPerSecond),
            ValueKind.String => Parse(value.AsString()),
            _ => JavaDate.IsTemporal(value) ? JavaDate.ToMilliseconds(value) : throw NoTimestamp(value.Kind.ToString()),
        };
        return _target.Logical switch
        {
            LogicalKind.Date => JavaDate.FromNumber(LogicalKind.Date, JavaDate.Split(milliseconds).Days),
            LogicalKind.Time => JavaDate.Split(milliseconds).Time,
            LogicalKind.Timestamp => JavaDate.Timestamp(milliseconds),
            _ when _target.Type == SchemaType.String => _format!.Format(milliseconds),
            _ => Rescale(milliseconds, TimeSpan.MillisecondsPerSecond, _unitsPerSecond),
        };
    }

    private long Rescale(long count, long fromPerSecond, long toPerSecond)
    {
        var result = (Int128)count * toPerSecond / fromPerSecond;
        return result == (long)result
            ? (long)result
            : throw new DataException($"The time{SchemaRules.Where(_field)} is out of range. Check {UnitsPerSecond.Name}.");
    }

    private long Parse(string text)
    {
        if (_format is null)
            throw new DataException($"The timestamp{SchemaRules.Where(_field)} is a string. Set {Format.Name} to its pattern.");
        return _format.TryParse(text, _currentYear, out var milliseconds)
            ? milliseconds
            : throw new DataException($"Could not parse timestamp: the value{SchemaRules.Where(_field)} does not match the pattern in {Format.Name}.");
    }
}

/// <summary>Applies <see cref="TimestampConverter"/> to the key.</summary>
[Plugin(Package + "TimestampConverter$Key")]
public sealed class TimestampConverterKey() : TimestampConverter(isKey: true);

/// <summary>Applies <see cref="TimestampConverter"/> to the value.</summary>
[Plugin(Package + "TimestampConverter$Value")]
public sealed class TimestampConverterValue() : TimestampConverter(isKey: false);
