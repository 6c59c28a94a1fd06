using System.Buffers.Binary;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The column types that PostgreSQL and MySQL share, under the connector's handling modes.</summary>
internal sealed class ColumnTypes(Config config, TimeMode times)
{
    public const string Epoch = "1970-01-01 00:00:00";

    private const int MillisecondDigits = 3;

    private static readonly Schema PointSchema = Schema.Struct(DebeziumTypes.Point, new("x", Schema.Float64), new("y", Schema.Float64),
        new("wkb", Schema.Bytes.Optional()), new("srid", Schema.Int32.Optional())) with
    { Version = 1, Doc = "Geometry (POINT)" };

    private readonly DecimalMode _decimals = config.Get(CaptureKeys.Decimals);
    private readonly string _binaries = config.Get(CaptureKeys.Binaries);

    public static Schema GeometrySchema { get; } =
        Schema.Struct(DebeziumTypes.Geometry, new("wkb", Schema.Bytes), new("srid", Schema.Int32.Optional())) with { Version = 1, Doc = "Geometry" };

    public bool IncludesUnknown { get; } = config.Get(CaptureKeys.IncludeUnknownTypes);

    public static ColumnType Text(string? name = null) => ColumnType.Unchanged(name is null ? Schema.String : Schema.String.Named(name));

    public static ColumnType Enum(string name, IReadOnlyList<string> labels) =>
        ColumnType.Unchanged(Schema.String.Named(name).WithParameter("allowed", string.Join(',', labels)));

    public static Schema BitsSchema(int length) =>
        Schema.Bytes.Named(DebeziumTypes.Bits).WithParameter(DebeziumTypes.LengthParameter, length.ToString(CultureInfo.InvariantCulture));

    public static ColumnType Point(Func<Value, (double X, double Y, Value Srid)> read) => new(PointSchema, raw =>
    {
        var (x, y, srid) = read(raw);
        // Well-known binary: little-endian, geometry type 1, and the coordinates.
        var wkb = new byte[21];
        wkb[0] = wkb[1] = 1;
        BinaryPrimitives.WriteDoubleLittleEndian(wkb.AsSpan(5), x);
        BinaryPrimitives.WriteDoubleLittleEndian(wkb.AsSpan(13), y);
        return PointSchema.NewStruct(x, y, wkb, srid);
    });

    public static ColumnType ZonedTimestamp(int? digits) => new(Schema.String.Named(DebeziumTypes.ZonedTimestamp), raw =>
        SqlTime.ToIsoTimestamp(raw.AsString(), digits))
    { Zero = Epoch };

    public ColumnType Binary(Func<Value, byte[]> read) => _binaries switch
    {
        "hex" => new(Schema.String, raw => Convert.ToHexStringLower(read(raw))),
        "base64" => new(Schema.String, raw => Convert.ToBase64String(read(raw))),
        "base64-url-safe" => new(Schema.String, raw => Convert.ToBase64String(read(raw)).Replace('+', '-').Replace('/', '_')),
        _ => new(Schema.Bytes, raw => read(raw)),
    };

    /// <summary>A decimal whose raw value is text. Without a scale, each value has its own.</summary>
    public ColumnType Decimal(int? precision, int? scale)
    {
        ColumnType type = (_decimals, scale) switch
        {
            (DecimalMode.Double, _) => new(Schema.Float64, raw => double.Parse(raw.AsString(), CultureInfo.InvariantCulture)),
            (DecimalMode.String, _) => new(Schema.String, raw => DecimalText(raw.AsString(), scale)),
            (_, null) => new(DebeziumTypes.VariableScaleDecimalSchema, raw => DebeziumTypes.ToVariableScale(ParseDecimal(raw.AsString(), null).AsDecimal())),
            _ => new(Schema.Decimal(scale.Value, precision), raw => ParseDecimal(raw.AsString(), scale)),
        };
        return type with { Zero = "0" };
    }

    public ColumnType Date()
    {
        ColumnType type = times switch
        {
            TimeMode.Connect => new(Schema.Date, raw => Value.FromDays(SqlTime.ParseDate(raw.AsString()))),
            TimeMode.Isostring => new(Schema.String.Named(DebeziumTypes.IsoDate), raw => SqlTime.IsoDate(SqlTime.ParseDate(raw.AsString())) + "Z"),
            _ => new(Schema.Int32.Named(DebeziumTypes.Date), raw => SqlTime.ParseDate(raw.AsString())),
        };
        return type with { Zero = Epoch };
    }

    public ColumnType Time(int digits)
    {
        static long Micros(Value raw) => SqlTime.ParseTime(raw.AsString());
        static long Millis(Value raw) => checked((int)SqlTime.FloorDivide(Micros(raw), 1000));

        ColumnType type = times switch
        {
            TimeMode.Connect => new(Schema.Time, raw => Value.FromUnits(ValueKind.Time, Millis(raw), TimeUnit.Milliseconds)),
            TimeMode.Isostring => new(Schema.String.Named(DebeziumTypes.IsoTime), raw => SqlTime.Time(Micros(raw)) + "Z"),
            TimeMode.Nanoseconds => new(Schema.Int64.Named(DebeziumTypes.NanoTime), raw => Micros(raw) * 1000),
            TimeMode.Adaptive when digits <= MillisecondDigits => new(Schema.Int32.Named(DebeziumTypes.Time), raw => Millis(raw)),
            _ => new(Schema.Int64.Named(DebeziumTypes.MicroTime), raw => Micros(raw)),
        };
        return type with { Zero = "00:00" };
    }

    public ColumnType Timestamp(int digits)
    {
        static long Micros(Value raw) => SqlTime.ParseTimestamp(raw.AsString());
        static long Millis(Value raw) => SqlTime.FloorDivide(Micros(raw), 1000);

        ColumnType type = times switch
        {
            TimeMode.Connect => new(Schema.Timestamp, raw => Value.FromUnits(ValueKind.Timestamp, Millis(raw), TimeUnit.Milliseconds)),
            TimeMode.Isostring => new(Schema.String.Named(DebeziumTypes.IsoTimestamp), raw => SqlTime.IsoTimestamp(Micros(raw))),
            TimeMode.Nanoseconds => new(Schema.Int64.Named(DebeziumTypes.NanoTimestamp), raw => checked(Micros(raw) * 1000)),
            not TimeMode.Microseconds when digits <= MillisecondDigits => new(Schema.Int64.Named(DebeziumTypes.Timestamp), raw => Millis(raw)),
            _ => new(Schema.Int64.Named(DebeziumTypes.MicroTimestamp), raw => Micros(raw)),
        };
        return type with { Zero = Epoch };
    }

    private static string DecimalText(string text, int? scale) => text switch
    {
        "NaN" => "NAN",
        "Infinity" => "POSITIVE_INFINITY",
        "-Infinity" => "NEGATIVE_INFINITY",
        _ => scale is null ? text : ParseDecimal(text, scale).AsDecimal().ToString(),
    };

    private static Value ParseDecimal(string text, int? scale)
    {
        if (text is "NaN" or "Infinity" or "-Infinity")
            throw new FormatException($"A precise decimal cannot hold {text}. Set {CaptureKeys.Decimals.Name} to string or double");
        var value = PostgresText.Decimal(text);
        if (scale is not { } wanted || value.AsDecimal().Scale == wanted)
            return value;
        return value.AsDecimal().TryRescale(wanted, out var rescaled) ? rescaled
            : throw new FormatException($"The value has more than {wanted} decimal places");
    }
}
