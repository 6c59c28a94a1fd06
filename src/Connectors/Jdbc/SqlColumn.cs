namespace Platform.Connectors.Jdbc;

/// <summary>The SQL types that the connectors tell apart.</summary>
internal enum SqlKind
{
    /// <summary>Text, and every type that is read and written as text.</summary>
    Text,
    Boolean,
    Int8,
    Int16,
    Int32,
    Int64,
    Float32,
    Float64,
    Decimal,
    Bytes,
    Bits,
    Date,
    Time,
    Timestamp,
    ZonedTimestamp,
    ZonedTime,
    Interval,
    Json,
    Uuid,
    Hstore,
    Point,
    Geometry,
    Array,
}

/// <summary>A column of a table or of a query's result.</summary>
internal sealed record SqlColumn(string Name, SqlKind Kind)
{
    /// <summary>The name of the type without a length. A cast to it never truncates or rounds.</summary>
    public string TypeName { get; init; } = "";

    /// <summary>The number of digits of a decimal, or of bits; null if it is not fixed.</summary>
    public int? Precision { get; init; }

    /// <summary>The number of fractional digits of a decimal, time or timestamp; null if it is not fixed.</summary>
    public int? Scale { get; init; }

    /// <summary>The items of an array.</summary>
    public SqlColumn? Item { get; init; }

    public bool IsNullable { get; init; } = true;

    public bool HasDefault { get; init; }

    public bool IsAutoIncrement { get; init; }

    /// <summary>Whether the database computes the value, so that a statement cannot set it.</summary>
    public bool IsGenerated { get; init; }

    public bool IsInteger => Kind is SqlKind.Int8 or SqlKind.Int16 or SqlKind.Int32 or SqlKind.Int64;

    public bool IsTemporal => Kind is SqlKind.Date or SqlKind.Time or SqlKind.Timestamp or SqlKind.ZonedTimestamp or SqlKind.ZonedTime;

    /// <summary>Finds a column by its exact name, or else in any letter case.</summary>
    public static SqlColumn? Find(List<SqlColumn> columns, string name) =>
        columns.Find(column => column.Name == name) ?? columns.Find(column => column.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
