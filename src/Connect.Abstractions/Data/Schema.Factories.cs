namespace Platform.Connect;

/// <content>The predefined schemas.</content>
public sealed partial record Schema
{
    private const string LogicalPackage = "org.apache.kafka.connect.data.";
    private const string DecimalName = LogicalPackage + "Decimal";
    private const string DateName = LogicalPackage + "Date";
    private const string TimeName = LogicalPackage + "Time";
    private const string TimestampName = LogicalPackage + "Timestamp";
    private const string ScaleParameter = "scale";
    private const string PrecisionParameter = "connect.decimal.precision";

    /// <summary>A required 8-bit integer.</summary>
    public static Schema Int8 { get; } = new(SchemaType.Int8);

    /// <summary>A required 16-bit integer.</summary>
    public static Schema Int16 { get; } = new(SchemaType.Int16);

    /// <summary>A required 32-bit integer.</summary>
    public static Schema Int32 { get; } = new(SchemaType.Int32);

    /// <summary>A required 64-bit integer.</summary>
    public static Schema Int64 { get; } = new(SchemaType.Int64);

    /// <summary>A required 32-bit floating-point number.</summary>
    public static Schema Float32 { get; } = new(SchemaType.Float32);

    /// <summary>A required 64-bit floating-point number.</summary>
    public static Schema Float64 { get; } = new(SchemaType.Float64);

    /// <summary>A required boolean.</summary>
    public static Schema Boolean { get; } = new(SchemaType.Boolean);

    /// <summary>A required string.</summary>
    public static Schema String { get; } = new(SchemaType.String);

    /// <summary>Required binary data.</summary>
    public static Schema Bytes { get; } = new(SchemaType.Bytes);

    /// <summary>A required date.</summary>
    public static Schema Date { get; } = new(SchemaType.Int32) { Name = DateName, Version = 1 };

    /// <summary>A required time of day.</summary>
    public static Schema Time { get; } = new(SchemaType.Int32) { Name = TimeName, Version = 1 };

    /// <summary>A required timestamp.</summary>
    public static Schema Timestamp { get; } = new(SchemaType.Int64) { Name = TimestampName, Version = 1 };

    /// <summary>The scale of a decimal; null if the parameter is missing or is not a number.</summary>
    public int? Scale => IntegerParameter(ScaleParameter);

    /// <summary>The maximum number of digits of a decimal; null if the schema does not say.</summary>
    public int? Precision => IntegerParameter(PrecisionParameter);

    /// <summary>Creates a required decimal.</summary>
    public static Schema Decimal(int scale, int? precision = null)
    {
        var schema = new Schema(SchemaType.Bytes) { Name = DecimalName, Version = 1 }
            .WithParameter(ScaleParameter, scale.ToString(CultureInfo.InvariantCulture));
        return precision is { } digits ? schema.WithParameter(PrecisionParameter, digits.ToString(CultureInfo.InvariantCulture)) : schema;
    }

    /// <summary>Creates a required array.</summary>
    public static Schema Array(Schema items) => new(SchemaType.Array) { ValueSchema = items };

    /// <summary>Creates a required map.</summary>
    public static Schema Map(Schema keys, Schema values) => new(SchemaType.Map) { KeySchema = keys, ValueSchema = values };

    /// <summary>Creates a required struct.</summary>
    /// <exception cref="DataException">Two fields have the same name.</exception>
    public static Schema Struct(string? name, params IEnumerable<SchemaField> fields)
    {
        SchemaField[] all = [.. fields];
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var field in all)
        {
            if (!names.Add(field.Name))
                throw new DataException($"A struct cannot have two fields named '{field.Name}'.");
        }
        return new Schema(SchemaType.Struct) { Name = name, Fields = all };
    }

    private static LogicalKind LogicalKindOf(string? name) => name switch
    {
        DecimalName => LogicalKind.Decimal,
        DateName => LogicalKind.Date,
        TimeName => LogicalKind.Time,
        TimestampName => LogicalKind.Timestamp,
        _ => LogicalKind.None,
    };

    private int? IntegerParameter(string name) =>
        int.TryParse(Parameter(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
