using Platform.Serialization.Languages;

namespace Platform.Serialization.Json;

/// <summary>Reads a single value of JSON as the type of a column, with the annotations of Kafka Connect and Flink.</summary>
internal static class JsonLogicalScalars
{
    /// <summary>Canonical text of null.</summary>
    public const string Null = "null";

    private const string ConnectData = "org.apache.kafka.connect.data.";
    private const int DefaultDigits = 38;
    private const int DefaultScale = 18;
    private const int MilliDigits = 3;

    public static LogicalType Read(JsonSchemaNode node) => node switch
    {
        BooleanNode => new LogicalType(LogicalKind.BOOLEAN),
        NumberNode number => ReadNumber(number),
        StringNode when Text(node, "connect.type") == "bytes" => LogicalType.Sized((LogicalKind.BINARY, LogicalKind.VARBINARY),
            Number(node, "flink.minLength"), Number(node, "flink.maxLength")),
        StringNode text => LogicalType.Sized(
            (LogicalKind.CHAR, LogicalKind.VARCHAR), Length(text.MinLength), Length(text.MaxLength)),
        _ => throw new LogicalTypeException("a schema that allows no value, or only null, is not a column type"),
    };

    /// <summary>A type of some values, which are texts whatever they are in JSON.</summary>
    public static NullableType Permitted(IReadOnlyList<string> values)
    {
        var symbols = values.Where(value => value != Null).Select(Symbol).Distinct(StringComparer.Ordinal).ToList();
        return symbols.Count > 0
            ? new NullableType(new LogicalType(LogicalKind.ENUM) { Symbols = symbols }, values.Contains(Null))
            : throw new LogicalTypeException("null alone is not a column type; allow another type");
    }

    public static string BranchName(JsonSchemaNode union, int i) =>
        Find(union, "confluent:union") is { ValueKind: JsonValueKind.Array } names && i < names.GetArrayLength()
            && names[i].ValueKind == JsonValueKind.Object && names[i].TryGetProperty("name", out var name)
            && name.ValueKind == JsonValueKind.String
            ? name.GetString()! : string.Create(CultureInfo.InvariantCulture, $"connect_union_field_{i}");

    /// <summary>True when a default can be read as a value of the type; Flink takes none for what holds others.</summary>
    public static bool Fits(JsonElement preset, LogicalType type) => type.Kind switch
    {
        LogicalKind.UNION => type.Fields is [var first, ..] && first.Type.Kind != LogicalKind.UNION && Fits(preset, first.Type),
        LogicalKind.BOOLEAN => preset.ValueKind is JsonValueKind.True or JsonValueKind.False,
        LogicalKind.CHAR or LogicalKind.VARCHAR or LogicalKind.BINARY or LogicalKind.VARBINARY or LogicalKind.DATE
            or LogicalKind.TIME => preset.ValueKind == JsonValueKind.String,
        LogicalKind.ENUM => preset.ValueKind != JsonValueKind.Null,
        LogicalKind.VARIANT or LogicalKind.ARRAY or LogicalKind.MAP or LogicalKind.MULTISET or LogicalKind.STRUCT => false,
        _ => preset.ValueKind == JsonValueKind.Number,
    };

    public static bool Has(JsonSchemaNode node, string name) => Find(node, name) is not null;

    public static string? Text(JsonSchemaNode node, string name) => Find(node, name) is not { } value ? null
        : value.ValueKind == JsonValueKind.String ? value.GetString()
        : throw new LogicalTypeException($"{name} must be a string, not {value.GetRawText()}");

    public static int? Number(JsonSchemaNode node, string name) => Find(node, name) is not { } value ? null
        : value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out var number) ? number
        : throw new LogicalTypeException($"{name} must be an integer, not {value.GetRawText()}");

    private static LogicalType ReadNumber(NumberNode node) => Text(node, "connect.type") switch
    {
        null => new LogicalType(node.IsInteger ? LogicalKind.BIGINT : LogicalKind.DOUBLE),
        "int8" => new LogicalType(LogicalKind.TINYINT),
        "int16" => new LogicalType(LogicalKind.SMALLINT),
        "int32" when node.Title == ConnectData + "Date" => new LogicalType(LogicalKind.DATE),
        "int32" when node.Title == ConnectData + "Time" => Timed(node, LogicalKind.TIME),
        "int32" => new LogicalType(LogicalKind.INT),
        "int64" when node.Title == ConnectData + "Timestamp" => Timed(node, LogicalKind.TIMESTAMP_LTZ),
        "int64" when Text(node, "flink.type") == "timestamp" => Timed(node, LogicalKind.TIMESTAMP),
        "int64" => new LogicalType(LogicalKind.BIGINT),
        "float32" => new LogicalType(LogicalKind.FLOAT),
        "float64" => new LogicalType(LogicalKind.DOUBLE),
        "bytes" when node.Title == ConnectData + "Decimal" => LogicalType.Decimal(
            Parameter(node, "connect.decimal.precision", DefaultDigits), Parameter(node, "scale", DefaultScale)),
        var other => throw new LogicalTypeException($"a number cannot have the connect.type {other}"),
    };

    private static LogicalType Timed(JsonSchemaNode node, LogicalKind kind) =>
        LogicalType.Timed(kind, Number(node, "flink.precision") ?? MilliDigits);

    // Connect writes the parameters of a type as texts.
    private static int Parameter(JsonSchemaNode node, string name, int otherwise)
    {
        if (Find(node, "connect.parameters") is not { ValueKind: JsonValueKind.Object } parameters
            || !parameters.TryGetProperty(name, out var value))
            return otherwise;
        var text = value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number
            : throw new LogicalTypeException(
                $"connect.parameters has the {name} {value.GetRawText()}; it must be an integer as a string");
    }

    private static int? Length(JsonNumber? length) => length?.ToInt32();

    private static string Symbol(string canonical)
    {
        using var value = JsonDocument.Parse(canonical);
        return value.RootElement.ValueKind == JsonValueKind.String ? value.RootElement.GetString()! : canonical;
    }

    private static JsonElement? Find(JsonSchemaNode node, string name) =>
        node.Source is { ValueKind: JsonValueKind.Object } source && source.TryGetProperty(name, out var value) ? value : null;
}
