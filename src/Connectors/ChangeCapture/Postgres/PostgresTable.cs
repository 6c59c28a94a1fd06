using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>A PostgreSQL table. <c>KeyCasts</c> has the SQL that gives a text the type and collation of each key column.</summary>
internal sealed record PostgresTable(CapturedTable Captured, IReadOnlyList<string> Columns, IReadOnlyList<int> Key, IReadOnlyList<string> KeyCasts)
    : SourceTable(Captured, Columns, Key)
{
    public string KeyParameters(int first) => $"({string.Join(", ", KeyCasts.Select((cast, index) => $"${first + index}::text{cast}"))})";

    public override async Task<bool> IsAfterAsync(DbConnection connection, string[] key, string[] other, CancellationToken cancellation)
    {
        var sql = $"SELECT {KeyParameters(first: 1)} > {KeyParameters(first: key.Length + 1)}";
        return (await connection.QueryAsync(sql, row => row.GetBoolean(0), cancellation, [.. key, .. other]))[0];
    }
}
