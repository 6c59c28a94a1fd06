using Platform.Serialization.Languages;

namespace Platform.Serialization.Protobuf;

/// <summary>Reads a single value of Protobuf as the type of a column: scalars, and messages that stand for one.</summary>
internal static class ProtoLogicalScalars
{
    private const int DefaultDigits = 10;
    private const int NanoDigits = 9;

    /// <summary>A scalar type, with what the field's options say of it.</summary>
    public static LogicalType Read(string type, ProtoField field) => type switch
    {
        "int32" or "sint32" or "sfixed32" => new LogicalType(Param(field, "connect.type") switch
        {
            "int8" => LogicalKind.TINYINT,
            "int16" => LogicalKind.SMALLINT,
            _ => LogicalKind.INT,
        }),
        "string" => Sized(field, (LogicalKind.CHAR, LogicalKind.VARCHAR)),
        "bytes" => Sized(field, (LogicalKind.BINARY, LogicalKind.VARBINARY)),
        "bool" => new LogicalType(LogicalKind.BOOLEAN),
        "float" => new LogicalType(LogicalKind.FLOAT),
        "double" => new LogicalType(LogicalKind.DOUBLE),
        _ when ProtoScalars.IsScalar(type) => new LogicalType(LogicalKind.BIGINT),
        _ => throw new LogicalTypeException($"the field {field.Name} has the unknown type {type}"),
    };

    /// <summary>A message that stands for a decimal, a date or a time, or null.</summary>
    public static LogicalType? WellKnown(string message, ProtoField field) => message switch
    {
        "confluent.type.Decimal" => LogicalType.Decimal(
            Number(field, "precision") ?? DefaultDigits, Number(field, "scale") ?? 0),
        "google.type.Date" => new LogicalType(LogicalKind.DATE),
        "google.type.TimeOfDay" => LogicalType.Timed(LogicalKind.TIME, Number(field, "flink.precision") ?? NanoDigits),
        "google.protobuf.Timestamp" => LogicalType.Timed(
            Param(field, "flink.type") == "timestamp" ? LogicalKind.TIMESTAMP : LogicalKind.TIMESTAMP_LTZ,
            Number(field, "flink.precision") ?? NanoDigits),
        _ => null,
    };

    /// <summary>The value in a message that has nothing but one value, or null.</summary>
    public static LogicalType? Unwrapped(string message) => message switch
    {
        "google.protobuf.DoubleValue" => new LogicalType(LogicalKind.DOUBLE),
        "google.protobuf.FloatValue" => new LogicalType(LogicalKind.FLOAT),
        "google.protobuf.Int64Value" or "google.protobuf.UInt64Value" or "google.protobuf.UInt32Value" =>
            new LogicalType(LogicalKind.BIGINT),
        "google.protobuf.Int32Value" => new LogicalType(LogicalKind.INT),
        "google.protobuf.BoolValue" => new LogicalType(LogicalKind.BOOLEAN),
        "google.protobuf.StringValue" => new LogicalType(LogicalKind.VARCHAR),
        "google.protobuf.BytesValue" => new LogicalType(LogicalKind.VARBINARY),
        "confluent.type.Variant" => new LogicalType(LogicalKind.VARIANT),
        _ => null,
    };

    private static LogicalType Sized(ProtoField field, (LogicalKind Fixed, LogicalKind Varying) kinds) =>
        LogicalType.Sized(kinds, Number(field, "flink.minLength"), Number(field, "flink.maxLength"));

    private static int? Number(ProtoField field, string key)
    {
        if (Param(field, key) is not { } text)
            return null;
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number
            : throw new LogicalTypeException($"the field {field.Name} has the {key} '{text}', which is not an integer");
    }

    private static string? Param(ProtoField field, string key) => ProtoMeta.Param(field.Options, ProtoMeta.Field, key);
}
