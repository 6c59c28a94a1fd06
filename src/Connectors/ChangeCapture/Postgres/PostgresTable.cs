using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>A table. <c>Casts</c> has the SQL that gives a text the type and collation of each column.</summary>
internal sealed record PostgresTable(
    CapturedTable Captured, IReadOnlyList<string> Columns, IReadOnlyList<int> Key, IReadOnlyList<string> Casts)
    : SourceTable(Captured, Columns, Key)
{
    /// <summary>It tells a table from another one that has taken its name.</summary>
    public uint Oid { get; init; }

    /// <summary>The publication's condition for the rows whose changes the log has.</summary>
    public string RowFilter { get; init; } = "TRUE";

    public string Literal(int column, string text) => SqlCommands.Quote(text, '\'') + Casts[column];

    public string KeyLiteral(string[] key) => $"({string.Join(", ", Key.Zip(key, Literal))})";

    /// <summary>Starts a query for raw rows. A column is NULL unless records have it or the caller needs it.</summary>
    public string Select(ListedTable listed, Func<int, bool> isNeeded)
    {
        var columns =
            Columns.Select((name, at) => Captured.Uses(at) || isNeeded(at) ? SqlCommands.Quote(name) : "NULL");
        return $"SELECT {string.Join(", ", columns)} FROM {listed.From} WHERE ({RowFilter})";
    }

    public override string OrderOf(IEnumerable<int> columns) =>
        $"{Oid}:" + string.Join(',', columns.Select(column => Columns[column] + Casts[column]));

    public override async Task<bool> IsAfterAsync(DbConnection connection, string[] key, string[] other, CancellationToken cancellation)
    {
        var sql = $"SELECT {KeyLiteral(key)} > {KeyLiteral(other)}";
        return (await connection.QueryAsync(sql, row => row.GetBoolean(0), cancellation))[0];
    }
}
