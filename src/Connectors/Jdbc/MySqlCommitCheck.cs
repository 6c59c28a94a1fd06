using System.Data.Common;
using MySqlConnector;
using Platform.Connectors.Databases;
using ConnectionState = System.Data.ConnectionState;

namespace Platform.Connectors.Jdbc;

/// <summary>Looks for a transaction's last inserted row. MySQL keeps no status of past transactions, and even a clean
/// shutdown of MariaDB drops the response to a COMMIT.</summary>
internal sealed class MySqlCommitCheck(SqlDialect dialect) : CommitCheck
{
    /// <summary>Ends the id of a transaction in which the database has rejected rows.</summary>
    private const string RejectionsSuffix = "-partial";

    public override Task<string?> IdentifyAsync(
        DbConnection connection, bool hasRejectedRows, CancellationToken cancellation) =>
        Task.FromResult<string?>($"{Guid.NewGuid():N}{(hasRejectedRows ? RejectionsSuffix : "")}");

    public override async Task<bool?> WasCommittedAsync(
        DbConnection connection, string transaction, List<RowRun>? runs, bool isRemapped,
        CancellationToken cancellation)
    {
        if (runs is null || !isRemapped || !transaction.EndsWith(RejectionsSuffix, StringComparison.Ordinal))
            return await HasRowsAsync(connection, runs, cancellation);
        List<RowRun> rows = [.. runs.SelectMany(run => run.Rows.Select(row => new RowRun(run.Shape, [row])))];
        var rejections = await new RejectionSearch(dialect, connection, cancellation).WriteAsync(rows);
        await connection.ExecuteAsync("ROLLBACK", cancellation);
        // A duplicate proves nothing, because the first attempt may have rejected it too. The task writes the records
        // again, and the unique key rejects those that the table has.
        if (rejections.Values.Any(error => IsDuplicate(error.InnerException)))
            return false;
        return await HasRowsAsync(connection, rows.FindAll(row => !rejections.ContainsKey(row)), cancellation);
    }

    private static bool IsDuplicate(Exception? error) =>
        error is MySqlException { ErrorCode: MySqlErrorCode.DuplicateKeyEntry };

    private static bool IsComparable(SqlColumn column) =>
        column.Kind is not (SqlKind.Float32 or SqlKind.Json or SqlKind.Bits or SqlKind.Geometry);

    // The first attempt must have accepted all of the rows.
    private async Task<bool?> HasRowsAsync(DbConnection connection, List<RowRun>? runs, CancellationToken cancellation)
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
            wasCommitted = IsDuplicate(error) ? existed == true : null;
        }
        await connection.ExecuteAsync("ROLLBACK", cancellation);
        return wasCommitted;
    }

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
