using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>The incrementing and timestamp columns of a table, and the SQL that selects the rows after a position.</summary>
internal sealed class CursorColumns
{
    private readonly SqlDialect _dialect;
    private readonly DatabaseZone _zone;
    private readonly bool _isZoned;

    public CursorColumns(Config config, SqlDialect dialect, DatabaseZone zone, TableId? table, List<SqlColumn> columns)
    {
        _dialect = dialect;
        _zone = zone;
        var (usesTimestamp, usesId) = config.Get(SourceKeys.Mode);
        var source = table?.ToString() ?? "The query";

        string[]? Mapped(ConfigKey<IReadOnlyList<(Regex Table, string[] Columns)>> key) =>
            config.Get(key).FirstOrDefault(entry => entry.Table.IsMatch(source)).Columns;

        // A query may name its column with a table's alias.
        SqlColumn Find(string name, ConfigKey key) => SqlColumn.Find(columns, name) ?? SqlColumn.Find(columns, name[(name.LastIndexOf('.') + 1)..])
            ?? throw new ConnectException($"{source} has no column {name}. Correct {key.Name}, or exclude the table.");

        var used = new List<SqlColumn[]>();
        if (usesId)
        {
            var id = (Mapped(SourceKeys.IdMapping)?[0] ?? config.Get(SourceKeys.IdColumn)) is { } name
                ? Find(name, SourceKeys.IdColumn)
                : columns.Find(column => column.IsAutoIncrement)
                    ?? throw new ConnectException($"{source} has no auto-increment column. Set {SourceKeys.IdColumn.Name}.");
            Id = dialect.Quote(id.Name);
            used.Add([id]);
        }
        if (usesTimestamp)
        {
            var names = Mapped(SourceKeys.TimestampMapping) ?? config.Get(SourceKeys.TimestampColumns);
            if (names.Count == 0)
                throw new ConnectException($"{source} has no timestamp column. Set {SourceKeys.TimestampColumns.Name}.");
            SqlColumn[] times = [.. names.Select(name => Find(name, SourceKeys.TimestampColumns))];
            var list = string.Join(", ", times.Select(column => dialect.Quote(column.Name)));
            Timestamp = dialect.ComparableTimestamp(times.Length == 1 ? list : $"COALESCE({list})");
            _isZoned = times[0].Kind == SqlKind.ZonedTimestamp;
            used.Add(times);
        }
        if (table is not null && config.Get(SourceKeys.ValidateNonNull) && used.Find(group => group.All(column => column.IsNullable)) is [var nullable, ..])
            throw new ConnectException(
                $"The column {table}.{nullable.Name} accepts NULL, and such rows would never be read. Make it NOT NULL, or set validate.non.null=false.");
    }

    /// <summary>The SQL for the incrementing column, or null.</summary>
    public string? Id { get; }

    /// <summary>The SQL for the timestamp, or null.</summary>
    public string? Timestamp { get; }

    /// <summary>The expressions that order the rows. A query returns them after the table's columns.</summary>
    public IReadOnlyList<string> Order => [.. new[] { Timestamp, Id }.OfType<string>()];

    /// <summary>The condition for the rows after <paramref name="last"/> and within <paramref name="limit"/>.</summary>
    public string Between(RowCursor last, RowCursor limit)
    {
        if (Timestamp is null)
            return string.Create(CultureInfo.InvariantCulture, $"{Id} <= {limit.Id}{(last.Id is { } after ? $" AND {Id} > {_dialect.Literal(after)}" : "")}");
        var condition = $"{Timestamp} < {Literal(limit.Micros!.Value)}";
        if (last.Micros is not { } micros)
            return condition;
        return Id is null || last.Id is not { } id
            ? $"{condition} AND {Timestamp} > {Literal(micros)}"
            : $"{condition} AND {Timestamp} >= {Literal(micros)} AND ({Timestamp} > {Literal(micros)} OR {Id} > {_dialect.Literal(id)})";
    }

    /// <summary>Reads the position from the end of a raw row.</summary>
    public RowCursor Read(Value[] row)
    {
        try
        {
            long? id = Id is null || row[^1].IsNull ? null : ResultSchema.IntegerOf(row[^1]);
            if (Timestamp is null || row[Id is null ? ^1 : ^2] is not { IsNull: false } time)
                return new RowCursor(null, id);
            return new RowCursor(_isZoned ? ResultSchema.MicrosOf(time) : _zone.ToUtc(ResultSchema.MicrosOf(time)), id);
        }
        catch (Exception error) when (error is FormatException or OverflowException or InvalidCastException)
        {
            throw new ConnectException($"The columns {string.Join(" and ", Order)} do not fit the mode, which needs a timestamp or a 64-bit integer.", error);
        }
    }

    private string Literal(long micros) => _dialect.TimestampLiteral(_isZoned ? micros : _zone.ToLocal(micros));
}
