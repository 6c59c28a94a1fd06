using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Turns the raw rows of one query into structs.</summary>
internal sealed class ResultSchema
{
    private const int MaxCachedSchemas = 1000;

    private readonly string _source;
    private readonly DatabaseZone _zone;
    private readonly Schema _schema;
    private readonly Func<Value, Value>[] _converters;

    // The decimals whose columns have no fixed scale, and a schema for each combination of their scales.
    private readonly int[] _variable;
    private readonly Dictionary<string, Schema> _scaled = [];

    public ResultSchema(Config config, DatabaseZone zone, string? name, IReadOnlyList<SqlColumn> columns)
    {
        _source = name ?? "the query";
        _zone = zone;
        var numerics = config.Get(SourceKeys.PrecisionMapping) && !config.IsSet(SourceKeys.Numerics) ? NumericMapping.PrecisionOnly
            : config.Get(SourceKeys.Numerics);
        var types = columns.Select(column => TypeOf(column, numerics, config.Get(SourceKeys.Granularity))).ToList();
        _converters = [.. types.Select(type => type.Convert)];
        _schema = Schema.Struct(name, columns.Zip(types, (column, type) => new SchemaField(column.Name, type.Schema with { IsOptional = column.IsNullable })));
        _variable = [.. Enumerable.Range(0, columns.Count).Where(index => types[index].Schema.Logical == LogicalKind.Decimal && columns[index].Scale is null)];
    }

    /// <summary>Parses a raw timestamp. SQLite may hold one as milliseconds.</summary>
    public static long MicrosOf(Value raw) => raw.Kind == ValueKind.Integer ? checked(raw.AsInt64() * 1000) : SqlTime.ParseTimestamp(raw.AsString());

    public static long IntegerOf(Value raw) => raw.Kind == ValueKind.Integer ? raw.AsInt64() : PostgresText.Integer(raw.ToString());

    public SchemaAndValue Convert(Value[] raw)
    {
        var values = new Value[_converters.Length];
        var index = 0;
        try
        {
            for (; index < values.Length; index++)
            {
                if (raw[index].IsNull && !_schema.Fields[index].Schema.IsOptional)
                    throw new FormatException("It is a zero date in a NOT NULL column");
                values[index] = raw[index].IsNull ? Value.Null : _converters[index](raw[index]);
            }
        }
        catch (Exception error) when (error is FormatException or OverflowException or InvalidCastException)
        {
            throw new DataException($"The column {_schema.Fields[index].Name} of {_source} cannot be converted: {error.Message.TrimEnd('.')}.", error);
        }
        var schema = _variable.Length == 0 ? _schema : SchemaWithScalesOf(values);
        return new SchemaAndValue(schema, schema.NewStruct(values));
    }

    private Schema SchemaWithScalesOf(Value[] values)
    {
        int ScaleOf(int index) => values[index].IsNull ? 0 : values[index].AsDecimal().Scale;

        var scales = string.Join(',', _variable.Select(ScaleOf));
        if (_scaled.TryGetValue(scales, out var schema))
            return schema;
        if (_scaled.Count >= MaxCachedSchemas)
            _scaled.Clear();
        return _scaled[scales] = Schema.Struct(_schema.Name, _schema.Fields.Select((field, index) =>
            _variable.Contains(index) ? field with { Schema = Schema.Decimal(ScaleOf(index)) with { IsOptional = field.Schema.IsOptional } } : field));
    }

    private (Schema Schema, Func<Value, Value> Convert) TypeOf(
        SqlColumn column, NumericMapping numerics, TimestampGranularity granularity) => column.Kind switch
        {
            SqlKind.Boolean => (Schema.Boolean, raw => raw.Kind == ValueKind.String ? raw.AsString() is "t" or "true" : raw.AsInt64() != 0),
            SqlKind.Int8 => Integer(Schema.Int8),
            SqlKind.Int16 => Integer(Schema.Int16),
            SqlKind.Int32 => Integer(Schema.Int32),
            SqlKind.Int64 => Integer(Schema.Int64),
            SqlKind.Float32 => (Schema.Float32, raw => raw.Kind == ValueKind.Float ? raw : float.Parse(raw.ToString(), CultureInfo.InvariantCulture)),
            SqlKind.Float64 => Double(),
            SqlKind.Decimal => Decimal(column, column.TypeName == "numeric" ? numerics : NumericMapping.None),
            SqlKind.Bytes when column.TypeName == "bytea" => (Schema.Bytes, raw => PostgresText.Bytes(raw.AsString())),
            SqlKind.Bytes => (Schema.Bytes, raw => raw.Kind == ValueKind.Bytes ? raw : Encoding.UTF8.GetBytes(raw.ToString())),
            SqlKind.Date => (Schema.Date, raw => Value.FromDays(raw.Kind == ValueKind.String
                ? SqlTime.ParseDate(raw.AsString())
                : (int)SqlTime.FloorDivide(MicrosOf(raw), SqlTime.MicrosPerDay))),
            SqlKind.Time or SqlKind.ZonedTime => (Schema.Time, raw => Time(raw, column.Kind == SqlKind.ZonedTime)),
            SqlKind.Timestamp or SqlKind.ZonedTimestamp => Timestamp(granularity,
                raw => column.Kind == SqlKind.Timestamp && raw.Kind == ValueKind.String ? _zone.ToUtc(MicrosOf(raw)) : MicrosOf(raw)),
            _ => (Schema.String, raw => raw.ToString()),
        };

    private static (Schema, Func<Value, Value>) Integer(Schema schema) => (schema, raw => IntegerOf(raw));

    private static (Schema, Func<Value, Value>) Double() =>
        (Schema.Float64, raw => raw.Kind == ValueKind.Double ? raw : double.Parse(raw.ToString(), CultureInfo.InvariantCulture));

    private static (Schema, Func<Value, Value>) Decimal(SqlColumn column, NumericMapping mapping)
    {
        var fitsInt64 = column.Precision < 19;
        if (mapping != NumericMapping.None && fitsInt64 && column.Scale == 0)
            return Integer(column.Precision switch { > 9 => Schema.Int64, > 4 => Schema.Int32, > 2 => Schema.Int16, _ => Schema.Int8 });
        if ((mapping == NumericMapping.BestFit && fitsInt64) || (mapping == NumericMapping.BestFitEagerDouble && column.Scale != 0))
            return Double();
        return (Schema.Decimal(column.Scale ?? 0, column.Precision), raw => PostgresText.Decimal(raw.ToString()));
    }

    private Value Time(Value raw, bool isZoned)
    {
        var micros = raw.Kind == ValueKind.Integer ? MicrosOf(raw) : SqlTime.ParseTime(raw.AsString());
        if (!isZoned && micros is < 0 or > SqlTime.MicrosPerDay)
            throw new FormatException("It is not a time of day");
        if (raw.Kind == ValueKind.String)
            micros = isZoned ? SqlTime.TimeOfDay(micros) : _zone.TimeToUtc(micros);
        return Value.FromUnits(ValueKind.Time, micros / 1000, TimeUnit.Milliseconds);
    }

    private (Schema, Func<Value, Value>) Timestamp(TimestampGranularity granularity, Func<Value, long> micros)
    {
        string LocalText(Value raw) => SqlTime.IsoTimestamp(_zone.ToLocal(micros(raw)), SqlTime.MaxDigits).TrimEnd('Z');

        return granularity switch
        {
            TimestampGranularity.MicrosLong => (Schema.Int64, raw => micros(raw)),
            TimestampGranularity.NanosLong => (Schema.Int64, raw => checked(micros(raw) * 1000)),
            TimestampGranularity.MicrosString => (Schema.String, raw => micros(raw).ToString(CultureInfo.InvariantCulture)),
            TimestampGranularity.NanosString => (Schema.String, raw => ((Int128)micros(raw) * 1000).ToString(CultureInfo.InvariantCulture)),
            TimestampGranularity.MicrosIsoDatetimeString => (Schema.String, raw => LocalText(raw)),
            TimestampGranularity.NanosIsoDatetimeString => (Schema.String, raw => LocalText(raw) + "000"),
            _ => (Schema.Timestamp, raw => Value.FromUnits(ValueKind.Timestamp, SqlTime.FloorDivide(micros(raw), 1000), TimeUnit.Milliseconds)),
        };
    }
}
