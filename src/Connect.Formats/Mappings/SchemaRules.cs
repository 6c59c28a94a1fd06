namespace Platform.Connect.Mappings;

/// <summary>Which values a Connect schema allows.</summary>
internal static class SchemaRules
{
    public static ValueKind KindOf(Schema schema) => schema.Logical switch
    {
        LogicalKind.Decimal => ValueKind.Decimal,
        LogicalKind.Date => ValueKind.Date,
        LogicalKind.Time => ValueKind.Time,
        LogicalKind.Timestamp => ValueKind.Timestamp,
        _ => KindOf(schema.Type),
    };

    public static bool IsInRange(SchemaType type, long number) => type switch
    {
        SchemaType.Int8 => number == (sbyte)number,
        SchemaType.Int16 => number == (short)number,
        SchemaType.Int32 => number == (int)number,
        _ => true,
    };

    public static string NameOf(Schema schema) => schema.Logical == LogicalKind.None ? schema.Type.ToString().ToUpperInvariant() : schema.Logical.ToString();

    public static string Where(string? field) => field is null ? "" : $" in the field '{field}'";

    public static DataException Mismatch(Schema schema, Value value, string? field) => value.IsNull
        ? new($"Invalid null value for required {NameOf(schema)} field{(field is null ? "" : $" '{field}'")}. Make the schema optional or give it a default.")
        : new($"The {value.Kind} value{Where(field)} does not fit its schema, which has the type {NameOf(schema)}.");

    public static int ScaleOf(Schema schema) => schema.Scale is { } scale and >= -BigDecimal.MaxDigits and <= BigDecimal.MaxDigits
        ? scale
        : throw new DataException("Invalid Decimal schema: the parameter 'scale' is missing or is not a valid scale.");

    private static ValueKind KindOf(SchemaType type) => type switch
    {
        SchemaType.Float32 => ValueKind.Float,
        SchemaType.Float64 => ValueKind.Double,
        SchemaType.Boolean => ValueKind.Boolean,
        SchemaType.String => ValueKind.String,
        SchemaType.Bytes => ValueKind.Bytes,
        SchemaType.Array => ValueKind.Array,
        SchemaType.Map => ValueKind.Map,
        SchemaType.Struct => ValueKind.Struct,
        _ => ValueKind.Integer,
    };
}
