using System.Data.Common;
using MySqlConnector;
using Platform.Connectors.Databases;
using ConnectionState = System.Data.ConnectionState;

namespace Platform.Connectors.Jdbc;

/// <summary>Looks for a transaction's last inserted row. MySQL keeps no status of past transactions, and even a clean
/// shutdown of MariaDB drops the response to a COMMIT.</summary>
internal sealed class MySqlCommitCheck(SqlDialect dialect) : CommitCheck
{
    public override Task<string?> IdentifyAsync(DbConnection connection, CancellationToken cancellation) =>
        Task.FromResult<string?>($"{Guid.NewGuid():N}");

    public override async Task<bool?> WasCommittedAsync(
        DbConnection connection, string transaction, List<RowRun>? runs, CancellationToken cancellation)
    {
        if (runs?.FindLast(run => run.Shape.Kind == WriteKind.Insert) is not { } inserts)
            return null;
        var existed = await HasLastRowAsync(connection, inserts, cancellation);
        await connection.ExecuteAsync("BEGIN", cancellation);
        bool? wasCommitted;
        try
        {
            await dialect.WriteAsync(connection, runs, cancellation);
            // This query proves that the first would have found the row, which a trigger may change.
            var isAbsent = existed == false && await HasLastRowAsync(connection, inserts, cancellation) == true;
            wasCommitted = isAbsent ? false : null;
        }
        catch (MySqlException error) when (!DatabaseErrors.IsTransient(error))
        {
            // The first attempt found the keys free, so the last row cannot be older than that attempt.
            wasCommitted = error.ErrorCode == MySqlErrorCode.DuplicateKeyEntry ? existed == true : null;
        }
        await connection.ExecuteAsync("ROLLBACK", cancellation);
        return wasCommitted;
    }

    private static bool IsComparable(SqlColumn column) =>
        column.Kind is not (SqlKind.Float32 or SqlKind.Json or SqlKind.Bits or SqlKind.Geometry);

    // The lock waits for a commit that is still running. Returns null after a timeout, or without the privilege.
    private async Task<bool?> HasLastRowAsync(DbConnection connection, RowRun inserts, CancellationToken cancellation)
    {
        var fields = inserts.Shape.Columns.Zip(inserts.Rows[^1]).Where(field => IsComparable(field.First)).ToList();
        var conditions = string.Concat(fields.Select(field => $" AND {dialect.Quote(field.First.Name)} <=> ?"));
        try
        {
            var sql = $"SELECT 1 FROM {inserts.Shape.Table} WHERE TRUE{conditions} LIMIT 1 LOCK IN SHARE MODE";
            var rows = await connection.QueryAsync(
                sql, _ => true, cancellation, [.. fields.Select(field => field.Second)]);
            return rows.Count > 0;
        }
        catch (MySqlException error) when (connection.State == ConnectionState.Open
            && (!DatabaseErrors.IsTransient(error)
                || error.ErrorCode is MySqlErrorCode.CommandTimeoutExpired or MySqlErrorCode.LockWaitTimeout))
        {
            return null;
        }
    }
}
