using System.Data.Common;
using System.Text.RegularExpressions;
using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads tables and settings from the server.</summary>
internal sealed partial class MySqlCatalog(MySqlConnection connection, CaptureSettings settings)
{
    private const string ColumnsQuery = """
        SELECT column_name, data_type, is_nullable, column_type, COALESCE(numeric_precision, character_maximum_length),
          COALESCE(numeric_scale, datetime_precision), column_default, extra, character_set_name, collation_name,
          column_key, generation_expression
        FROM information_schema.columns WHERE table_schema = ? AND table_name = ? ORDER BY ordinal_position
        """;

    // Without a primary key, the server uses the first unique index whose columns are NOT NULL, and lists that index first.
    private const string KeyQuery = """
        SELECT index_name, column_name, seq_in_index
        FROM information_schema.statistics WHERE table_schema = ? AND table_name = ? AND non_unique = 0
        """;

    private static readonly (string Name, string Value)[] RequiredVariables =
        [("log_bin", "ON"), ("binlog_format", "ROW"), ("binlog_row_image", "FULL"), ("binlog_row_metadata", "FULL")];

    private static readonly (string Name, string Value)[] UnsupportedVariables =
        [("binlog_row_value_options", "PARTIAL_JSON")];

    private readonly bool _ignoresBuiltIn = settings.Config.Get(MySqlKeys.IgnoreBuiltIn);
    private readonly Dictionary<string, Func<ReadOnlySpan<byte>, string>> _decoders = [];

    public BooleanColumns Booleans => field ??= new(Captures);

    public MySqlAccess Access => field ??= new(connection, settings, this);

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

    public async Task<Func<ReadOnlySpan<byte>, string>> DecoderOfAsync(string charset, CancellationToken cancellation)
    {
        if (!_decoders.TryGetValue(charset, out var decoder))
            _decoders[charset] = decoder = await Charset.LoadAsync(connection, charset, cancellation);
        return decoder;
    }

    public Task<bool> IsVersionedAsync(TableId table, CancellationToken cancellation) =>
        MatchesAsync(table, "table_type = 'SYSTEM VERSIONED'", cancellation);

    public Task<bool> ExistedBeforeAsync(TableId table, long seconds, CancellationToken cancellation) =>
        MatchesAsync(table, $"create_time < FROM_UNIXTIME({seconds})", cancellation);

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

    public async Task<MySqlTable> DescribeAsync(TableId table, bool isSnapshot, CancellationToken cancellation)
    {
        var columns = (await ReadColumnsAsync(table, cancellation)).ConvertAll(column => Booleans.Apply(table, column));
        var key = columns.FindAll(column => column.IsKey).ConvertAll(column => column.Name);
        if (key.Count > 1)
        {
            var parts = await connection.QueryAsync(KeyQuery,
                row => (Index: row.GetString(0), Column: row.TextOrNull(1), Place: row.Int32OrNull(2)),
                cancellation, table.Schema, table.Name);
            var primary = parts.GroupBy(part => part.Index).OrderBy(index => index.Key != "PRIMARY")
                .FirstOrDefault(index => !key.Except(index.Select(part => part.Column)).Any());
            key = [.. key.OrderBy(name => primary?.First(part => part.Column == name).Place)];
        }
        return MySqlTable.Create(settings, table, columns, key, isSnapshot);
    }

    public async Task<List<MySqlColumn>> ReadColumnsAsync(TableId table, CancellationToken cancellation)
    {
        var columns = await connection.QueryAsync(ColumnsQuery, ReadColumn, cancellation, table.Schema, table.Name);
        foreach (var (index, column) in columns.Index().Where(entry => HasInexactDefault(entry.Item)).ToList())
            columns[index] = column with { Default = await ReadDefaultAsync(table, column, cancellation) };
        return columns;
    }

    // The catalog truncates binary data, and has question marks for the characters that utf8mb3 lacks.
    private static bool HasInexactDefault(MySqlColumn column) => !column.Default.IsNull
        && (column.Type is "binary" or "varbinary" || column.Default.AsString().Contains('?'));

    private async Task<Value> ReadDefaultAsync(TableId table, MySqlColumn column, CancellationToken cancellation)
    {
        var name = SqlCommands.Quote(column.Name, '`');
        // For a NOT NULL column without a row, only MariaDB returns the default, and only from a derived table.
        var source = IsMariaDb ? $"(SELECT {name} FROM {table.Quoted('`')} LIMIT 0)" : table.Quoted('`');
        var sql = $"SELECT DEFAULT(t.{name}) FROM (SELECT 1) one LEFT JOIN {source} t ON TRUE LIMIT 1";
        try
        {
            if (!IsMariaDb && !column.IsOptional)
                return await ReadDeclaredDefaultAsync(table, column, cancellation);
            return (await connection.QueryAsync(sql, row => MySqlValues.Read(row, 0), cancellation))[0];
        }
        catch (MySqlException error) when (!DatabaseErrors.IsTransient(error))
        {
            // The column is gone or not readable. Its default only describes it, and every row has its own value.
            return Value.Null;
        }
    }

    private async Task<Value> ReadDeclaredDefaultAsync(
        TableId table, MySqlColumn column, CancellationToken cancellation)
    {
        var ddl = await connection.QueryAsync(
            $"SHOW CREATE TABLE {table.Quoted('`')}", row => row.GetString(1), cancellation);
        var tokens = new SqlTokens(ddl[0], table.Schema);
        tokens.SkipPast("(");
        while (tokens.Name() != column.Name)
        {
            if (!tokens.NextItem())
                return Value.Null;
        }
        tokens.SkipPast("DEFAULT");
        return tokens.Name() switch
        {
            ['\'', ..] and var text => Unquote(text),
            ['0', 'x', .. var hex] when column.Charset is { } charset =>
                (await DecoderOfAsync(charset, cancellation))(Convert.FromHexString(hex)),
            ['0', 'x', .. var hex] => Convert.FromHexString(hex),
            _ => Value.Null,
        };
    }

    private async Task<bool> MatchesAsync(TableId table, string condition, CancellationToken cancellation)
    {
        var sql = $"SELECT 1 FROM information_schema.tables WHERE table_schema = ? AND table_name = ? AND {condition}";
        return (await connection.QueryAsync(sql, _ => true, cancellation, table.Schema, table.Name)).Count > 0;
    }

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
            IsKey = row.TextOrNull(10) == "PRI",
            IsRowEnd = row.TextOrNull(11) == "ROW END",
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
            ['b' or 'x', '\'', ..] or ['-' or (>= '0' and <= '9'), ..] => column with { Default = row.GetString(6) },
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
