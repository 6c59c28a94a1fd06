namespace Platform.Connect;

/// <summary>The types of Kafka Connect's data model.</summary>
public enum SchemaType
{
    /// <summary>A signed 8-bit integer.</summary>
    Int8,

    /// <summary>A signed 16-bit integer.</summary>
    Int16,

    /// <summary>A signed 32-bit integer.</summary>
    Int32,

    /// <summary>A signed 64-bit integer.</summary>
    Int64,

    /// <summary>A 32-bit floating-point number.</summary>
    Float32,

    /// <summary>A 64-bit floating-point number.</summary>
    Float64,

    /// <summary>True or false.</summary>
    Boolean,

    /// <summary>Unicode text.</summary>
    String,

    /// <summary>Binary data.</summary>
    Bytes,

    /// <summary>A list of items with one schema.</summary>
    Array,

    /// <summary>Keys with one schema and values with another.</summary>
    Map,

    /// <summary>Named fields.</summary>
    Struct,
}

/// <summary>The four logical types of Kafka Connect. Their values have the <see cref="ValueKind"/> of the same name.</summary>
public enum LogicalKind
{
    /// <summary>The value is of the schema's plain type. This includes the named types of Debezium.</summary>
    None,

    /// <summary>A decimal number with the scale of the schema.</summary>
    Decimal,

    /// <summary>A calendar date.</summary>
    Date,

    /// <summary>A time of day in whole milliseconds.</summary>
    Time,

    /// <summary>A point in time in whole milliseconds.</summary>
    Timestamp,
}
