using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Writes the rows of a failed batch one by one, to find those that the database rejects.</summary>
internal sealed class RejectionSearch(SqlDialect dialect, DbConnection connection, CancellationToken cancellation)
{
    /// <summary>Writes the acceptable rows in their order, in a transaction that the caller must commit.</summary>
    public async Task<Dictionary<RowRun, DataException>> WriteAsync(List<RowRun> rows)
    {
        if (await TryWriteDeferredAsync(rows) is { } rejections)
            return rejections;
        var violations = await FindViolationsAsync(rows);
        if (await TryWriteDeferredAsync(rows.FindAll(row => !violations.ContainsKey(row))) is { } further)
            return violations.Concat(further).ToDictionary();
        await connection.ExecuteAsync("BEGIN", cancellation);
        return await WriteEachAsync(rows, checksDeferred: true);
    }

    // A trigger may fill such a column, so only the database's rejection shows that no record can be written.
    private static void ThrowIfTableMismatch(RowShape shape, DbException error)
    {
        if (shape.UnfilledColumns.FirstOrDefault(name => DatabaseErrors.LacksValue(error, name)) is not { } column)
            return;
        throw new ConnectException($"The column {column} of {shape.Table} needs a value, but the records have no such "
            + "field. Give it a default, or map a field to it with the ReplaceField transformation.", error);
    }

    // Returns null, after a rollback, if the rows together violate a deferred constraint.
    private async Task<Dictionary<RowRun, DataException>?> TryWriteDeferredAsync(List<RowRun> rows)
    {
        await connection.ExecuteAsync("BEGIN", cancellation);
        var rejections = await WriteEachAsync(rows, checksDeferred: false);
        try
        {
            await dialect.CheckDeferredConstraintsAsync(connection, cancellation);
            return rejections;
        }
        catch (DbException error) when (DatabaseErrors.IsCausedByRow(error))
        {
            await connection.ExecuteAsync("ROLLBACK", cancellation);
            return null;
        }
    }

    // A row may refer to a later row of the batch, so rejected rows are tried again while that helps.
    private async Task<Dictionary<RowRun, DataException>> FindViolationsAsync(List<RowRun> rows)
    {
        await connection.ExecuteAsync("BEGIN", cancellation);
        var rejections = await WriteEachAsync(rows, checksDeferred: true);
        while (rejections.Count < rows.Count)
        {
            rows = rows.FindAll(rejections.ContainsKey);
            rows.Reverse();
            rejections = await WriteEachAsync(rows, checksDeferred: true);
        }
        await connection.ExecuteAsync("ROLLBACK", cancellation);
        return rejections;
    }

    private async Task<Dictionary<RowRun, DataException>> WriteEachAsync(List<RowRun> rows, bool checksDeferred)
    {
        var rejections = new Dictionary<RowRun, DataException>();
        foreach (var row in rows)
        {
            await connection.ExecuteAsync("SAVEPOINT one_record", cancellation);
            try
            {
                await dialect.WriteAsync(connection, [row], cancellation);
                if (checksDeferred)
                    await dialect.CheckDeferredConstraintsAsync(connection, cancellation);
            }
            catch (DbException error) when (DatabaseErrors.IsCausedByRow(error))
            {
                ThrowIfTableMismatch(row.Shape, error);
                await connection.ExecuteAsync("ROLLBACK TO SAVEPOINT one_record", cancellation);
                rejections[row] = new($"The table {row.Shape.Table} rejected the record: {error.Message}", error);
            }
            await connection.ExecuteAsync("RELEASE SAVEPOINT one_record", cancellation);
        }
        return rejections;
    }
}
