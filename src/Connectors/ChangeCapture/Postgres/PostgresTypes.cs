using System.Buffers.Binary;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>A type from <c>pg_type</c>, with its domains resolved.</summary>
/// <param name="Name">The name of the base type.</param>
/// <param name="Modifier">The declared length, precision or scale; -1 for none.</param>
internal sealed record PostgresType(string Name, int Modifier)
{
    public PostgresType? Item { get; init; }

    /// <summary>The labels of an enum.</summary>
    public string[]? Labels { get; init; }

    public bool IsRange { get; init; }
}

/// <summary>Maps PostgreSQL's types to Debezium's. Every raw value is the server's text, in a snapshot and in the log.</summary>
internal sealed class PostgresTypes(CaptureSettings settings)
{
    private const decimal DaysPerMonth = 30.4375m;

    private static readonly JsonSerializerOptions HstoreJson = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly ColumnTypes _shared = settings.Types;

    /// <summary>Returns null for a type that records do not include.</summary>
    public ColumnType? Map(PostgresType type)
    {
        if (type.Labels is { } labels)
            return ColumnTypes.Enum(DebeziumTypes.Enum, labels);
        if (type.Item is null)
            return Number(type) ?? Temporal(type) ?? Textual(type) ?? Structured(type) ?? Unknown();
        if (Map(type.Item) is not { } item)
            return null;
        var schema = Schema.Array(type.Item.Labels is null ? item.Schema.Optional() : item.Schema);
        var delimiter = type.Item.Name == "box" ? ';' : ',';
        return new(schema, raw => PostgresText.Array(raw.AsString(), item.Convert, delimiter)) { Zero = "{}" };
    }

    private ColumnType? Unknown() => _shared.IncludesUnknown ? _shared.Binary(raw => Encoding.UTF8.GetBytes(raw.AsString())) : null;

    private ColumnType? Number(PostgresType type)
    {
        static ColumnType Integer(Schema schema) => new(schema, raw => PostgresText.Integer(raw.AsString()));

        var (precision, scale) = PostgresText.NumericModifier(type.Modifier);
        var number = type.Name switch
        {
            "bool" => new(Schema.Boolean, raw => raw.AsString() is "t" or "true"),
            "int2" => Integer(Schema.Int16),
            "int4" => Integer(Schema.Int32),
            "int8" or "oid" => Integer(Schema.Int64),
            "float4" => new(Schema.Float32, raw => float.Parse(raw.AsString(), CultureInfo.InvariantCulture)),
            "float8" => new(Schema.Float64, raw => double.Parse(raw.AsString(), CultureInfo.InvariantCulture)),
            "numeric" => _shared.Decimal(precision, scale),
            "money" => Money(settings.Config.Get(PostgresKeys.MoneyDigits)),
            "bit" or "varbit" when type.Modifier == 1 => new(Schema.Boolean, raw => raw.AsString() == "1"),
            "bit" or "varbit" => new(ColumnTypes.BitsSchema(type.Modifier < 0 ? int.MaxValue : type.Modifier), raw => Bits(raw.AsString())),
            _ => null,
        };
        return number is null ? null : number with { Zero = "0" };
    }

    private ColumnType? Temporal(PostgresType type)
    {
        var digits = type.Modifier < 0 ? SqlTime.MaxDigits : type.Modifier;
        return type.Name switch
        {
            "date" => _shared.Date(),
            "time" => _shared.Time(digits),
            "timestamp" => _shared.Timestamp(digits),
            "timestamptz" => ColumnTypes.ZonedTimestamp(digits),
            "timetz" => new(Schema.String.Named(DebeziumTypes.ZonedTime), raw => ZonedTime(raw.AsString())) { Zero = "00:00" },
            "interval" when settings.Config.Get(PostgresKeys.Intervals) == "string" =>
                new(Schema.String.Named(DebeziumTypes.Interval), raw => IntervalText(raw.AsString())) { Zero = "PT0S" },
            "interval" => new(Schema.Int64.Named(DebeziumTypes.MicroDuration), raw => IntervalMicros(raw.AsString())) { Zero = "PT0S" },
            _ => null,
        };
    }

    private static ColumnType? Textual(PostgresType type) => type.Name switch
    {
        "text" or "varchar" or "bpchar" or "char" or "name" or "citext" or "inet" or "cidr" or "macaddr" or "macaddr8" => ColumnTypes.Text(),
        "json" or "jsonb" => ColumnTypes.Text(DebeziumTypes.Json) with { Zero = "{}" },
        "uuid" => ColumnTypes.Text(DebeziumTypes.Uuid) with { Zero = Guid.Empty.ToString() },
        "xml" => ColumnTypes.Text(DebeziumTypes.Xml),
        "ltree" => ColumnTypes.Text("io.debezium.data.Ltree"),
        "tsvector" => ColumnTypes.Text("io.debezium.data.Tsvector"),
        _ => type.IsRange ? ColumnTypes.Text() : null,
    };

    private ColumnType? Structured(PostgresType type) => type.Name switch
    {
        "bytea" => _shared.Binary(raw => PostgresText.Bytes(raw.AsString())) with { Zero = "\\x" },
        "hstore" when settings.Config.Get(PostgresKeys.Hstores) == "map" =>
            new(Schema.Map(Schema.String, Schema.String.Optional()), raw => Value.FromMap(PostgresText.Hstore(raw.AsString()))),
        "hstore" => new(Schema.String.Named(DebeziumTypes.Json), raw => HstoreText(raw.AsString())),
        "point" => ColumnTypes.Point(ParsePoint) with { Zero = "(0,0)" },
        "geometry" => Geometry(ColumnTypes.GeometrySchema),
        "geography" => Geometry(ColumnTypes.GeometrySchema with { Name = DebeziumTypes.Geography, Doc = "Geography" }),
        "vector" => new(Schema.Array(Schema.Float64).Named("io.debezium.data.DoubleVector"),
            raw => Value.FromArray([.. Numbers(raw.AsString()).Select(number => (Value)number)]))
        { Zero = "[]" },
        _ => null,
    };

    // The session prints money as -$1,234.50. The server stores only the digits.
    private ColumnType Money(int scale)
    {
        var number = _shared.Decimal(precision: null, scale);
        return new(number.Schema, raw =>
        {
            var digits = string.Concat(raw.AsString().Where(character => character is '-' or (>= '0' and <= '9')));
            return number.Convert(new BigDecimal(PostgresText.Integer(digits), scale).ToString());
        });
    }

    private static byte[] Bits(string text)
    {
        var digits = text.AsSpan().TrimStart('0');
        if (digits.ContainsAnyExcept('0', '1'))
            throw PostgresText.Malformed("bit string");
        var bytes = new byte[(digits.Length + 7) / 8];
        for (var bit = 0; bit < digits.Length; bit++)
            bytes[bit / 8] |= (byte)((digits[^(bit + 1)] - '0') << (bit % 8));
        return bytes;
    }

    private static string ZonedTime(string text) => SqlTime.Time(SqlTime.TimeOfDay(SqlTime.ParseTime(text))) + "Z";

    private static string HstoreText(string text)
    {
        var entries = new Dictionary<string, string?>();
        foreach (var (key, value) in PostgresText.Hstore(text))
        {
            if (!entries.TryAdd(key.AsString(), value.IsNull ? null : value.AsString()))
                throw PostgresText.Malformed("hstore");
        }
        return JsonSerializer.Serialize(entries, HstoreJson);
    }

    private static double[] Numbers(string bracketed)
    {
        if (bracketed is not (['(', .., ')'] or ['[', .., ']']))
            throw PostgresText.Malformed("list of numbers");
        var numbers = bracketed[1..^1].Split(',', StringSplitOptions.RemoveEmptyEntries);
        return Array.ConvertAll(numbers, number => double.Parse(number, CultureInfo.InvariantCulture));
    }

    private static (double, double, Value) ParsePoint(Value raw) =>
        Numbers(raw.AsString()) is [var x, var y] ? (x, y, Value.Null) : throw new FormatException("A point must have two coordinates");

    // PostGIS prints extended well-known binary in hexadecimal. A flag in the geometry type announces the SRID.
    private static ColumnType Geometry(Schema schema) => new(schema, raw =>
    {
        const int HasSrid = 0x2000_0000;
        const int MinLength = 9;
        var wkb = Convert.FromHexString(raw.AsString());
        if (wkb.Length < MinLength)
            throw PostgresText.Malformed("geometry");
        int Read(int at) => wkb[0] == 1 ? BinaryPrimitives.ReadInt32LittleEndian(wkb.AsSpan(at)) : BinaryPrimitives.ReadInt32BigEndian(wkb.AsSpan(at));

        return schema.NewStruct(wkb, (Read(1) & HasSrid) == 0 ? Value.Null : Read(5));
    })
    { Zero = "010700000000000000" };

    private static string IntervalText(string text)
    {
        var parts = IntervalParts(text);
        return string.Create(CultureInfo.InvariantCulture, $"P{parts[0]}Y{parts[1]}M{parts[2]}DT{parts[3]}H{parts[4]}M{parts[5]}S");
    }

    private static long IntervalMicros(string text)
    {
        var parts = IntervalParts(text);
        var days = (((parts[0] * 12) + parts[1]) * DaysPerMonth) + parts[2];
        return (long)(((((((days * 24) + parts[3]) * 60) + parts[4]) * 60) + parts[5]) * SqlTime.MicrosPerSecond);
    }

    /// <summary>Parses ISO 8601 to years, months, days, hours, minutes and seconds.</summary>
    private static decimal[] IntervalParts(string text)
    {
        if (!text.StartsWith('P'))
            throw new FormatException("A record cannot hold an infinite interval");
        var parts = new decimal[6];
        var isTime = false;
        for (int start = 1, end = 1; end < text.Length; end++)
        {
            if (!char.IsAsciiLetter(text[end]))
                continue;
            if (text[end] == 'T')
                isTime = true;
            else if ((isTime ? "   HMS" : "YMD").IndexOf(text[end]) is var unit and >= 0)
                parts[unit] = decimal.Parse(text.AsSpan(start..end), CultureInfo.InvariantCulture);
            else
                throw PostgresText.Malformed("interval");
            start = end + 1;
        }
        return parts;
    }
}
