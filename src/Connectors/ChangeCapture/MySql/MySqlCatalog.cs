using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads tables, settings and binlog files from the server.</summary>
internal sealed partial class MySqlCatalog(MySqlConnection connection, CaptureSettings settings)
{
    private const string ColumnsQuery = """
        SELECT column_name, data_type, is_nullable, column_type, COALESCE(numeric_precision, character_maximum_length),
          COALESCE(numeric_scale, datetime_precision), column_default, extra, character_set_name, collation_name
        FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY ordinal_position
        """;

    // Without a primary key, the server uses the first unique index whose columns are NOT NULL, and lists that index first.
    private const string KeyQuery = """
        SELECT index_name, column_name, nullable = 'YES' OR column_name IS NULL OR (sub_part IS NOT NULL AND index_name <> 'PRIMARY'), seq_in_index
        FROM information_schema.statistics WHERE table_schema = ? AND table_name = ? AND non_unique = 0
        """;

    private static readonly (string Name, string Value)[] RequiredVariables =
        [("log_bin", "ON"), ("binlog_format", "ROW"), ("binlog_row_image", "FULL"), ("binlog_row_metadata", "FULL")];

    private static readonly (string Name, string Value)[] UnsupportedVariables =
        [("log_bin_compress", "ON"), ("binlog_transaction_compression", "ON"), ("binlog_row_value_options", "PARTIAL_JSON")];

    private readonly bool _ignoresBuiltIn = settings.Config.Get(MySqlKeys.IgnoreBuiltIn);

    public bool IsMariaDb => connection.ServerVersion.Contains("MariaDB", StringComparison.OrdinalIgnoreCase);

    public bool CapturesDatabase(string name) =>
        settings.CapturesSchema(name) && !(_ignoresBuiltIn && name is "mysql" or "sys" or "performance_schema" or "information_schema");

    public bool Captures(TableId table) => CapturesDatabase(table.Schema) && settings.Captures(table);

    /// <summary>Reads the server's variables, and checks that its binlog has what the connector needs.</summary>
    public async Task<Dictionary<string, string>> ReadVariablesAsync(CancellationToken cancellation)
    {
        var rows = await connection.QueryAsync("SHOW GLOBAL VARIABLES", row => (row.GetString(0), row.TextOrNull(1) ?? ""), cancellation);
        var variables = rows.ToDictionary();
        var missing = RequiredVariables.Where(required => variables.GetValueOrDefault(required.Name) != required.Value).Select(Print)
            .Concat(UnsupportedVariables.Where(other => variables.GetValueOrDefault(other.Name) == other.Value).Select(other => $"no {Print(other)}")).ToList();
        return missing.Count == 0 ? variables
            : throw new ConfigException(CaptureKeys.Hostname.Name,
                $"Change capture needs a server with {string.Join(", ", missing)}. Change its configuration.");

        static string Print((string Name, string Value) variable) => $"{variable.Name}={variable.Value}";
    }

    /// <summary>Lists the binlog files, each with its current end.</summary>
    public Task<List<BinlogCoordinates>> ListLogsAsync(CancellationToken cancellation) => connection.QueryAsync("SHOW BINARY LOGS",
        row => new BinlogCoordinates(row.GetString(0), Convert.ToInt64(row.GetValue(1), CultureInfo.InvariantCulture)), cancellation);

    /// <summary>Maps the id of each collation to its character set.</summary>
    public async Task<Dictionary<int, string>> ReadCharsetsAsync(CancellationToken cancellation)
    {
        // MariaDB 10.10 added collations that only the second view lists with ids.
        var hasSharedCollations = IsMariaDb && (await connection.QueryAsync(
            "SELECT 1 FROM information_schema.collations WHERE id IS NULL LIMIT 1", _ => true, cancellation)).Count > 0;
        var view = hasSharedCollations ? "collation_character_set_applicability" : "collations";
        return (await connection.QueryAsync($"SELECT id, character_set_name FROM information_schema.{view}",
            row => (row.Int32OrNull(0)!.Value, row.GetString(1)), cancellation)).ToDictionary();
    }

    /// <summary>Lists the captured tables in the order of their names.</summary>
    public async Task<List<TableId>> ListAsync(CancellationToken cancellation)
    {
        var tables = await connection.QueryAsync(
            "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')",
            row => new TableId(row.GetString(0), row.GetString(1)), cancellation);
        return [.. tables.Where(Captures).OrderBy(table => table.ToString(), StringComparer.Ordinal)];
    }

    public async Task<MySqlTable> DescribeAsync(TableId table, CancellationToken cancellation)
    {
        var parts = await connection.QueryAsync(KeyQuery,
            row => (Index: row.GetString(0), Column: row.TextOrNull(1), IsUnusable: row.Int32OrNull(2) == 1, Place: row.Int32OrNull(3)),
            cancellation, table.Schema, table.Name);
        var key = parts.GroupBy(part => part.Index).OrderBy(index => index.Key != "PRIMARY").FirstOrDefault(index => !index.Any(part => part.IsUnusable));
        var columns = await ReadColumnsAsync(table, cancellation);
        List<string> names = [.. key?.OrderBy(part => part.Place).Select(part => part.Column!) ?? []];
        return MySqlTable.Create(settings, table, columns, names.FindAll(name => columns.Exists(column => column.Name == name)), isSnapshot: true);
    }

    public Task<List<MySqlColumn>> ReadColumnsAsync(TableId table, CancellationToken cancellation) =>
        connection.QueryAsync(ColumnsQuery, ReadColumn, cancellation, table.Schema, table.Name);

    private MySqlColumn ReadColumn(DbDataReader row)
    {
        var declaration = row.GetString(3);
        var column = new MySqlColumn(row.GetString(0), row.GetString(1), row.GetString(2) == "YES")
        {
            IsUnsigned = declaration.Contains(" unsigned", StringComparison.Ordinal),
            Length = row.Int32OrNull(4),
            Scale = row.Int32OrNull(5),
            Labels = [.. Quoted().Matches(declaration).Select(label => Unquote(label.Value))],
            Charset = row.TextOrNull(8),
            Collation = row.TextOrNull(9),
        };
        // MariaDB prints a default as SQL. MySQL prints the value itself, and flags an expression.
        return row.TextOrNull(6) switch
        {
            null => column,
            var text when !IsMariaDb => row.GetString(7).Contains("DEFAULT_GENERATED", StringComparison.Ordinal)
                ? column with { HasComputedDefault = true }
                : column with { Default = text },
            "NULL" => column,
            ['\'', ..] and var text => column with { Default = Unquote(text) },
            ['b', '\'', ..] or ['-' or (>= '0' and <= '9'), ..] => column with { Default = row.GetString(6) },
            _ => column with { HasComputedDefault = true },
        };
    }

    private static string Unquote(string literal) => Escape().Replace(literal[1..^1], escape => escape.Value[1] switch
    {
        'n' => "\n",
        'r' => "\r",
        '0' => "\0",
        var other => other.ToString(),
    });

    [GeneratedRegex(@"'([^'\\]|''|\\.)*'")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"''|\\.")]
    private static partial Regex Escape();
}
