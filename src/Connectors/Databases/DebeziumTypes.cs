using System.Numerics;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Databases;

/// <summary>Debezium's logical types. Change capture produces them, and the JDBC sink writes them to columns of the matching type.</summary>
internal static class DebeziumTypes
{
    public const string Date = "io.debezium.time.Date";
    public const string Time = "io.debezium.time.Time";
    public const string MicroTime = "io.debezium.time.MicroTime";
    public const string NanoTime = "io.debezium.time.NanoTime";
    public const string Timestamp = "io.debezium.time.Timestamp";
    public const string MicroTimestamp = "io.debezium.time.MicroTimestamp";
    public const string NanoTimestamp = "io.debezium.time.NanoTimestamp";
    public const string IsoDate = "io.debezium.time.IsoDate";
    public const string IsoTime = "io.debezium.time.IsoTime";
    public const string IsoTimestamp = "io.debezium.time.IsoTimestamp";
    public const string ZonedTime = "io.debezium.time.ZonedTime";
    public const string ZonedTimestamp = "io.debezium.time.ZonedTimestamp";
    public const string MicroDuration = "io.debezium.time.MicroDuration";
    public const string Interval = "io.debezium.time.Interval";
    public const string Year = "io.debezium.time.Year";
    public const string Bits = "io.debezium.data.Bits";
    public const string Enum = NullDefaults.DebeziumEnum;
    public const string EnumSet = "io.debezium.data.EnumSet";
    public const string Json = "io.debezium.data.Json";
    public const string Uuid = "io.debezium.data.Uuid";
    public const string Xml = "io.debezium.data.Xml";
    public const string VariableScaleDecimal = "io.debezium.data.VariableScaleDecimal";
    public const string Point = "io.debezium.data.geometry.Point";
    public const string Geometry = "io.debezium.data.geometry.Geometry";
    public const string Geography = "io.debezium.data.geometry.Geography";

    /// <summary>The header of a create event that stands for a changed key.</summary>
    public const string OldKeyHeader = "__debezium.oldkey";

    /// <summary>The parameter of <see cref="Bits"/> with the number of bits.</summary>
    public const string LengthParameter = "length";

    public static Schema VariableScaleDecimalSchema { get; } =
        Schema.Struct(VariableScaleDecimal, new("scale", Schema.Int32), new("value", Schema.Bytes)) with { Version = 1, Doc = "Variable scaled decimal" };

    public static Schema Named(this Schema plain, string name) => plain with { Name = name, Version = 1 };

    /// <summary>Removes trailing zeros after the decimal point, as Debezium does.</summary>
    public static Value ToVariableScale(BigDecimal number)
    {
        var (unscaled, scale) = (number.Unscaled, number.Scale);
        while (scale > 0 && BigInteger.DivRem(unscaled, 10) is (var shorter, { IsZero: true }))
        {
            unscaled = shorter;
            scale--;
        }
        return VariableScaleDecimalSchema.NewStruct(scale, unscaled.ToByteArray(isUnsigned: false, isBigEndian: true));
    }

    public static BigDecimal FromVariableScale(StructValue number) =>
        new(new BigInteger(number["value"].AsBytes().Span, isUnsigned: false, isBigEndian: true), checked((int)number["scale"].AsInt64()));
}
