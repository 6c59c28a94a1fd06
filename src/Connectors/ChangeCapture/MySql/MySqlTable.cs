using System.Data.Common;
using System.Text;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A MySQL table. <c>KeyColumns</c> describes the columns at the places in <c>Key</c>.</summary>
internal sealed record MySqlTable(CapturedTable Captured, IReadOnlyList<string> Columns, IReadOnlyList<int> Key, IReadOnlyList<MySqlColumn> KeyColumns)
    : SourceTable(Captured, Columns, Key)
{
    public static MySqlTable Create(CaptureSettings settings, TableId id, List<MySqlColumn> columns, IReadOnlyList<string> primaryKey, bool isSnapshot)
    {
        var types = new MySqlTypes(settings);
        var captured = new CapturedTable(settings, id, columns.ConvertAll(column => types.Map(column, isSnapshot)), primaryKey);
        List<MySqlColumn> key = [.. primaryKey.Select(name => columns.Find(column => column.Name == name)!)];
        if (!key.TrueForAll(column => column.IsInteger || IsBinary(column)
            || column is { Type: "decimal" or "uuid" } or { Type: "char" or "varchar", Collation: not null }))
            key = [];
        return new MySqlTable(captured, columns.ConvertAll(column => column.Name), key.ConvertAll(columns.IndexOf), key);
    }

    /// <summary>Prints a key so that it compares as its columns do.</summary>
    public string KeyLiteral(string[] key) => $"({string.Join(", ", KeyColumns.Zip(key, Literal))})";

    public override async Task<bool> IsAfterAsync(DbConnection connection, string[] key, string[] other, CancellationToken cancellation) =>
        (await connection.QueryAsync($"SELECT {KeyLiteral(key)} > {KeyLiteral(other)}", row => row.Int32OrNull(0) == 1, cancellation))[0];

    private static bool IsBinary(MySqlColumn column) => column.Type is "binary" or "varbinary";

    // Users can set offsets, so each value is parsed or printed as hexadecimal.
    private static string Literal(MySqlColumn column, string text)
    {
        if (IsBinary(column))
            return $"x'{Convert.ToHexString(Convert.FromHexString(text))}'";
        if (column.Type == "uuid")
            return $"CAST('{Guid.Parse(text)}' AS UUID)";
        if (column.IsInteger || column.Type == "decimal")
            return BigDecimal.Parse(text).ToString();
        return $"CONVERT(_utf8mb4 x'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}' USING {column.Charset}) COLLATE {column.Collation}";
    }
}
