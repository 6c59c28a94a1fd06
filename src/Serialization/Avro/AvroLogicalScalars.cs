using Platform.Serialization.Languages;

namespace Platform.Serialization.Avro;

/// <summary>Reads a single value of Avro as the type of a column.</summary>
internal static class AvroLogicalScalars
{
    private const int DefaultDigits = 10;

    public static LogicalType Read(AvroSchema schema) => schema.Type switch
    {
        AvroType.Bytes or AvroType.Fixed when IsLogical(schema, "decimal") => LogicalType.Decimal(
            Number(schema, "precision") ?? DefaultDigits, Number(schema, "scale") ?? 0),
        AvroType.Fixed => new LogicalType(LogicalKind.BINARY) { Length = ((FixedSchema)schema).Size },
        AvroType.Bytes => LogicalType.Sized(
            (LogicalKind.BINARY, LogicalKind.VARBINARY), least: null, Number(schema, "flink.maxLength")),
        AvroType.String => LogicalType.Sized((LogicalKind.CHAR, LogicalKind.VARCHAR),
            Number(schema, "flink.minLength"), Number(schema, "flink.maxLength")),
        AvroType.Int => ReadInt(schema),
        AvroType.Long => ReadLong(schema),
        AvroType.Boolean => new LogicalType(LogicalKind.BOOLEAN),
        AvroType.Float => new LogicalType(LogicalKind.FLOAT),
        AvroType.Double => new LogicalType(LogicalKind.DOUBLE),
        _ => throw new LogicalTypeException("null alone is not a column type; use a union with another type"),
    };

    private static LogicalType ReadInt(AvroSchema schema)
    {
        if (Text(schema, "logicalType") is not null)
            return IsLogical(schema, "date") ? new LogicalType(LogicalKind.DATE)
                : IsLogical(schema, "time-millis") ? Timed(schema, LogicalKind.TIME, digits: 3)
                : new LogicalType(LogicalKind.INT);
        return Text(schema, "connect.type")?.ToLowerInvariant() switch
        {
            null => new LogicalType(LogicalKind.INT),
            "int8" => new LogicalType(LogicalKind.TINYINT),
            "int16" => new LogicalType(LogicalKind.SMALLINT),
            var other => throw new LogicalTypeException($"the connect.type of an int must be int8, int16 or absent, not {other}"),
        };
    }

    private static LogicalType ReadLong(AvroSchema schema) => Text(schema, "logicalType")?.ToLowerInvariant() switch
    {
        "time-micros" => Timed(schema, LogicalKind.TIME, digits: 6, isWidest: true),
        "timestamp-millis" => Timed(schema, LogicalKind.TIMESTAMP_LTZ, digits: 3),
        "timestamp-micros" => Timed(schema, LogicalKind.TIMESTAMP_LTZ, digits: 6),
        "timestamp-nanos" => Timed(schema, LogicalKind.TIMESTAMP_LTZ, digits: 9, isWidest: true),
        "local-timestamp-millis" => Timed(schema, LogicalKind.TIMESTAMP, digits: 3),
        "local-timestamp-micros" => Timed(schema, LogicalKind.TIMESTAMP, digits: 6),
        "local-timestamp-nanos" => Timed(schema, LogicalKind.TIMESTAMP, digits: 9, isWidest: true),
        _ => new LogicalType(LogicalKind.BIGINT),
    };

    // flink.precision may say that fewer digits are used than the type has; more only where there is no wider type.
    private static LogicalType Timed(AvroSchema schema, LogicalKind kind, int digits, bool isWidest = false)
    {
        var used = Number(schema, "flink.precision") ?? digits;
        return used <= digits || isWidest ? LogicalType.Timed(kind, used) : throw new LogicalTypeException(string.Create(
            CultureInfo.InvariantCulture, $"flink.precision is {used}, but {Text(schema, "logicalType")} has {digits} digits"));
    }

    private static bool IsLogical(AvroSchema schema, string name) =>
        string.Equals(Text(schema, "logicalType"), name, StringComparison.OrdinalIgnoreCase);

    /// <summary>A custom property that is a string, or null.</summary>
    public static string? Text(AvroSchema schema, string name) =>
        Find(schema.Properties, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    /// <summary>A custom property that is an integer, or null.</summary>
    public static int? Number(AvroSchema schema, string name) =>
        Find(schema.Properties, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var number)
            ? number : null;

    public static JsonElement? Find(IReadOnlyList<AvroProperty> properties, string name)
    {
        foreach (var property in properties)
        {
            if (property.Name == name)
                return property.Value;
        }
        return null;
    }
}
