using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A column as the catalog or the binlog describes it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Its type, as <c>information_schema.columns.data_type</c> names it.</param>
/// <param name="IsOptional">Whether it accepts NULL.</param>
internal sealed record MySqlColumn(string Name, string Type, bool IsOptional)
{
    public bool IsUnsigned { get; init; }

    /// <summary>The number of digits, bits or characters.</summary>
    public int? Length { get; init; }

    /// <summary>The number of fractional digits of a decimal or a time.</summary>
    public int? Scale { get; init; }

    /// <summary>The values of an enum or a set.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>The text or the bytes of a constant default.</summary>
    public Value Default { get; init; }

    /// <summary>Whether the server uses the column in its primary key, which can also be a unique index.</summary>
    public bool IsKey { get; init; }

    /// <summary>Whether it is the declared end time of a system-versioned table.</summary>
    public bool IsRowEnd { get; init; }

    public bool HasComputedDefault { get; init; }

    public string? Charset { get; init; }

    public string? Collation { get; init; }

    public bool IsInteger => Type is "tinyint" or "smallint" or "mediumint" or "int" or "bigint" or "boolean";

    public bool IsTemporal => Type is "date" or "time" or "datetime" or "timestamp";
}

/// <summary>Maps MySQL's types to Debezium's. Raw values are those of <see cref="MySqlValues.Read"/>, or the text of a default.</summary>
internal sealed class MySqlTypes(CaptureSettings settings)
{
    private const int SridSize = 4;

    private readonly ColumnTypes _shared = settings.Types;

    public Column Map(MySqlColumn column, bool isSnapshot)
    {
        var type = Number(column) is { } number ? number with { Zero = "0" } : Other(column, isSnapshot);
        var defaultValue = column.Default;
        if (column.HasComputedDefault && column.IsTemporal)
            defaultValue = type!.Zero;
        else if (column.IsTemporal && column.Default.ToString().StartsWith("0000-00", StringComparison.Ordinal))
            defaultValue = column.IsOptional ? Value.Null : type!.Zero;
        return new Column(column.Name, column.Type, type, column.IsOptional) { Default = defaultValue, Length = column.Length, Scale = column.Scale };
    }

    private ColumnType? Number(MySqlColumn column) => (column.Type, column.IsUnsigned) switch
    {
        ("boolean", _) => new(Schema.Boolean, raw => Integer(raw) != 0),
        ("tinyint", _) or ("smallint", false) => new(Schema.Int16, raw => Integer(raw)),
        ("smallint" or "mediumint", _) or ("int", false) => new(Schema.Int32, raw => Integer(raw)),
        ("bigint", true) when settings.Config.Get(MySqlKeys.UnsignedBigints) == "precise" => new(Schema.Decimal(0), raw => BigDecimal.Parse(raw.ToString())),
        ("int" or "bigint", _) => new(Schema.Int64, raw => Integer(raw)),
        ("year", _) => new(Schema.Int32.Named(DebeziumTypes.Year), raw => Integer(raw)),
        ("float", _) => new(Schema.Float32,
            raw => raw.Kind == ValueKind.String ? float.Parse(raw.AsString(), CultureInfo.InvariantCulture) : (float)raw.AsDouble()),
        ("double", _) => new(Schema.Float64, raw => raw.Kind == ValueKind.String ? double.Parse(raw.AsString(), CultureInfo.InvariantCulture) : raw.AsDouble()),
        ("decimal", _) => _shared.Decimal(column.Length, column.Scale),
        ("bit", _) when column.Length == 1 => new(Schema.Boolean, raw => Integer(raw) != 0),
        ("bit", _) => new(ColumnTypes.BitsSchema(column.Length!.Value), raw => Bits(Integer(raw), column.Length.Value)),
        _ => null,
    };

    private ColumnType? Other(MySqlColumn column, bool isSnapshot) => column.Type switch
    {
        "char" or "varchar" or "tinytext" or "text" or "mediumtext" or "longtext" or "inet4" or "inet6" => ColumnTypes.Text(),
        "binary" or "varbinary" or "tinyblob" or "blob" or "mediumblob" or "longblob" => _shared.Binary(Bytes),
        "json" => ColumnTypes.Text(DebeziumTypes.Json),
        "vector" => new(Schema.Array(Schema.Float32).Named("io.debezium.data.FloatVector"), Vector),
        "uuid" => ColumnTypes.Text(DebeziumTypes.Uuid),
        "enum" => ColumnTypes.Enum(DebeziumTypes.Enum, column.Labels),
        "set" => ColumnTypes.Enum(DebeziumTypes.EnumSet, column.Labels),
        "date" => _shared.Date(),
        "time" => _shared.Time(column.Scale ?? 0),
        "datetime" => _shared.Timestamp(column.Scale ?? 0),
        "timestamp" => ColumnTypes.ZonedTimestamp(isSnapshot ? null : column.Scale ?? 0),
        "point" => ColumnTypes.Point(raw => (Coordinate(raw, 0), Coordinate(raw, 1), Srid(raw))),
        "geometry" or "linestring" or "polygon" or "multipoint" or "multilinestring" or "multipolygon" or "geometrycollection" or "geomcollection" =>
            new(ColumnTypes.GeometrySchema, raw => ColumnTypes.GeometrySchema.NewStruct(Geometry(raw)[SridSize..].ToArray(), Srid(raw))),
        _ => _shared.IncludesUnknown ? _shared.Binary(Bytes) : null,
    };

    /// <summary>Returns the 64 bits of a number, so an unsigned number from 2^63 is negative.</summary>
    private static long Integer(Value raw) => raw.Kind switch
    {
        ValueKind.Integer => raw.AsInt64(),
        ValueKind.String when raw.AsString() is ['b', '\'', .. var bits, '\''] => Convert.ToInt64(bits, 2),
        _ => (long)Int128.Parse(raw.ToString(), CultureInfo.InvariantCulture),
    };

    private static byte[] Bytes(Value raw) => raw.Kind == ValueKind.Bytes ? raw.AsBytes().ToArray() : Encoding.UTF8.GetBytes(raw.ToString());

    private static Value Vector(Value raw) =>
        Value.FromArray(Array.ConvertAll(MemoryMarshal.Cast<byte, float>(Bytes(raw)).ToArray(), item => (Value)item));

    private static byte[] Bits(long bits, int length)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, bits);
        return bytes[..((length + 7) / 8)];
    }

    // A geometry is its SRID and well-known binary, whose header has five bytes.
    private static double Coordinate(Value raw, int index) => Geometry(raw).Length == SridSize + 5 + 16
        ? BinaryPrimitives.ReadDoubleLittleEndian(Geometry(raw)[(SridSize + 5 + (index * sizeof(double)))..])
        : throw new FormatException("The point does not have two coordinates");

    private static Value Srid(Value raw) => BinaryPrimitives.ReadInt32LittleEndian(Geometry(raw)) is var srid and not 0 ? srid : Value.Null;

    private static ReadOnlySpan<byte> Geometry(Value raw) =>
        raw.Kind == ValueKind.Bytes && raw.AsBytes().Length > SridSize ? raw.AsBytes().Span : throw new FormatException("The geometry is empty");
}
