using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Derives the column that the sink creates for a field.</summary>
internal static class FieldTypes
{
    public static SqlColumn ColumnFor(string name, Schema schema)
    {
        var kind = LogicalKindOf(schema) ?? PlainKindOf(schema);
        var column = new SqlColumn(name, kind) { IsNullable = schema.IsOptional };
        return kind switch
        {
            SqlKind.Decimal => column with { Precision = schema.Precision, Scale = schema.Scale },
            SqlKind.Bits when int.TryParse(schema.Parameter(DebeziumTypes.LengthParameter), CultureInfo.InvariantCulture, out var bits)
                && bits < int.MaxValue =>
                column with { Precision = bits },
            SqlKind.Time or SqlKind.Timestamp when MicrosPerUnit(schema) == 1000 => column with { Scale = 3 },
            SqlKind.Array => column with { Item = ColumnFor(name, schema.ValueSchema!) },
            _ => column,
        };
    }

    /// <summary>The length of the unit that a time or timestamp counts; 0 for nanoseconds.</summary>
    public static int MicrosPerUnit(Schema schema) => schema switch
    {
        { Logical: LogicalKind.Time or LogicalKind.Timestamp } or { Name: DebeziumTypes.Time or DebeziumTypes.Timestamp } => 1000,
        { Name: DebeziumTypes.NanoTime or DebeziumTypes.NanoTimestamp } => 0,
        _ => 1,
    };

    public static SqlKind? LogicalKindOf(Schema schema) => schema switch
    {
        { Logical: LogicalKind.Decimal } or { Name: DebeziumTypes.VariableScaleDecimal } => SqlKind.Decimal,
        { Logical: LogicalKind.Date } or { Name: DebeziumTypes.Date or DebeziumTypes.IsoDate } => SqlKind.Date,
        { Logical: LogicalKind.Time } or { Name: DebeziumTypes.Time or DebeziumTypes.MicroTime or DebeziumTypes.NanoTime or DebeziumTypes.IsoTime } =>
            SqlKind.Time,
        { Logical: LogicalKind.Timestamp } => SqlKind.Timestamp,
        { Name: DebeziumTypes.Timestamp or DebeziumTypes.MicroTimestamp or DebeziumTypes.NanoTimestamp or DebeziumTypes.IsoTimestamp } => SqlKind.Timestamp,
        { Name: DebeziumTypes.ZonedTimestamp } => SqlKind.ZonedTimestamp,
        { Name: DebeziumTypes.ZonedTime } => SqlKind.ZonedTime,
        { Name: DebeziumTypes.MicroDuration or DebeziumTypes.Interval } => SqlKind.Interval,
        { Name: DebeziumTypes.Bits } => SqlKind.Bits,
        { Name: DebeziumTypes.Json } => SqlKind.Json,
        { Name: DebeziumTypes.Uuid } => SqlKind.Uuid,
        { Name: DebeziumTypes.Point } => SqlKind.Point,
        { Name: DebeziumTypes.Geometry or DebeziumTypes.Geography } => SqlKind.Geometry,
        _ => null,
    };

    private static SqlKind PlainKindOf(Schema schema) => schema.Type switch
    {
        SchemaType.Boolean => SqlKind.Boolean,
        SchemaType.Int8 => SqlKind.Int8,
        SchemaType.Int16 => SqlKind.Int16,
        SchemaType.Int32 => SqlKind.Int32,
        SchemaType.Int64 => SqlKind.Int64,
        SchemaType.Float32 => SqlKind.Float32,
        SchemaType.Float64 => SqlKind.Float64,
        SchemaType.String => SqlKind.Text,
        SchemaType.Bytes => SqlKind.Bytes,
        SchemaType.Array when schema.ValueSchema is { } item && (LogicalKindOf(item) ?? PlainKindOf(item)) is not SqlKind.Array
            && (item.Type is not (SchemaType.Struct or SchemaType.Map) || LogicalKindOf(item) is not null) => SqlKind.Array,
        _ => SqlKind.Json,
    };
}
