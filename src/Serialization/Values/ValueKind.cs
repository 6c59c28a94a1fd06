namespace Platform.Serialization.Values;

/// <summary>The kind of data that a <see cref="Value"/> holds.</summary>
public enum ValueKind : byte
{
    /// <summary>A field that is not set. JSON and Protobuf distinguish this from null.</summary>
    Absent,

    /// <summary>Null.</summary>
    Null,

    /// <summary>True or false.</summary>
    Boolean,

    /// <summary>An integer of up to 64 bits. Larger integers are decimals.</summary>
    Integer,

    /// <summary>A 32-bit floating-point number.</summary>
    Float,

    /// <summary>A 64-bit floating-point number.</summary>
    Double,

    /// <summary>A <see cref="BigDecimal"/>.</summary>
    Decimal,

    /// <summary>Text, an enum symbol or a UUID.</summary>
    String,

    /// <summary>Binary data.</summary>
    Bytes,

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

    /// <summary>A list of values.</summary>
    Array,

    /// <summary>A list of keys and values.</summary>
    Map,

    /// <summary>A <see cref="StructValue"/>.</summary>
    Struct,
}
