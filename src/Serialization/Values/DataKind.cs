namespace Platform.Serialization.Values;

/// <summary>The kind of a <see cref="DataType"/>.</summary>
public enum DataKind
{
    /// <summary>Any value, as in JSON without a schema.</summary>
    Any,

    /// <summary>Only null.</summary>
    Null,

    /// <summary>True or false.</summary>
    Boolean,

    /// <summary>A signed 32-bit integer.</summary>
    Int32,

    /// <summary>A signed 64-bit integer.</summary>
    Int64,

    /// <summary>An unsigned 32-bit integer.</summary>
    UInt32,

    /// <summary>An unsigned 64-bit integer.</summary>
    UInt64,

    /// <summary>A 32-bit floating-point number.</summary>
    Float,

    /// <summary>A 64-bit floating-point number.</summary>
    Double,

    /// <summary>A decimal number.</summary>
    Decimal,

    /// <summary>Unicode text.</summary>
    String,

    /// <summary>Binary data.</summary>
    Bytes,

    /// <summary>One of a list of symbols.</summary>
    Enum,

    /// <summary>A UUID. Its values are strings.</summary>
    Uuid,

    /// <summary>A calendar date.</summary>
    Date,

    /// <summary>A time of day.</summary>
    Time,

    /// <summary>A point in time.</summary>
    Timestamp,

    /// <summary>A date and time without a time zone.</summary>
    LocalTimestamp,

    /// <summary>A length of time.</summary>
    Duration,

    /// <summary>A list of items of one type.</summary>
    Array,

    /// <summary>Keys of one type with values of another.</summary>
    Map,

    /// <summary>Named fields: an Avro record, a Protobuf message or a JSON object.</summary>
    Struct,

    /// <summary>One of several types. A nullable type is a union with <see cref="Null"/>.</summary>
    Union,
}

/// <summary>The precision of a time or timestamp. Each value is the number of units in a second.</summary>
public enum TimeUnit
{
    /// <summary>Milliseconds.</summary>
    Milliseconds = 1_000,

    /// <summary>Microseconds.</summary>
    Microseconds = 1_000_000,

    /// <summary>Nanoseconds.</summary>
    Nanoseconds = 1_000_000_000,
}
