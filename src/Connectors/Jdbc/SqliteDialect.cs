using System.Data.Common;
using Microsoft.Data.Sqlite;
using Platform.Connectors.Databases;
using SQLitePCL;

namespace Platform.Connectors.Jdbc;

/// <summary>SQLite, in a file of the worker.</summary>
internal sealed class SqliteDialect : SqlDialect
{
    /// <summary>A NUMERIC column stores a fraction as a double, which keeps this many digits.</summary>
    public const int MaxDecimalDigits = 15;

    // The driver blocks its thread while another process has locked the file.
    private const int BusyTimeoutSeconds = 5;

    private readonly string _path;

    public SqliteDialect(PluginContext context, string location)
    {
        var file = location.Split('?')[0];
        if (file.StartsWith("file:", StringComparison.Ordinal))
            file = file["file:".Length..];
        if (file.Length == 0 || file.StartsWith(':'))
            throw JdbcUrl.Invalid("An SQLite URL must name a file");
        _path = context.Files.Resolve(JdbcKeys.Url, file);
    }

    public override string Description => $"SQLite at {_path}";

    public override string NowQuery => "SELECT datetime('now')";

    public override async Task<DbConnection> OpenAsync(int timeoutSeconds, CancellationToken cancellation)
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = _path, Pooling = false, DefaultTimeout = BusyTimeoutSeconds };
        var connection = await new SqliteConnection(settings.ConnectionString).OpenWithAsync([], cancellation);
        // ATTACH in a connector's query would reach files outside the worker's allowed paths.
        _ = raw.sqlite3_limit(connection.Handle, raw.SQLITE_LIMIT_ATTACHED, 0);
        return connection;
    }

    public override Task<List<SqlColumn>> DescribeAsync(DbConnection connection, TableId table, CancellationToken cancellation) => connection.QueryAsync(
        "SELECT name, type, \"notnull\", dflt_value, pk, hidden, sum(pk > 0) OVER () FROM pragma_table_xinfo($1) ORDER BY cid", row =>
        {
            var isRowId = row.GetBoolean(4) && row.GetInt32(6) == 1 && row.GetString(1).Equals("integer", StringComparison.OrdinalIgnoreCase);
            return Column(row.GetString(0), row.GetString(1)) with
            {
                IsNullable = !row.GetBoolean(2) && !row.GetBoolean(4),
                HasDefault = !row.IsDBNull(3) || isRowId,
                IsAutoIncrement = isRowId,
                IsGenerated = row.GetBoolean(5),
            };
        }, cancellation, table.Name);

    public override Task<List<(TableId Id, string Type)>> ListTablesAsync(DbConnection connection, string? catalog, CancellationToken cancellation) =>
        connection.QueryAsync("SELECT name, upper(type) FROM sqlite_master WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*'",
            row => (new TableId("", row.GetString(0)), row.GetString(1)), cancellation);

    public override List<SqlColumn> ColumnsOf(DbDataReader result) =>
        [.. Enumerable.Range(0, result.FieldCount).Select(index => Column(result.GetName(index), result.GetDataTypeName(index)))];

    public override Value Read(DbDataReader row, int column) => row.GetValue(column) switch
    {
        long number => number,
        double number => number,
        string text => text,
        byte[] bytes => bytes,
        _ => Value.Null,
    };

    // A timestamp is text in one of several forms, or milliseconds as the Java driver writes it.
    public override string ComparableTimestamp(string sql) =>
        $"(CASE typeof({sql}) WHEN 'text' THEN CAST(round(unixepoch({sql}, 'subsec') * 1000) AS INTEGER) ELSE {sql} END)";

    public override string TimestampLiteral(long micros) => Literal(SqlTime.FloorDivide(micros, 1000));

    public override string TypeFor(SqlColumn column, bool isKey) => column.Kind switch
    {
        _ when column.IsInteger => "INTEGER",
        SqlKind.Boolean => "INTEGER",
        SqlKind.Float32 or SqlKind.Float64 => "REAL",
        SqlKind.Bytes or SqlKind.Bits => "BLOB",
        SqlKind.Decimal when column.Scale is null || column.Precision > MaxDecimalDigits => "TEXT",
        SqlKind.Decimal or SqlKind.Date or SqlKind.Time or SqlKind.Timestamp => "NUMERIC",
        _ => "TEXT",
    };

    public override async Task WriteAsync(DbConnection connection, IReadOnlyList<RowRun> runs, CancellationToken cancellation)
    {
        foreach (var (shape, rows) in runs)
        {
            await using var command = connection.Command(shape.Sql ??= Sql(shape), rows[0]);
            foreach (var row in rows)
            {
                for (var index = 0; index < row.Length; index++)
                    command.Parameters[index].Value = row[index] ?? DBNull.Value;
                await command.ExecuteNonQueryAsync(cancellation);
            }
        }
    }

    public override Task CheckDeferredConstraintsAsync(DbConnection connection, CancellationToken cancellation)
    {
        var database = ((SqliteConnection)connection).Handle;
        _ = raw.sqlite3_db_status(database, raw.SQLITE_DBSTATUS_DEFERRED_FKS, out var violations, out _, 0);
        if (violations > 0)
            throw new SqliteException("FOREIGN KEY constraint failed", raw.SQLITE_CONSTRAINT);
        return Task.CompletedTask;
    }

    private string Sql(RowShape shape)
    {
        static string Parameter(int index) => $"${index + 1}";

        var values = string.Join(", ", Enumerable.Range(0, shape.Columns.Count).Select(Parameter));
        return shape.Kind switch
        {
            WriteKind.Delete => $"DELETE FROM {shape.Table}{WhereKey(shape, Parameter)}",
            WriteKind.Update => $"UPDATE {shape.Table} SET {Assignments(shape, Parameter)}{WhereKey(shape, Parameter)}",
            _ => $"INSERT INTO {shape.Table} ({Names(shape.Columns)}) VALUES ({values}){OnConflict(shape)}",
        };
    }

    // SQLite accepts any type name, and derives a column's affinity from the words in it.
    private static SqlColumn Column(string name, string declared)
    {
        var type = declared.ToLowerInvariant().Split('(')[0].Trim();
        bool Has(params string[] words) => words.Any(word => type.Contains(word, StringComparison.Ordinal));

        var kind = type switch
        {
            _ when Has("int") => SqlKind.Int64,
            _ when Has("real", "floa", "doub") => SqlKind.Float64,
            _ when Has("blob") => SqlKind.Bytes,
            "numeric" or "decimal" => SqlKind.Decimal,
            "boolean" => SqlKind.Boolean,
            "date" => SqlKind.Date,
            "time" => SqlKind.Time,
            "datetime" or "timestamp" => SqlKind.Timestamp,
            _ => SqlKind.Text,
        };
        return new SqlColumn(name, kind) { TypeName = type };
    }
}
