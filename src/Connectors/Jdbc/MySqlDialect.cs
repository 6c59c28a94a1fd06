using System.Data.Common;
using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>MySQL and MariaDB. One statement writes many rows, as far as the server's packet size allows.</summary>
internal sealed class MySqlDialect : SqlDialect
{
    private const int DefaultPort = 3306;
    private const int MaxDecimalScale = 30;

    // A quarter of the smallest default of max_allowed_packet, because escaping can double a value.
    private const int MaxStatementBytes = 1 << 20;

    // Without strict mode, the server truncates values and only warns. Literal relies on backslash escapes.
    private const string StrictMode = "SET sql_mode = CONCAT_WS(',', NULLIF(REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''), ''), 'STRICT_ALL_TABLES')";

    private const string ColumnsQuery = """
        SELECT column_name, data_type, numeric_precision, COALESCE(numeric_scale, datetime_precision), is_nullable, column_default, extra
        FROM information_schema.columns WHERE table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND table_name = ? ORDER BY ordinal_position
        """;

    private const string TablesQuery = """
        SELECT table_schema, table_name, IF(table_type = 'VIEW', 'VIEW', 'TABLE') FROM information_schema.tables
        WHERE table_schema = COALESCE(?, DATABASE(), table_schema) AND table_type <> 'SEQUENCE'
          AND table_schema NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')
        """;

    private readonly MySqlConnectionStringBuilder _settings;

    public MySqlDialect(PluginContext context)
    {
        var url = new JdbcUrl(context, DefaultPort);
        _settings = new MySqlConnectionStringBuilder
        {
            Server = url.Host,
            Port = (uint)url.Port,
            Database = url.Database,
            UserID = url["user"] ?? "",
            Password = url["password"] ?? "",
            SslMode = SslModeOf(url),
            SslCa = url.PathOf("serverSslCert") ?? "",
            AllowPublicKeyRetrieval = url.Is("allowPublicKeyRetrieval", "true"),
        }.WithDefaults();
        url.RejectUnread();
    }

    public override string Description => $"MySQL at {_settings.Server}:{_settings.Port}";

    public override string NowQuery => "SELECT UTC_TIMESTAMP()";

    public override string TableOptions => " DEFAULT CHARSET=utf8mb4";

    public override async Task<DbConnection> OpenAsync(int timeoutSeconds, CancellationToken cancellation)
    {
        _settings.DefaultCommandTimeout = (uint)timeoutSeconds;
        return await new MySqlConnection(_settings.ConnectionString).OpenWithAsync([MySqlValues.SessionSettings, StrictMode], cancellation);
    }

    public override string Quote(string name) => SqlCommands.Quote(name, '`');

    public override Task<List<SqlColumn>> DescribeAsync(DbConnection connection, TableId table, CancellationToken cancellation) =>
        connection.QueryAsync(ColumnsQuery, row =>
        {
            var extra = row.TextOrNull(6)?.ToUpperInvariant().Split(' ') ?? [];
            var isAutoIncrement = extra.Contains("AUTO_INCREMENT");
            return new SqlColumn(row.GetString(0), KindOf(row.GetString(1)))
            {
                Precision = row.Int32OrNull(2),
                Scale = row.Int32OrNull(3),
                IsNullable = row.GetString(4) == "YES",
                HasDefault = !row.IsDBNull(5) || isAutoIncrement,
                IsAutoIncrement = isAutoIncrement,
                IsGenerated = extra.Contains("GENERATED"),
            };
        }, cancellation, table.Schema, table.Name);

    public override Task<List<(TableId Id, string Type)>> ListTablesAsync(DbConnection connection, string? catalog, CancellationToken cancellation) =>
        connection.QueryAsync(TablesQuery, row => (new TableId(row.GetString(0), row.GetString(1)), row.GetString(2)), cancellation, catalog);

    public override List<SqlColumn> ColumnsOf(DbDataReader result) =>
    [
        .. result.GetColumnSchema().Select((column, index) => new SqlColumn(column.ColumnName, Type.GetTypeCode(column.DataType) switch
        {
            // An unsigned type needs the next larger one.
            TypeCode.SByte => SqlKind.Int8,
            TypeCode.Byte or TypeCode.Int16 => SqlKind.Int16,
            TypeCode.UInt16 or TypeCode.Int32 => SqlKind.Int32,
            TypeCode.UInt32 or TypeCode.Int64 or TypeCode.UInt64 => SqlKind.Int64,
            TypeCode.Decimal => SqlKind.Decimal,
            TypeCode.String => SqlKind.Text,
            _ => column.DataType == typeof(byte[]) ? SqlKind.Bytes : KindOf(result.GetDataTypeName(index)),
        })
        { Precision = column.NumericPrecision, Scale = column.NumericScale }),
    ];

    // Only a prepared statement returns all digits of a FLOAT.
    public override async Task<DbDataReader> QueryAsync(DbCommand command, CancellationToken cancellation)
    {
        await command.PrepareAsync(cancellation);
        return await command.ExecuteReaderAsync(cancellation);
    }

    public override Value Read(DbDataReader row, int column) => MySqlValues.Read(row, column);

    public override string Literal(object value) => base.Literal(value is string text ? text.Replace("\\", "\\\\", StringComparison.Ordinal) : value);

    public override string TypeFor(SqlColumn column, bool isKey) => column.Kind switch
    {
        SqlKind.Boolean or SqlKind.Int8 => "TINYINT",
        SqlKind.Int16 => "SMALLINT",
        SqlKind.Int32 => "INT",
        SqlKind.Int64 => "BIGINT",
        SqlKind.Float32 => "FLOAT",
        SqlKind.Float64 => "DOUBLE",
        SqlKind.Decimal => $"DECIMAL(65,{Math.Clamp(column.Scale ?? MaxDecimalScale, 0, MaxDecimalScale)})",
        SqlKind.Bits when column.Precision <= 64 => $"BIT({column.Precision})",
        SqlKind.Bytes or SqlKind.Bits => "VARBINARY(1024)",
        SqlKind.Date => "DATE",
        SqlKind.Time => $"TIME({column.Scale ?? SqlTime.MaxDigits})",
        SqlKind.Timestamp or SqlKind.ZonedTimestamp => $"DATETIME({column.Scale ?? SqlTime.MaxDigits})",
        SqlKind.Point or SqlKind.Geometry => "GEOMETRY",
        // The default collation would merge keys that differ only in letter case.
        _ when isKey => "VARCHAR(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
        SqlKind.Json or SqlKind.Array => "JSON",
        _ => "TEXT",
    };

    public override async Task WriteAsync(DbConnection connection, IReadOnlyList<RowRun> runs, CancellationToken cancellation)
    {
        foreach (var (shape, rows) in runs)
        {
            for (int first = 0, end = 0; first < rows.Count; first = end)
            {
                long bytes = 0;
                do
                    bytes += SizeOf(rows[end++]);
                while (end < rows.Count && bytes + SizeOf(rows[end]) < MaxStatementBytes);
                var part = rows[first..end];
                // The assignments of an update come before its key.
                var values = part.SelectMany(row => shape.Kind == WriteKind.Update
                    ? row.Skip(shape.KeyCount < row.Length ? shape.KeyCount : 0).Concat(row.Take(shape.KeyCount))
                    : row);
                await connection.ExecuteAsync(Sql(shape, part.Count), cancellation, [.. values]);
            }
        }
    }

    private static long SizeOf(object?[] row) => 64 + row.Sum(value => 32L + (value is string text ? text.Length : (value as byte[])?.Length ?? 0));

    private string Sql(RowShape shape, int rows)
    {
        var where = WhereKey(shape, _ => "?");
        if (shape.Kind is WriteKind.Update or WriteKind.Delete)
        {
            var statement = shape.Kind == WriteKind.Delete
                ? $"DELETE FROM {shape.Table}{where}"
                : $"UPDATE {shape.Table} SET {Assignments(shape, _ => "?")}{where}";
            return string.Join(';', Enumerable.Repeat(statement, rows));
        }
        var row = $"({string.Join(',', shape.Columns.Select(_ => '?'))})";
        var insert = $"INSERT INTO {shape.Table} ({Names(shape.Columns)}) VALUES {string.Join(',', Enumerable.Repeat(row, rows))}";
        return shape.Kind == WriteKind.Insert ? insert
            : $"{insert} ON DUPLICATE KEY UPDATE {Assignments(shape, index => $"VALUES({Quote(shape.Columns[index].Name)})")}";
    }

    private static MySqlSslMode SslModeOf(JdbcUrl url)
    {
        var isVerified = url.Is("verifyServerCertificate", "true");
        var isRequired = url.Is("requireSSL", "true") | url.Is("useSSL", "true") | url.Is("trustServerCertificate", "true");
        return url["sslMode"] switch
        {
            { } mode => MySqlValues.SslModes.TryGetValue(mode, out var known)
                ? known
                : throw JdbcUrl.Invalid($"The parameter sslMode must be one of {string.Join(", ", MySqlValues.SslModes.Keys)}"),
            _ when url.Is("useSSL", "false") => MySqlSslMode.None,
            _ when isVerified || url["serverSslCert"] is not null => MySqlSslMode.VerifyCA,
            _ => isRequired ? MySqlSslMode.Required : MySqlSslMode.Preferred,
        };
    }

    private static SqlKind KindOf(string type) => type.ToLowerInvariant() switch
    {
        "tinyint" or "smallint" or "mediumint" or "int" or "bigint" or "year" => SqlKind.Int64,
        "float" => SqlKind.Float32,
        "double" => SqlKind.Float64,
        "decimal" => SqlKind.Decimal,
        "binary" or "varbinary" or "tinyblob" or "blob" or "mediumblob" or "longblob" or "vector" => SqlKind.Bytes,
        "bit" => SqlKind.Bits,
        "date" => SqlKind.Date,
        "time" => SqlKind.Time,
        "datetime" => SqlKind.Timestamp,
        "timestamp" => SqlKind.ZonedTimestamp,
        "json" => SqlKind.Json,
        "geometry" or "point" or "linestring" or "polygon" or "multipoint" or "multilinestring" or "multipolygon" or "geometrycollection" => SqlKind.Geometry,
        _ => SqlKind.Text,
    };
}
